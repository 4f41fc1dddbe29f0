// SPDX-License-Identifier: MPL-2.0

package export

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// A state has secrets, so no error of this file quotes it, and none wraps an error of package json.
var (
	errDirectory = errors.New("it is a directory")
	errEmpty     = errors.New("it is empty")
	errEncoding  = errors.New("it is not text in UTF-8, or in UTF-16 with a byte order mark")
	errCut       = errors.New("its JSON is cut off")
	errNotJSON   = errors.New("it is not valid JSON")
	errEncrypted = errors.New("it is encrypted")
	errPlan      = errors.New("it is a plan, not a state")
	errFormat    = errors.New("it is neither a state of format 4 nor the output of terraform show -json")
)

// instance is a resource instance of a state. It may be tainted or deposed.
type instance struct {
	mode, typeName, provider string
	attributes               *stored // nil if they are missing or have other types
}

// attributes keeps only those that name an object, because the others are most of a state.
type attributes struct{ stored *stored }

// UnmarshalJSON accepts everything, because a resource of another provider has other types.
func (a *attributes) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, &a.stored) != nil {
		a.stored = nil
	}
	return nil
}

// readState returns the instances in a state file, or in the output of terraform show -json.
func readState(path string) ([]instance, error) {
	text, err := readText(path)
	if err != nil {
		return nil, err
	}
	keys, err := topLevelKeys(text)
	if err != nil {
		return nil, err
	}

	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(keys, name) })
	}
	switch {
	case has("encrypted_data"):
		return nil, errEncrypted
	case has("planned_values", "resource_changes", "prior_state"):
		return nil, errPlan
	case has("version") && has("resources", "lineage"):
		return instancesOfState(text)
	case has("format_version") && has("values"):
		return instancesOfShow(text)
	case slices.Equal(keys, []string{"format_version"}), slices.Equal(keys, []string{"format_version", "terraform_version"}):
		return nil, nil // This is all that terraform show -json prints for an empty state.
	}
	return nil, errFormat
}

// readText returns a file in UTF-8 without a byte order mark. Windows PowerShell saves output in UTF-16.
func readText(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, errDirectory
	}
	raw, err := inputfile.Terraform.Read(path)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // The caller names the file.
	}
	if err != nil {
		return nil, err
	}

	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	if err != nil || bytes.IndexByte(text, 0) >= 0 {
		return nil, errEncoding
	}
	return text, nil
}

// topLevelKeys returns the keys of a JSON object in alphabetical order.
func topLevelKeys(text []byte) ([]string, error) {
	var object map[string]skipped
	err := json.Unmarshal(text, &object)
	syntax, isInvalid := errors.AsType[*json.SyntaxError](err)

	switch {
	case len(bytes.TrimSpace(text)) == 0:
		return nil, errEmpty
	case isInvalid && isCut(text, syntax):
		return nil, errCut
	case !utf8.Valid(text): // Package json would replace the bytes, and names would no longer match.
		return nil, errEncoding
	case isInvalid:
		return nil, errNotJSON
	case err != nil:
		return nil, errFormat
	}
	return slices.Sorted(maps.Keys(object)), nil
}

// isCut reports whether the only fault of a text is that it ends too early.
func isCut(text []byte, syntax *json.SyntaxError) bool {
	return syntax.Offset >= int64(len(text)) &&
		errors.Is(json.NewDecoder(bytes.NewReader(text)).Decode(&skipped{}), io.ErrUnexpectedEOF)
}

// skipped is a JSON value that is not kept.
type skipped struct{}

func (*skipped) UnmarshalJSON([]byte) error { return nil }

// instancesOfState reads a state file. It lists the resources of all modules in one array.
func instancesOfState(text []byte) ([]instance, error) {
	var state struct {
		Version   int
		Resources []struct {
			Mode, Type, Provider string
			Instances            []struct {
				Attributes attributes
				// Flat has the attributes of an instance that no refresh has upgraded since Terraform 0.11.
				Flat attributes `json:"attributes_flat"`
			}
		}
	}
	if json.Unmarshal(text, &state) != nil || state.Version != 4 {
		return nil, errFormat
	}

	var all []instance
	for _, r := range state.Resources {
		if r.Mode == "" || r.Type == "" {
			return nil, errFormat
		}
		for _, i := range r.Instances {
			found := cmp.Or(i.Attributes.stored, i.Flat.stored)
			all = append(all, instance{mode: r.Mode, typeName: r.Type, provider: r.Provider, attributes: found})
		}
	}
	return all, nil
}

// shownModule is a module in the output of terraform show -json.
type shownModule struct {
	Resources []struct {
		Mode, Type string
		Provider   string `json:"provider_name"`
		Values     attributes
	}
	Children []shownModule `json:"child_modules"`
}

// instancesOfShow reads the output of terraform show -json.
func instancesOfShow(text []byte) ([]instance, error) {
	var shown struct {
		Values struct {
			Root *shownModule `json:"root_module"`
		}
	}
	if json.Unmarshal(text, &shown) != nil || shown.Values.Root == nil {
		return nil, errFormat
	}

	var all []instance
	for modules := []shownModule{*shown.Values.Root}; len(modules) > 0; modules = modules[1:] {
		for _, r := range modules[0].Resources {
			if r.Mode == "" || r.Type == "" {
				return nil, errFormat
			}
			all = append(all, instance{mode: r.Mode, typeName: r.Type, provider: r.Provider, attributes: r.Values.stored})
		}
		modules = append(modules, modules[0].Children...)
	}
	return all, nil
}
