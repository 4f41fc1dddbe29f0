// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// Diagnostic is an error or a warning. Path is its attribute in HCL, such as
// config["retention.ms"], or empty.
type Diagnostic struct {
	Warning               bool
	Path, Summary, Detail string
}

// String returns the diagnostic for failure messages.
func (d Diagnostic) String() string {
	severity := "error"
	if d.Warning {
		severity = "warning"
	}
	return fmt.Sprintf("%s at %q: %s\n    %s", severity, d.Path, d.Summary, strings.ReplaceAll(d.Detail, "\n", "\n    "))
}

// Diagnostics are the errors and warnings of a call.
type Diagnostics []Diagnostic

// Errors returns the errors.
func (d Diagnostics) Errors() Diagnostics { return d.only(false) }

// Warnings returns the warnings.
func (d Diagnostics) Warnings() Diagnostics { return d.only(true) }

// WithoutUnused leaves out the warning about broker configs without effect. Tests of secrets get it, because they
// store keystore configs for a listener without TLS.
func (d Diagnostics) WithoutUnused() Diagnostics {
	return slices.DeleteFunc(slices.Clone(d), func(one Diagnostic) bool { return strings.HasSuffix(one.Summary, "will have no effect") })
}

// BesidesWarning fails the test unless a warning has all the texts, and returns the other diagnostics.
func (d Diagnostics) BesidesWarning(t testing.TB, texts ...string) Diagnostics {
	t.Helper()
	others := slices.DeleteFunc(slices.Clone(d), func(one Diagnostic) bool {
		return one.Warning && !slices.ContainsFunc(texts, func(text string) bool { return !one.Contains(text) })
	})
	if len(others) == len(d) {
		t.Fatalf("No warning has %q:\n%s", texts, d)
	}
	return others
}

func (d Diagnostics) only(warning bool) Diagnostics {
	var some Diagnostics
	for _, diagnostic := range d {
		if diagnostic.Warning == warning {
			some = append(some, diagnostic)
		}
	}
	return some
}

// String returns all diagnostics, one after the other.
func (d Diagnostics) String() string {
	lines := make([]string, 0, len(d))
	for _, diagnostic := range d {
		lines = append(lines, diagnostic.String())
	}
	return strings.Join(lines, "\n")
}

// None fails the test if there is an error or a warning.
func (d Diagnostics) None(t testing.TB) {
	t.Helper()
	if len(d) > 0 {
		t.Fatalf("Diagnostics where none are due:\n%s", d)
	}
}

// NoErrors fails the test if there is an error.
func (d Diagnostics) NoErrors(t testing.TB) {
	t.Helper()
	if errs := d.Errors(); len(errs) > 0 {
		t.Fatalf("Errors where none are due:\n%s", errs)
	}
}

// One returns the only error. It fails the test if there is not exactly one.
func (d Diagnostics) One(t testing.TB) Diagnostic {
	t.Helper()
	errs := d.Errors()
	if len(errs) != 1 {
		t.Fatalf("%d errors where one is due:\n%s", len(errs), d)
	}
	return errs[0]
}

// Stop returns the only error. It fails the test unless this is the risk with this ID.
func (d Diagnostics) Stop(t testing.TB, id string) Diagnostic {
	t.Helper()
	stop := d.One(t)
	if !strings.HasSuffix(stop.Detail, "\nRisk: "+id) {
		t.Fatalf("The error is not the risk %s: %s", id, stop)
	}
	return stop
}

// OneWarning returns the only diagnostic. It fails the test unless this is a warning.
func (d Diagnostics) OneWarning(t testing.TB) Diagnostic {
	t.Helper()
	if len(d) != 1 || !d[0].Warning {
		t.Fatalf("Not one warning and nothing else:\n%s", d)
	}
	return d[0]
}

// diagnosticsOf converts the diagnostics of the protocol. Each must have a summary and a detail, and
// show no secret.
func diagnosticsOf(t testing.TB, all []*tfprotov6.Diagnostic) Diagnostics {
	t.Helper()
	var d Diagnostics
	for _, p := range all {
		diagnostic := Diagnostic{Warning: p.Severity == tfprotov6.DiagnosticSeverityWarning, Path: pathText(p.Attribute), Summary: p.Summary, Detail: p.Detail}
		if strings.TrimSpace(p.Summary) == "" || strings.TrimSpace(p.Detail) == "" {
			t.Errorf("A diagnostic without a summary or a detail: %s", diagnostic)
		}
		if strings.Contains(diagnostic.String(), SecretPrefix) {
			t.Errorf("A diagnostic shows a secret: %s", diagnostic)
		}
		d = append(d, diagnostic)
	}
	return d
}

func pathText(at *tftypes.AttributePath) string {
	if at == nil {
		return ""
	}
	var b strings.Builder
	for i, step := range at.Steps() {
		switch s := step.(type) {
		case tftypes.AttributeName:
			if i > 0 {
				b.WriteString(".")
			}
			b.WriteString(string(s))
		case tftypes.ElementKeyString:
			fmt.Fprintf(&b, "[%q]", string(s))
		case tftypes.ElementKeyInt:
			fmt.Fprintf(&b, "[%d]", int64(s))
		case tftypes.ElementKeyValue:
			var text string
			if v := tftypes.Value(s); v.Type().Is(tftypes.String) && v.IsKnown() && !v.IsNull() {
				_ = v.As(&text)
			}
			fmt.Fprintf(&b, "[%q]", text)
		}
	}
	return b.String()
}
