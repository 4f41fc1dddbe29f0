// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/hcl/v2/json"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// Blocks names the first files of a directory that configure providers. A name is empty if there is none.
type Blocks struct {
	// Provider has a provider block for Kafka.
	Provider string
	// RequiredProviders has the block required_providers, which a module can have only once.
	RequiredProviders string
}

// FindBlocks looks through the configuration files of a directory. It skips those that it cannot open, and returns
// an error only for one that is too large.
func FindBlocks(dir string) (found Blocks, err error) {
	entries, _ := os.ReadDir(filepath.Clean(dir)) // A directory that cannot be read shows no blocks.
	for _, entry := range entries {
		name := entry.Name()
		if !configurationFile.MatchString(name) || strings.HasPrefix(name, ".") { // Terraform skips hidden files.
			continue
		}

		text, err := inputfile.Terraform.Read(filepath.Join(dir, name))
		if tooLarge, ok := errors.AsType[*inputfile.TooLargeError](err); ok {
			return found, tooLarge
		}

		hasProvider, hasRequired := blocksIn(name, text)
		if hasProvider {
			found.Provider = cmp.Or(found.Provider, name)
		}
		if hasRequired {
			found.RequiredProviders = cmp.Or(found.RequiredProviders, name)
		}
	}
	return found, nil
}

// maxParsed is the size up to which a file is parsed, which takes about a hundred times its size in memory.
const maxParsed = 1 << 20

var (
	configurationFile = regexp.MustCompile(`\.(tf|tofu)(\.json)?$`)
	providerStart     = regexp.MustCompile(`provider\s+"?kafka"?\s*\{|"provider"\s*:[\s\[]*\{\s*"kafka"`)
	requiredStart     = regexp.MustCompile(`required_providers("\s*:[\s\[]*|\s*)\{`)
)

// blocksIn reports which of the blocks a file has. In a large file, a block in a comment counts too.
func blocksIn(name string, text []byte) (hasProvider, hasRequired bool) {
	if len(text) > maxParsed {
		return providerStart.Match(text), requiredStart.Match(text)
	}

	// After an error, a file has the blocks that are valid.
	var file *hcl.File
	if filepath.Ext(name) == ".json" {
		file, _ = json.Parse(text, name)
	} else {
		file, _ = hclsyntax.ParseConfig(text, name, hcl.InitialPos)
	}

	isKafka := func(b *hcl.Block) bool { return b.Labels[0] == "kafka" }
	requires := func(b *hcl.Block) bool { return len(blocksOf(b.Body, "required_providers")) > 0 }
	return slices.ContainsFunc(blocksOf(file.Body, "provider", "name"), isKafka),
		slices.ContainsFunc(blocksOf(file.Body, "terraform"), requires)
}

// blocksOf returns the blocks of a type that have these labels.
func blocksOf(body hcl.Body, blockType string, labels ...string) hcl.Blocks {
	content, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: blockType, LabelNames: labels}}})
	return content.Blocks
}

// UnreadBlock returns the sentences for a command that could not connect, if one of the directories has a provider
// block. Otherwise it returns an empty text.
func UnreadBlock(dirs ...string) string {
	for _, dir := range dirs {
		if found, _ := FindBlocks(dir); found.Provider != "" { // The error of the connection matters more.
			return fmt.Sprintf("This command does not read the provider block in %s. Set the connection in "+
				"environment variables, such as KAFKA_BOOTSTRAP_SERVERS, KAFKA_TLS_ENABLED and KAFKA_SASL_MECHANISM. "+
				`The guide "Connect to your cluster" has those of each login.`, display.Name(filepath.Join(dir, found.Provider)))
		}
	}
	return ""
}
