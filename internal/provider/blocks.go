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

// FindBlocks looks through the configuration files of a directory. It skips those that it cannot open. If one is too
// large to parse, it returns that error with the blocks of the others.
func FindBlocks(dir string) (found Blocks, skipped error) {
	entries, _ := os.ReadDir(filepath.Clean(dir)) // A directory that cannot be read shows no blocks.
	for _, entry := range entries {
		name := entry.Name()
		if !configurationFile.MatchString(name) || strings.HasPrefix(name, ".") { // Terraform skips hidden files.
			continue
		}

		text, err := inputfile.Configuration.Read(filepath.Join(dir, name))
		if tooLarge, ok := errors.AsType[*inputfile.TooLargeError](err); ok {
			skipped = tooLarge
			continue
		}

		hasProvider, hasRequired := blocksIn(name, text)
		if hasProvider {
			found.Provider = cmp.Or(found.Provider, name)
		}
		if hasRequired {
			found.RequiredProviders = cmp.Or(found.RequiredProviders, name)
		}
	}
	return found, skipped
}

var configurationFile = regexp.MustCompile(`\.(tf|tofu)(\.json)?$`)

// blocksIn reports which of the blocks a file has.
func blocksIn(name string, text []byte) (hasProvider, hasRequired bool) {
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
