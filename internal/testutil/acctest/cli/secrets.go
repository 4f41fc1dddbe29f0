// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// reportSecrets fails the test if a log or a state file of the workspace shows a secret.
func (w *Workspace) reportSecrets() {
	for _, pattern := range []string{"*.log", "*.tfstate*"} {
		files, err := filepath.Glob(w.Path(pattern))
		if err != nil {
			w.t.Error(err)
		}
		for _, file := range files {
			if err := searchFile(file); err != nil {
				w.t.Errorf("%s: %v", filepath.Base(file), err)
			}
		}
	}
}

// searchFile returns an error if a log or a state file shows a secret.
func searchFile(file string) error {
	raw, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if strings.Contains(file, ".tfstate") && len(raw) > 0 {
		var state any
		if err := json.Unmarshal(raw, &state); err != nil {
			return err
		}
		if raw, err = json.Marshal(withoutSensitive(state)); err != nil {
			return err
		}
	}
	return searchSecrets(string(raw))
}

// searchSecrets returns an error if the text shows a secret, also in base64.
func searchSecrets(text string) error {
	text = decoded(text)
	if at := strings.Index(text, acctest.SecretPrefix); at >= 0 {
		return fmt.Errorf("it shows a secret: …%s…", text[max(0, at-200):min(len(text), at+200)])
	}
	return nil
}

// withoutSensitive removes the attributes whose secrets Terraform keeps in the state.
func withoutSensitive(state any) any {
	switch v := state.(type) {
	case map[string]any:
		delete(v, "password")
		delete(v, "sensitive_config")
		for _, element := range v {
			withoutSensitive(element)
		}
	case []any:
		for _, element := range v {
			withoutSensitive(element)
		}
	}
	return state
}
