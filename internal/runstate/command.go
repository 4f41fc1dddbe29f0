// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"crypto/rand"
	"regexp"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-log/tflog"
)

// Command has all guesses about the command that Terraform runs, which the protocol does not name. The
// provider's server reports requests to it. TestAccGuesses compares the guesses with the real CLI.
//
//	guess             sign                               cost if it is wrong
//	an apply follows  deferral is allowed                each resource reports a failed connection,
//	                                                     and a new topic that exists is a warning until the apply
//	a plan follows    deferral is not allowed            a login before the first resource needs it
//	several plans     configured without validation      two resources with one object are not detected
//	the next plan     see nextplan.go                    too early: changes of one plan do not add up
//	                                                     too late: those of plans that run in parallel do
//	a repeated plan   planned before its first refresh   each resource reports a failed connection
//
// No guess turns off the validation by brokers: only a write that Terraform has requested does. Nor does a
// guess turn off the risk checks: see isCertainlyApply.
type Command struct {
	// These are set before the first request for a resource.
	expected       expectation
	spansPlans     bool
	announcesApply bool

	refreshed atomic.Bool
	validated atomic.Bool
	applying  atomic.Bool
	listing   atomic.Bool
	importing atomic.Bool
	repeating atomic.Bool

	// firstRequest has, for each existing resource, the token of its plan if that came before its refresh.
	firstRequest sync.Map
	// discarded has the tokens of the plans that Terraform repeats, and of the writes that have ended.
	discarded sync.Map

	current currentPlan
	priors  priorStates
}

type expectation string

const (
	expectsPlan   expectation = "plan"
	expectsApply  expectation = "apply"
	expectsEither expectation = "either"
)

// SawValidation records a validation of the provider block, which belongs to the next command.
func (c *Command) SawValidation() { c.validated.Store(true) }

// SawConfigure begins the command that follows another one, and logs the guesses.
//
// Terraform allows deferred changes in an apply and not in a plan. OpenTofu allows them in neither, and old
// versions of both send no capabilities. See mayDeferInPlan for the exceptions. terraform test and Stacks
// configure the provider once for several plans and applies, and do not validate the provider block before.
func (c *Command) SawConfigure(ctx context.Context, former *Command, req *tfprotov6.ConfigureProviderRequest) {
	c.spansPlans = !former.validated.Swap(false)
	c.announcesApply = AnnouncesApply(req.TerraformVersion)

	switch sent := req.ClientCapabilities; {
	case sent == nil, sent.DeferralAllowed && mayDeferInPlan.MatchString(req.TerraformVersion):
		c.expected = expectsEither
	case sent.DeferralAllowed:
		c.expected = expectsApply
	default:
		c.expected = expectsPlan
	}

	tflog.Debug(ctx, "Guessed the command", map[string]any{"expects": string(c.expected), "several_plans": c.spansPlans})
}

type planTokenKey struct{}

// SawPlan records the plan of a resource, and returns the context for it.
func (c *Command) SawPlan(ctx context.Context, typeName string, prior *tfprotov6.ResourceIdentityData) context.Context {
	token := rand.Text()
	if resource, ok := resourceOf(typeName, prior); ok {
		c.firstRequest.LoadOrStore(resource, token)
	}

	return context.WithValue(ctx, planTokenKey{}, token)
}

// PlanToken returns a text that differs for each request to plan a resource.
func PlanToken(ctx context.Context) string {
	if token, ok := ctx.Value(planTokenKey{}).(string); ok {
		return token
	}
	return rand.Text()
}

// SawRefresh records the refresh of a resource, which only a plan has. With -minimal-refresh, Terraform plans a
// resource first. If it changes, Terraform discards that plan, refreshes the resource and plans it again.
func (c *Command) SawRefresh(typeName string, id *tfprotov6.ResourceIdentityData) {
	c.applying.Store(false)
	c.refreshed.Store(true)

	resource, ok := resourceOf(typeName, id)
	if !ok {
		return
	}
	if token, seen := c.firstRequest.Swap(resource, ""); seen && token != "" {
		c.discarded.Store(token, true)
		c.repeating.Store(true)
	}
}

