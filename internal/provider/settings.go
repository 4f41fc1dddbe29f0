// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider/credentials"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// settingsOf converts the values of the provider block and the environment for the resources and the
// client. The run has no client yet.
func settingsOf(ctx context.Context, b block) (run *runstate.Run, client kafkaapi.Options, diags diag.Diagnostics) {
	run = &runstate.Run{}
	run.Reassignment, run.ThrottleUnknown = reassignmentSettings(b.nested(attrReassignment), &diags)
	run.DeletableTopics = checkedList(b.value(attrDeletableTopics), configset.CheckGlob, &diags)
	run.Risks = riskPolicy(b, &diags)
	run.SetsAcceptRisks, run.SetsDeletableTopics = b.has(attrAcceptRisks), b.has(attrDeletableTopics)
	run.ProtectedPrincipals = protectedPrincipals(b.value(attrProtected), &diags)

	mayBeUnknown := []string{attrDeletableTopics, attrFailOnRisks, attrAcceptRisks, attrProtected}
	for _, attribute := range b.unknown() {
		if !strings.HasPrefix(attribute, attrReassignment) && !slices.Contains(mayBeUnknown, attribute) {
			// Its environment variable is not read, because that may name another cluster.
			run.Offline = fmt.Sprintf("The provider's %s is not known yet, because it comes from a resource that is still to be created, "+
				"so the provider cannot connect to the cluster. Apply that resource first (terraform apply -target=ADDRESS), or give %s a value that is known at plan.", attribute, attribute)
			return run, client, diags
		}
	}

	if b = translate(b, &diags); diags.HasError() {
		return run, client, diags
	}

	servers := b.value(attrBootstrapServers)
	addresses, prefixes, err := parseServers(strings.Join(servers.texts, ","))
	if err != nil {
		diags.Append(servers.invalid(err))
	}
	client = kafkaapi.Options{
		BootstrapServers: addresses,
		ClusterID:        b.value(attrClusterID).text(),
		ClientID:         cmp.Or(b.value(attrClientID).text(), kafkaapi.DefaultClientID),
		RequestTimeout:   parse(b.value(attrRequestTimeout), kafkaapi.DefaultRequestTimeout, parseDuration, &diags),
		SettingName:      b.settingName,
	}
	// A provider without servers may be unused. Its client returns the error when a resource needs the cluster.
	if len(addresses) > 0 {
		diags.Append(secure(ctx, b, &client)...)
	}
	if err := checkPrefixes(b, prefixes, client); err != nil && !diags.HasError() {
		diags.Append(servers.invalid(err))
	}

	run.PlanValidation = parse(b.value(attrPlanValidation), runstate.ValidationError, parsePlanValidation, &diags)
	run.UnmanagedKeys = checkedList(b.value(attrUnmanagedKeys), configset.CheckGlob, &diags)
	if b.has(attrUnmanagedKeys) {
		run.IgnoredUnmanagedKeys = b.variable(attrUnmanagedKeys, variableOf(attrUnmanagedKeys)).list()
	}
	return run, client, diags
}

// checkedList returns the known elements of a set, and reports the invalid ones.
func checkedList(v value, check func(string) error, diags *diag.Diagnostics) []string {
	for _, element := range v.list() {
		if err := check(element); err != nil {
			diags.Append(v.invalid(err))
		}
	}
	return v.list()
}

// riskPolicy returns fail_on_risks and accept_risks. An unknown value counts as the strictest one, because the
// apply does not repeat all checks.
func riskPolicy(b block, diags *diag.Diagnostics) risk.Policy {
	policy := risk.Policy{Accept: checkedList(b.value(attrAcceptRisks), risk.CheckAccepted, diags), Now: time.Now()}

	failOn := b.value(attrFailOnRisks)
	for _, name := range checkedList(failOn, risk.CheckName, diags) {
		policy.FailOn = append(policy.FailOn, risk.Name(name))
	}
	if failOn.unknown {
		policy.FailOn = risk.Names()
	}

	return policy
}

// protectedPrincipals returns the principals, and an empty one for those that are unknown. The variable has
// semicolons, because the name of a certificate has commas.
func protectedPrincipals(v value, diags *diag.Diagnostics) []string {
	texts := v.texts
	if v.variable != "" {
		texts = splitAt(';', v.text())
	}

	var principals []string
	for _, text := range texts {
		if text = strings.TrimSpace(text); text == "" || slices.Contains(principals, text) {
			continue
		}
		if err := risk.CheckProtected(text); err != nil {
			diags.Append(v.invalid(err))
		}
		principals = append(principals, text)
	}

	if v.unknown {
		principals = append(principals, "")
	}
	return principals
}

