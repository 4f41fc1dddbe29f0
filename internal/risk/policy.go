// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// Policy says which findings fail a plan. With the zero value, none does.
type Policy struct {
	FailOn []Name
	// Accept has patterns of Finding.ID.
	Accept configset.Globs
}

// Fails reports whether a finding is an error. To fail on data_loss includes unread_data_loss. To accept it
// does not, because the user may have accepted it while all records were read. To accept the loss of unread
// records includes that of read ones, so a plan does not begin to fail when a group catches up.
func (p Policy) Fails(f Finding) bool {
	isListed := slices.Contains(p.FailOn, f.Risk) || f.Risk == UnreadDataLoss && slices.Contains(p.FailOn, DataLoss)
	if !isListed || p.Accept.Match(f.ID()) {
		return false
	}

	worse := Finding{Risk: UnreadDataLoss, Object: f.Object}
	return f.Risk != DataLoss || !p.Accept.Match(worse.ID())
}

// CheckName returns an error unless the text is the name of a risk.
func CheckName(text string) error {
	if !slices.Contains(Names(), Name(text)) {
		return unknownName(text)
	}
	return nil
}

// CheckAccepted returns an error unless the text is <name>:<object>. Both may be patterns.
func CheckAccepted(text string) error {
	name, object, _ := strings.Cut(text, ":")
	if object == "" || strings.ContainsAny(text, ", ") {
		return fmt.Errorf(`%q is not <name>:<object>. Copy the text after "Risk:" from the plan, such as data_loss:orders`, text)
	}
	if err := configset.CheckGlob(text); err != nil {
		return err
	}

	if !slices.ContainsFunc(Names(), func(known Name) bool { return configset.Globs{name}.Match(string(known)) }) {
		return unknownName(name)
	}
	return nil
}

func unknownName(text string) error {
	var names []string
	for _, name := range Names() {
		names = append(names, string(name))
	}
	return fmt.Errorf("%q is not a risk. Use one of %s", text, strings.Join(names, ", "))
}
