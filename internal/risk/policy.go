// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// Policy says which findings stop a change. The zero value is the provider's default.
type Policy struct {
	// FailOn has further risks that also stop a change if they were not checked.
	FailOn []Name
	// Accept has patterns of Finding.ID. Each may end with its last day: data_loss:orders@2027-01-31.
	Accept []string
	// Now is the time of the plan.
	Now time.Time
}

// Fails reports whether a finding is an error.
func (p Policy) Fails(f Finding) bool {
	return (f.StopsByDefault() || slices.Contains(p.FailOn, f.Risk)) && p.AcceptedBy(f) == ""
}

// StopsByDefault reports whether a finding is an error without FailOn. A risk that was found always is. One that was
// not checked is an error if nothing can undo its harm.
func (f Finding) StopsByDefault() bool {
	if f.IsNotChecked() {
		return f.Risk == DataLoss || f.Risk == UnreadDataLoss || f.Risk == KeyOrder
	}
	return !f.IsNote()
}

// AcceptedBy returns the first entry that accepts a finding, or "" if none does.
func (p Policy) AcceptedBy(f Finding) string {
	for _, entry := range p.Accept {
		// The whole entry counts first, because the name of a user may end like a date.
		pattern, lastDay, isDated := cutDate(entry)
		if covers(entry, f) || isDated && covers(pattern, f) && p.Now.Before(lastDay.AddDate(0, 0, 1)) {
			return entry
		}
	}
	return ""
}

// Lapsed returns a sentence for each entry that names a failing finding, and whose date is over or unreadable.
func (p Policy) Lapsed(f Finding) []string {
	var sentences []string
	for _, entry := range p.Accept {
		pattern, _, isDated := cutDate(entry)
		switch {
		case !covers(pattern, f):
		case isDated:
			sentences = append(sentences, fmt.Sprintf("The entry %q has expired.", entry))
		default:
			sentences = append(sentences, fmt.Sprintf("The entry %q does not count, because its date is not YYYY-MM-DD.", entry))
		}
	}
	return sentences
}

// withoutWildcards makes a pattern that matches only one ID, such as that of the user CN=*.example.com. A class, unlike
// a backslash, is the same text in HCL and in KAFKA_ACCEPT_RISKS.
var withoutWildcards = strings.NewReplacer("*", "[*]", "?", "[?]")

// Proposal returns an entry that accepts a finding for a week.
func (p Policy) Proposal(f Finding) string {
	return withoutWildcards.Replace(f.ID()) + "@" + p.Now.UTC().AddDate(0, 0, 7).Format(time.DateOnly)
}

// covers reports whether a pattern names a finding. To accept data_loss does not include unread_data_loss, because the
// user may have accepted it while all records were read. To accept the loss of unread records includes that of read
// ones, so a plan does not begin to fail when a group catches up.
func covers(pattern string, f Finding) bool {
	worse := Finding{Risk: UnreadDataLoss, Object: f.Object}
	glob := configset.Globs{pattern}
	return glob.Match(f.ID()) || f.Risk == DataLoss && glob.Match(worse.ID())
}

var (
	// numbersAtEnd matches an attempt at a date, and not the realm of alice@EXAMPLE.COM.
	numbersAtEnd = regexp.MustCompile(`@\d[\d./-]*$`)
	// dateAtEnd matches the attempts that cannot be meant as a part of a name, unlike alice@10.0.0.1.
	dateAtEnd = regexp.MustCompile(`@\d{4}-\d\d?-\d\d?$`)
)

// cutDate returns an entry without the numbers at its end, and the start of that day in UTC if they are a date.
func cutDate(entry string) (pattern string, day time.Time, isDated bool) {
	end := numbersAtEnd.FindString(entry)
	day, err := time.Parse("@"+time.DateOnly, end)
	return strings.TrimSuffix(entry, end), day, err == nil
}

// CheckName returns an error unless the text is the name of a risk.
func CheckName(text string) error {
	if !slices.Contains(Names(), Name(text)) {
		return unknownName(text)
	}
	return nil
}

// CheckAccepted returns an error unless the text is <name>:<object>, with or without a date. Both may be patterns.
func CheckAccepted(text string) error {
	date := dateAtEnd.FindString(text)
	if _, _, isDated := cutDate(text); date != "" && !isDated {
		return fmt.Errorf("%q ends with %s, which is not a date. Write the last day as YYYY-MM-DD, such as 2027-01-31", text, date[1:])
	}

	name, object, _ := strings.Cut(strings.TrimSuffix(text, date), ":")
	if object == "" || strings.ContainsAny(text, ", ") {
		return fmt.Errorf("%q is not <name>:<object>, such as data_loss:orders. Copy the entry that the error of the risk proposes", text)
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
