// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"encoding/json"
	"strings"
)

// SecretPrefix begins the passwords and keys in tests. Messages, logs and states are searched for it.
const SecretPrefix = "canary-"

// checkSecrets fails the test if the state shows a secret in another attribute than a sensitive one, or in
// the private state.
func (w *Walk) checkSecrets(r *Resource) {
	w.tf.t.Helper()
	for _, a := range w.block(r.Type).Attributes {
		if value := attributes(w.tf.t, r.state)[a.Name]; !a.Sensitive && value.Type() != nil && strings.Contains(value.String(), SecretPrefix) {
			w.tf.t.Errorf("The state of %s has a secret in %s, which is not sensitive", r.Type, a.Name)
		}
	}
	private := map[string][]byte{}
	if err := json.Unmarshal(r.private, &private); err != nil && len(r.private) > 0 {
		w.tf.t.Errorf("The private state of %s: %v", r.Type, err)
	}
	for key, value := range private {
		if strings.Contains(string(value), SecretPrefix) {
			w.tf.t.Errorf("The private state of %s has a secret: %s", r.Type, key)
		}
	}
}
