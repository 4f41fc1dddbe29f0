// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	keystoreLocation   = "ssl.keystore.location"
	truststoreLocation = "ssl.truststore.location"
	// reloadTime is how long a listener may take to serve the certificate of a reloaded keystore.
	reloadTime = 10 * time.Second
)

// warnNothingToReload warns if a configuration declares no store that its reload_trigger could write again.
func warnNothingToReload(config *model) diag.Diagnostics {
	keys, known := config.DeclaredKeys()
	if !known || slices.ContainsFunc(keys, configset.IsStoreKey) {
		return nil
	}

	subject := "This resource"
	if entity, isKnown := config.Entity(); isKnown {
		subject = "The resource of " + entity.String()
	}
	return diag.Diagnostics{diag.NewAttributeWarningDiagnostic(path.Root(attrReload), "reload_trigger has nothing to reload",
		subject+" declares no keystore or truststore, so a change of reload_trigger writes nothing. Declare "+
			"listener.name.<listener>.ssl.keystore.location in config, with the path that server.properties has.")}
}

// reload is a write to the stores of one TLS listener. Kafka validates a changed config of a store. If only the file
// has changed, it reads it after the write, and reports a failure only in its log.
type reload struct {
	listener string
	// samePaths are the locations of the written stores that stay as they are, by key.
	samePaths map[string]string
	// address is set if the listener should serve another certificate afterwards.
	address string
	// before is the certificate before the write. If there is none, unreachable says why.
	before      *x509.Certificate
	unreachable error
	// hadWrongKey is set if the key did not belong to that certificate.
	hadWrongKey bool
}

