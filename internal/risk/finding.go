// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strings"
)

// Name is a kind of harm. Users write it in fail_on_risks and accept_risks.
type Name string

// The risks.
const (
	DataLoss       Name = "data_loss"
	UnreadDataLoss Name = "unread_data_loss"
	Outage         Name = "outage"
	Lockout        Name = "lockout"
	KeyOrder       Name = "key_order"
	// Overwrite is the loss of a value that the user has not given up, and Exposure is access for everyone.
	Overwrite Name = "overwrite"
	Exposure  Name = "exposure"
)

// Names returns all risks.
func Names() []Name {
	return []Name{DataLoss, UnreadDataLoss, Outage, Lockout, KeyOrder, Overwrite, Exposure}
}

// Finding is the result of a rule. Harm, Note and NotChecked make one.
type Finding struct {
	// Risk is empty for a note.
	Risk Name
	// Object is the name of a topic, or a short stable name of something else.
	Object  string
	Summary string
	Detail  string
	// Quiet says that the finding is shown only if it fails the plan.
	Quiet bool
	// IsDenied says that a check lacks a fact because the principal may not read it.
	IsDenied bool
	// HasUnknown says that a change which was not checked has a config whose value is Unknown.
	HasUnknown bool

	// isNotChecked says that NotChecked made the finding, and isSkipped that AsNote did.
	isNotChecked, isSkipped bool
	// stateNotRead is the State.NotRead of a note about one topic, for the note of a default that takes its place.
	stateNotRead Reason
	// reset is set in the Overwrite of one topic, for the finding of a default that takes its place.
	reset *shorteningReset
}

// Harm returns a finding about a change that does harm now. The summary names the object, because Terraform
// shows only one of several warnings with the same summary.
func Harm(name Name, object, summary, detail string) Finding {
	return Finding{Risk: name, Object: object, Summary: summary, Detail: detail}
}

// Note returns a finding that never fails a plan. The summary claims only what was checked. It names the kind of
// note and no object, so Terraform folds a thousand notes of one kind and shows one of each. The detail names the object.
func Note(summary, detail string) Finding {
	return Finding{Summary: summary, Detail: detail}
}

// WithoutRisk returns a note with the text of a harm, for a case in which that must not stop a change.
func (f Finding) WithoutRisk() Finding { return Note(f.Summary, f.Detail) }

// with returns the finding with a text after its detail.
func (f Finding) with(text string) Finding {
	f.Detail += text
	return f
}

// IsNote reports whether the finding is no risk.
func (f Finding) IsNote() bool { return f.Risk == "" }

// Reason says why a fact is missing. The zero value says that none is.
type Reason struct {
	// Text has the cause and the remedy.
	Text string
	// IsDenied says that the principal may not read the fact.
	IsDenied bool
}

// IsSet reports whether a fact is missing.
func (r Reason) IsSet() bool { return r != Reason{} }

// With returns the reason with one more paragraph.
func (r Reason) With(paragraph string) Reason {
	r.Text += "\n\n" + paragraph
	return r
}

// NotChecked returns a finding about a risk whose facts could not be read. Policy says whether it fails a plan.
// question completes "The provider did not check".
func NotChecked(name Name, object, question string, reason Reason) Finding {
	return Finding{
		Risk:     name,
		Object:   object,
		Summary:  "Risk of a planned change was not checked",
		Detail:   "The provider did not check " + question + ": " + reason.Text,
		IsDenied: reason.IsDenied,

		isNotChecked: true,
	}
}

// IsNotChecked reports whether NotChecked made the finding.
func (f Finding) IsNotChecked() bool { return f.isNotChecked }

// isFound reports whether the finding is a risk that was checked.
func (f Finding) isFound() bool { return !f.IsNote() && !f.isNotChecked }

// OncePerID returns the notes, and one risk for each ID: the first that was found, or else the first that was not checked.
// The result is sorted by object.
func OncePerID(findings []Finding) []Finding {
	var once []Finding
	indexes := map[string]int{}
	for _, f := range findings {
		switch i, isRepeated := indexes[f.ID()]; {
		case f.IsNote() || !isRepeated:
			indexes[f.ID()] = len(once)
			once = append(once, f)
		case f.isFound() && !once[i].isFound():
			once[i] = f
		}
	}

	slices.SortStableFunc(once, func(a, b Finding) int { return strings.Compare(a.Object, b.Object) })
	return once
}

// AsNote returns the note that takes the place of a finding of NotChecked, for a check that passes without its facts.
func (f Finding) AsNote() Finding {
	return Finding{Summary: "Plan passes without one of its checks", Detail: f.Detail, isSkipped: true}
}

// IsSkipped reports whether AsNote made the finding.
func (f Finding) IsSkipped() bool { return f.isSkipped }

// Quietly marks a finding about a value that is not known until the apply. Few values cause an outage, so a
// warning about each unknown one would be noise.
func (f Finding) Quietly() Finding {
	f.Quiet = true
	return f
}

// separators replaces the characters that would split KAFKA_ACCEPT_RISKS, wrap the line, or be taken for a
// class or an escape of a pattern.
var separators = strings.NewReplacer(",", "_", " ", "_", "\n", "_", "\t", "_", "[", "_", "]", "_", `\`, "_")

// ID returns the text that the entries of accept_risks are matched against.
func (f Finding) ID() string { return string(f.Risk) + ":" + separators.Replace(f.Object) }