// resourceOf returns false for a new resource, and before Terraform 1.12.
func resourceOf(typeName string, id *tfprotov6.ResourceIdentityData) (string, bool) {
	if id == nil || id.IdentityData == nil {
		return "", false
	}
	return typeName + string(id.IdentityData.MsgPack), true
}

func (c *Command) isDiscarded(o Owner) bool {
	_, discarded := c.discarded.Load(o.Token)
	return discarded
}

// SawApply records that Terraform applies a resource or invokes an action.
func (c *Command) SawApply() { c.applying.Store(true) }

// BeginWrite returns the context for the apply of a resource. Until end is called, the change that RecheckRisks has
// judged for it adds up with those of other resources. Afterwards, brokers show it, or it was not made.
func (c *Command) BeginWrite(ctx context.Context) (_ context.Context, end func()) {
	token := rand.Text()
	return context.WithValue(ctx, planTokenKey{}, token), func() { c.discarded.Store(token, true) }
}

// SawImport records an import.
func (c *Command) SawImport() { c.importing.Store(true) }

// SawList records that the provider lists objects for terraform query.
func (c *Command) SawList() { c.listing.Store(true) }

// IsApplying reports whether Terraform has begun to apply, and no other plan is expected. Terraform plans each
// resource once more right before it applies it, so this is false in the first of these plans.
func (c *Command) IsApplying() bool { return c.applying.Load() && !c.spansPlans }

// IsListing reports whether the provider lists objects. That has no state and writes nothing, so several
// resources may show the same object.
func (c *Command) IsListing() bool { return c.listing.Load() }

// ExpectsPlan reports whether the command looks like a plan. With OpenTofu, an apply does as well.
func (c *Command) ExpectsPlan() bool { return c.expected == expectsPlan }

// ExpectsApply reports whether the command looks like a single apply, even before its first write.
func (c *Command) ExpectsApply() bool { return c.expected == expectsApply && !c.spansPlans }

// mayDeferInPlan matches the versions for which deferred changes are no sign of an apply. OpenTofu 1.11.0 to 1.11.3
// allow them in every command, and a request does not say which of the two programs sent it. Since 1.12, every
// OpenTofu sends 1.13.0, so a later one that allows them again could not be told apart. Pre-releases include the
// experimental builds of Terraform, which have plan -allow-deferral.
var mayDeferInPlan = regexp.MustCompile(`^1\.(11\.[0-3]|13\.0)\b|-`)

// defersOnlyInApply matches the other versions for which neither Terraform nor OpenTofu allows deferred changes in
// a plan. The release steps in CONTRIBUTING.md say how to check a new one.
var defersOnlyInApply = regexp.MustCompile(`^1\.1[1-7]\.\d+$`)

// AnnouncesApply reports whether a version of Terraform is known to allow deferred changes only in an apply. Such an
// apply does not repeat the risk checks of its plan.
func AnnouncesApply(version string) bool {
	return defersOnlyInApply.MatchString(version) && !mayDeferInPlan.MatchString(version)
}

// isCertainlyApply reports whether the command cannot be a plan. With other versions than those above, that is
// known only after the first write.
func (c *Command) isCertainlyApply() bool {
	return c.IsApplying() || c.announcesApply && c.ExpectsApply() && !c.refreshed.Load()
}

// MayBeApply reports whether nothing has shown the command to be a plan. The plans that OpenTofu repeats before the first
// write of an apply look like those of -refresh=false.
func (c *Command) MayBeApply() bool { return !c.refreshed.Load() }

// FailsAsAWhole reports whether Terraform discards the results of all resources after the error of one. It
// keeps those of an apply and of other plans, and may write a configuration from those of an import.
func (c *Command) FailsAsAWhole() bool {
	return c.expected != expectsApply && !c.spansPlans && !c.applying.Load() && !c.importing.Load() && !c.repeating.Load()
}

// isCertainlyOnePlan is FailsAsAWhole without the apply of OpenTofu, which has no refresh.
func (c *Command) isCertainlyOnePlan() bool { return c.FailsAsAWhole() && c.refreshed.Load() }