// reloads returns the listeners whose stores a change writes. host is that of the broker, for a listener without one.
func (b plannedBroker) reloads(planned configs.Planned, host string) []reload {
	var all []reload
	for _, listener := range slices.Sorted(maps.Keys(configset.ByListener(b.was[keyListeners]))) {
		prefix := configset.ListenerPrefix(listener)
		writes := func(store string) bool {
			isOfStore := func(key string) bool { return strings.HasPrefix(key, prefix+store) }
			return slices.ContainsFunc(slices.Collect(maps.Keys(planned.Change.Set)), isOfStore)
		}
		if !strings.HasSuffix(b.protocol(listener), "SSL") || !writes("ssl.keystore.") && !writes("ssl.truststore.") {
			continue
		}

		r := reload{listener: listener, samePaths: map[string]string{}}
		for _, name := range []string{keystoreLocation, truststoreLocation} {
			file, isSame := b.location(planned, prefix+name)
			readsFiles := b.inherited(b.was, prefix+"ssl.engine.factory.class") == ""
			if isSame && readsFiles && strings.ContainsAny(file, `/\`) {
				r.samePaths[prefix+name] = file
			}
			if name == keystoreLocation && writes("ssl.keystore.") && (planned.ReloadStores || !isSame) {
				r.address = b.address(listener, host)
			}
		}
		all = append(all, r)
	}
	return all
}

// location returns the present location of a store, and whether it is the same after the change.
func (b plannedBroker) location(planned configs.Planned, key string) (file string, isSame bool) {
	file = b.inherited(b.was, key)
	next, isSet := planned.Change.Set[key]
	if isSet {
		return file, configset.Trim(next) == file
	}
	return file, !slices.Contains(planned.Change.Delete, key)
}

// address returns the advertised address of a listener, or else the one that it listens on.
func (b plannedBroker) address(listener, brokerHost string) string {
	address := cmp.Or(configset.ByListener(b.was[keyAdvertised])[listener], configset.ByListener(b.was[keyListeners])[listener])
	if host, port, err := net.SplitHostPort(address); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		return net.JoinHostPort(brokerHost, port)
	}
	return address
}

// beforeReload returns the reloads of a change with the certificates that the listeners serve now. If the broker
// cannot be read, there is one without a listener that has the reason.
func (r rules) beforeReload(ctx context.Context, planned configs.Planned) []reload {
	id, isBroker := planned.Entity.BrokerID()
	if !isBroker || !slices.ContainsFunc(slices.Collect(maps.Keys(planned.Change.Set)), configset.IsStoreKey) {
		return nil
	}

	brokers, err := r.describe(ctx, planned.Entity)
	if err != nil {
		return []reload{{unreachable: err}}
	}

	var host string
	cluster, _ := r.Run.Kafka.Cluster(ctx) // it has just been read
	if i := slices.IndexFunc(cluster.Brokers, func(b kafkaapi.Broker) bool { return b.ID == id }); i >= 0 {
		host, _, _ = net.SplitHostPort(cluster.Brokers[i].Address)
	}

	reloads := brokers.concernedBy(planned)[0].reloads(planned, host)
	for i, one := range reloads {
		if one.address != "" {
			reloads[i] = r.noteCertificate(ctx, one)
		}
	}
	return reloads
}

// noteCertificate adds the result of a handshake before the write.
func (r rules) noteCertificate(ctx context.Context, one reload) reload {
	one.before, one.unreachable = r.Run.Kafka.ServedCertificate(ctx, one.address)
	if one.before != nil && one.unreachable != nil {
		// Go has no type for this error. Another one, such as a lost connection, says nothing about the key.
		one.hadWrongKey, one.unreachable = strings.Contains(one.unreachable.Error(), "invalid signature"), nil
	}
	return one
}

// reloadResult has the facts about a listener after the write.
type reloadResult struct {
	reload
	// after is the certificate that it serves now, if that is known. failure is the error of that handshake.
	after   *x509.Certificate
	failure error
	// rejection is why the broker does not accept its files, if it has said so. loggedSecrets ends the warning about that.
	rejection, loggedSecrets string
}

// confirmReloads warns about each listener that is not known to use its new files.
func (r rules) confirmReloads(ctx context.Context, planned configs.Planned, reloads []reload) diag.Diagnostics {
	var diags diag.Diagnostics
	end := time.Now().Add(reloadTime)
	for _, one := range reloads {
		result := reloadResult{reload: one, rejection: r.validateFiles(ctx, planned, one)}
		if result.rejection != "" {
			result.loggedSecrets = planned.LoggedSecrets(ctx, kafkaapi.ErrInvalidConfig)
		}
		if one.address != "" {
			result = r.awaitCertificate(ctx, result, end)
		}
		diags.Append(result.judge(planned)...)
	}
	return diags
}

// probe returns the configs whose validation makes the broker read the files. It does that only if a path is another
// text, so they have "/dir/./file". They repeat the written ones, because no read shows that the broker has a new password.
func (r reload) probe(written map[string]string) map[string]string {
	set := map[string]string{}
	for key, value := range written {
		if strings.HasPrefix(key, configset.ListenerPrefix(r.listener)+"ssl.") {
			set[key] = value
		}
	}

	for key, file := range r.samePaths {
		i := strings.LastIndexAny(file, `/\`)
		set[key] = file[:i+1] + "." + file[i:]
	}
	return set
}

// validateFiles returns why the broker rejects the files whose paths stay, empty if it does not say so.
func (r rules) validateFiles(ctx context.Context, planned configs.Planned, one reload) string {
	if len(one.samePaths) == 0 || planned.Validation == runstate.ValidationOff {
		return ""
	}
	if can, _, err := r.canValidate(ctx, planned.Entity, configset.Desired{}); !can || err != nil {
		return ""
	}

	probe := one.probe(planned.Change.Set)
	err := r.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{{Entity: planned.Entity, Set: probe}}, true)[0].Err
	if !errors.Is(err, kafkaapi.ErrInvalidConfig) || !strings.Contains(err.Error(), "SSL") {
		return ""
	}

	reason := err.Error()
	for key, file := range one.samePaths {
		reason = strings.ReplaceAll(reason, probe[key], file)
	}
	return reason
}

// awaitCertificate repeats the handshake until the listener has another certificate or a repaired key. It tries only
// once if there is nothing to compare, or if the broker rejects the files.
func (r rules) awaitCertificate(ctx context.Context, result reloadResult, end time.Time) reloadResult {
	interrupted := poll.Until(ctx, lastPause, time.Second, func() (bool, error) {
		isLast := result.before == nil || result.rejection != "" || !time.Now().Before(end)
		result.after, result.failure = r.Run.Kafka.ServedCertificate(ctx, result.address)
		return isLast || result.isRotated(), nil
	})

	if result.after == nil {
		result.unreachable = cmp.Or(result.unreachable, result.failure, interrupted)
	}
	return result
}

// isRotated reports whether the listener has another certificate, or a repaired key for the same one.
func (r reloadResult) isRotated() bool {
	isRepaired := r.hadWrongKey && r.failure == nil
	return r.before != nil && r.after != nil && (isRepaired || !r.before.Equal(r.after))
}

// defect returns why clients cannot use the certificate that the listener serves now, empty if none is known.
func (r reloadResult) defect() string {
	switch {
	case r.after == nil:
		return ""
	case r.failure != nil:
		return fmt.Sprintf("Listener %s at %s shows its certificate, but then the TLS handshake fails: %s "+
			"The key may not belong to the certificate.", r.listener, r.address, display.Sentence(r.failure.Error()))
	case time.Now().After(r.after.NotAfter):
		return fmt.Sprintf("Listener %s at %s serves an expired certificate, with %s.", r.listener, r.address, describeCertificate(r.after))
	default:
		return ""
	}
}

// judge returns the warning for a result, if it needs one.
func (r reloadResult) judge(planned configs.Planned) diag.Diagnostics {
	const again = "change reload_trigger, and apply again."
	summary := fmt.Sprintf("Reload of certificates on %s is not confirmed", planned.Entity)
	var facts []string
	remedy := "Check the certificate from a host that reaches the listener:\n\n  openssl s_client -connect HOST:PORT"

	switch defect := r.defect(); {
	case defect != "":
		summary += " (" + r.listener + ")" // Terraform shows only the first of the warnings with one summary
		facts = append(facts, defect)
		if r.after.Equal(r.before) {
			facts = append(facts, "It is the same certificate as before the reload.")
		}
		remedy = "Check the keystore and the broker's log. Then correct the key or the certificate, " + again
	case r.isRotated():
		return nil
	case r.listener == "":
		facts = append(facts, "The provider could not read the listeners of the broker: "+display.Sentence(r.unreachable.Error()))
	case r.unreachable != nil:
		facts = append(facts, fmt.Sprintf("The provider could not reach listener %s at %s to compare its certificates: %s",
			r.listener, r.address, display.Sentence(r.unreachable.Error())))
		if known := cmp.Or(r.after, r.before); known != nil {
			facts = append(facts, fmt.Sprintf("The last one that it saw has %s.", describeCertificate(known)))
		}
	case r.address != "":
		facts = append(facts, fmt.Sprintf("Listener %s at %s serves the same certificate as before the reload, with %s.",
			r.listener, r.address, describeCertificate(r.after)))
		remedy = "If you expected another one, check the keystore on the broker and the broker's log. Then " + again
	case r.rejection == "":
		return nil
	}

	if r.rejection != "" {
		facts = append(facts, fmt.Sprintf("The broker rejects the files of listener %s, and keeps the former ones until it restarts: %s",
			r.listener, display.Sentence(r.rejection)))
		remedy = "Correct the file, " + again + r.loggedSecrets
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(summary, configset.Scrub(strings.Join(facts, " "), planned.Secrets)+" "+remedy)}
}

func describeCertificate(c *x509.Certificate) string {
	return fmt.Sprintf("subject %q and expiry %s", c.Subject.String(), c.NotAfter.UTC().Format(time.RFC3339))
}