// reassignmentSettings returns the limits for reassignments. An unknown value counts as not set: that
// happens only in a plan, which needs no limits.
func reassignmentSettings(b block, diags *diag.Diagnostics) (s reassign.Settings, throttleUnknown bool) {
	throttle := b.value(attrThrottle)
	s.ThrottleBytesPerSecond = parse(throttle, 0, parsePositive, diags)
	if throttle.variable != "" { // ValidateConfig warns about the attribute
		diags.Append(throttleWarning(throttle.path(), s.ThrottleBytesPerSecond)...)
	}
	s.MaxMovesPerBroker = int(min(parse(b.value(attrMaxMovesPerBroker), reassign.DefaultMaxMovesPerBroker, parsePositive, diags), maxMovesPerBroker))
	s.StallTimeout = parse(b.value(attrStallTimeout), reassign.DefaultStallTimeout, parseDuration, diags)
	return s, throttle.unknown
}

// secure adds encryption, authentication and the proxy to the options of the client. All values are
// known.
func secure(ctx context.Context, b block, client *kafkaapi.Options) (diags diag.Diagnostics) {
	tls, sasl := tlsBlock{b.nested(attrTLS)}, saslBlock{b.nested(attrSASL)}
	tls.check(&diags)
	sasl.check(&diags)
	isTLS := tls.isOn(&diags)
	files := tls.settings(&diags)
	if isTLS && !diags.HasError() {
		config, err := files.Config()
		if err != nil {
			diags.Append(settingError(err, tls.block))
			return diags
		}
		client.TLS = config
	}
	if sasl.isOn(&diags) && !diags.HasError() {
		client.SASL = sasl.settings(ctx, tls, &diags)
		diags.Append(sasl.warnUnencrypted(isTLS, b.tlsSwitch(true), client.BootstrapServers)...)
	}
	dialer, err := credentials.BrokerDialer(b.env)
	if err != nil {
		diags.AddError("Invalid proxy", "The provider cannot connect to brokers: "+err.Error()+".")
	}
	client.Dialer = dialer
	return diags
}

// settingError returns the diagnostic for an error of package credentials. It is at the attribute
// and names the environment variable if that has the value.
func settingError(err error, b block) diag.Diagnostic {
	var failed *credentials.SettingError
	if !errors.As(err, &failed) {
		return value{attribute: b.attribute}.invalid(err)
	}
	v := b.value(failed.Setting)
	if failed.Missing != "" {
		text := strings.ReplaceAll(failed.Err.Error(), b.join(failed.Setting), b.nameOf(failed.Setting))
		return diag.NewAttributeErrorDiagnostic(v.path(), failed.Missing, display.Sentence(strings.ToUpper(text[:1])+text[1:]))
	}
	return v.invalid(failed.Err)
}

// settingName names a setting of the provider block in messages about failed connections; see
// kafkaapi.Options.
func (b block) settingName(attribute string) string {
	enabled, mechanism := tlsBlock{b.nested(attrTLS)}.enabled(), b.value("sasl.mechanism")
	switch {
	case b.isCommand && attribute == "tls = {}":
		return cmp.Or(enabled.variable, variableOf("tls.enabled")) + "=true"
	case b.isCommand && isSingleAttribute(attribute) && !b.value(attribute).isSet():
		return variableOf(attribute)
	case attribute == attrBootstrapServers && !b.has(attribute) && !b.value(attribute).isSet():
		return attribute + " or " + variableOf(attribute)
	case attribute == "tls = {}" && !b.isTranslated() && acceptsOldTLSVariable(b):
		return attribute + ", or " + oldTLSVariable + "=true for the environment variables of Mongey/kafka"
	case attribute == "tls = {}":
		return b.tlsSwitch(true)
	case attribute == attrTLS && b.isTranslated() && !b.has(attrTLS):
		return "TLS with " + b.tlsSwitch(false)
	case attribute == attrTLS:
		return enabled.name()
	case attribute == attrSASL && b.isTranslated() && !b.has(attrSASL):
		return mechanism.name() + ", " + b.nameOf("sasl.username") + " and " + b.nameOf("sasl.password")
	case attribute == attrSASL:
		return cmp.Or(mechanism.variable, attrSASL)
	}
	v := b.value(attribute)
	return b.nameOf(attribute) + v.file() + v.trimNote()
}

// isSingleAttribute reports whether a setting of a failed connection is an attribute with a variable. The others
// are groups of attributes, and variables such as ALL_PROXY.
func isSingleAttribute(setting string) bool {
	return setting != attrTLS && setting != attrSASL && setting == strings.ToLower(setting)
}

// nameOf returns the attribute or the variable to set for a setting. In the old style, a nested setting
// without a flat attribute has only its variable.
func (b block) nameOf(setting string) string {
	v := b.value(setting)
	if b.isTranslated() && !v.isSet() && strings.Contains(v.attribute, ".") {
		return variableOf(v.attribute)
	}
	return v.name()
}

// tlsSwitch returns the setting that turns TLS on or off in a provider block without the tls attribute.
func (b block) tlsSwitch(on bool) string {
	switch enabled := b.value("tls.enabled"); {
	case enabled.variable == "" && b.isTranslated() && !b.has(attrSASL):
		return fmt.Sprintf("%s = %t", enabled.attribute, on)
	case enabled.variable == "" && on:
		return "tls = {}"
	default:
		return fmt.Sprintf("%s=%t", cmp.Or(enabled.variable, variableOf("tls.enabled")), on)
	}
}
