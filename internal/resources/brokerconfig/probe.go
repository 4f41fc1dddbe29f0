// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// probeTime is how long a stored probe may take to show at every broker: half a second on Kafka
// 3.9 and 4.0.
const probeTime = 750 * time.Millisecond

// canValidate finds out whether the cluster honours validate_only for brokers. Some platforms
// ignore it and would write the planned change. An unknown key, which Apache Kafka accepts, is sent
// once as a probe: unless it is accepted and not stored, brokers do not validate plans.
func (r rules) canValidate(ctx context.Context, entity kafkaapi.Entity, declared configset.Desired) (bool, diag.Diagnostics, error) {
	var diags diag.Diagnostics
	isOwnProbe := false

	found, err := r.Run.Plan().BrokerValidation.Get(func() (runstate.BrokerValidation, error) {
		isOwnProbe = true
		reason, err := r.probe(ctx, entity, declared.Values())
		if errors.Is(err, kafkaapi.ErrNotAuthorized) {
			return runstate.BrokerValidation{Denied: err}, nil
		}
		if reason != "" {
			diags.AddWarning("Changes of broker configs are not checked at plan", reason)
		}
		return runstate.BrokerValidation{Honoured: reason == ""}, err
	})

	// Resources that Terraform plans at the same time share a probe. Its failure at one broker says nothing about others.
	stored, isOfStored := errors.AsType[*storedConfigsError](err)
	switch {
	case err != nil && !isOwnProbe && (isOfStored || entity == kafkaapi.ClusterDefault()):
		return r.canValidate(ctx, entity, declared)
	case isOfStored:
		return false, diag.Diagnostics{stored.warning(entity, declared)}, nil
	default:
		return found.Honoured, diags, cmp.Or(err, found.Denied)
	}
}

// notReconfigurable is in the message of an Apache Kafka broker that cannot apply its dynamic configs as a whole.
const notReconfigurable = "Invalid dynamic configuration"

// blamesOtherConfigs reports whether a rejection is a broker's own check of configs that the request does not have.
// Apache Kafka returns INVALID_REQUEST for that (KAFKA-13609).
func blamesOtherConfigs(rejected *kafkaapi.Error, broker kafkaapi.EntityConfigs) bool {
	namesConfig := rejected.CodeName == "INVALID_REQUEST" && slices.ContainsFunc(kafkaapi.ConfigNames(broker.Configs), rejected.Names)
	return rejected.Key == "" && (namesConfig || strings.Contains(rejected.Message, notReconfigurable))
}

// storedConfigsError means that a broker rejects the probe because of configs that it already stores. That says
// nothing about other brokers.
type storedConfigsError struct{ rejected *kafkaapi.Error }

func (e *storedConfigsError) Error() string { return e.rejected.Error() }

// warning says why the change of an entity is not validated. Numbers in config stay readable,
// because the message is about them in most cases.
func (e *storedConfigsError) warning(entity kafkaapi.Entity, declared configset.Desired) diag.Diagnostic {
	texts := slices.DeleteFunc(slices.Collect(maps.Values(declared.Config)), func(value string) bool {
		_, isNumber := configset.Integer(value)
		return isNumber
	})
	return diag.NewWarningDiagnostic(fmt.Sprintf("The planned configs of %s are not checked", entity),
		"The broker rejects the configs that it already stores: "+diagnostics.Reason(e, slices.Concat(texts, declared.Secrets()))+
			" The apply succeeds only if this change corrects that.")
}

// probe returns the reason why brokers cannot validate a plan, empty if they can.
func (r rules) probe(ctx context.Context, entity kafkaapi.Entity, keep map[string]string) (reason string, err error) {
	key := configs.ProbePrefix + strings.ToLower(rand.Text())
	probe := kafkaapi.Alteration{Entity: entity, Set: map[string]string{key: "probe"}, Keep: keep}
	at, err := r.sendProbe(ctx, probe)
	var rejected *kafkaapi.Error
	if (errors.Is(err, kafkaapi.ErrInvalidConfig) || errors.Is(err, kafkaapi.ErrPolicyViolation)) && errors.As(err, &rejected) {
		return fmt.Sprintf("This cluster rejects unknown keys (%s), so the provider cannot find out whether it supports validate_only for brokers. "+
			"Invalid configs cause an error in the apply, not in the plan.", rejected.CodeName), nil
	}
	if err != nil {
		return "", err
	}
	if stored, err := r.isStored(ctx, entity, key); err != nil || !stored {
		return "", err
	}
	outcome := "was deleted again at once. Nothing else was written. Invalid configs cause an error in the apply, not in the plan."
	deletion := kafkaapi.Alteration{Entity: entity, Delete: []string{key}, Keep: keep, At: &at}
	if err := r.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{deletion}, false)[0].Err; err != nil {
		outcome = "could not be deleted again: " + diagnostics.Reason(err, slices.Collect(maps.Values(keep))) + " Delete it by hand."
	}
	return fmt.Sprintf("This cluster ignores validate_only for brokers and has stored the probe %s of %s, which %s", key, entity, outcome), nil
}

// sendProbe sends the probe to one broker, and to the next if that one does not respond or rejects its stored configs.
// at is the broker that has judged the probe itself.
func (r rules) sendProbe(ctx context.Context, probe kafkaapi.Alteration) (at int32, err error) {
	ids, err := r.brokersToProbe(ctx, probe.Entity)
	if err != nil {
		return 0, err
	}

	var ofStored error
	for _, id := range ids {
		err = r.validateAt(ctx, id, probe)
		switch rejected := rejectionOf(err); {
		case rejected != nil && blamesOtherConfigs(rejected, r.describeBroker(ctx, id)):
			ofStored = &storedConfigsError{rejected}
		case !errors.Is(err, kafkaapi.ErrBrokerUnavailable):
			return id, err
		}
	}
	return 0, cmp.Or(ofStored, err)
}

// brokersToProbe returns the named broker, or all live ones for the cluster default. The first is known to respond.
func (r rules) brokersToProbe(ctx context.Context, entity kafkaapi.Entity) ([]int32, error) {
	if id, isNamed := entity.BrokerID(); isNamed {
		return []int32{id}, nil
	}

	first, err := r.Run.Kafka.AnyBroker(ctx)
	if err != nil {
		return nil, err
	}
	cluster, err := r.Run.Kafka.Cluster(ctx)
	return append([]int32{first}, slices.DeleteFunc(cluster.BrokerIDs(), func(id int32) bool { return id == first })...), err
}

// isStored reports whether a live broker shows the key. It waits for as long as a write may take to show:
// only a response that came after the wait tells that none does.
func (r rules) isStored(ctx context.Context, entity kafkaapi.Entity, key string) (stored bool, err error) {
	end := time.Now().Add(probeTime)
	err = poll.Until(ctx, firstPause, lastPause, func() (bool, error) {
		isLast := !time.Now().Before(end)
		brokers, err := r.describe(ctx, entity)
		stored = slices.ContainsFunc(brokers, func(b kafkaapi.EntityConfigs) bool { _, shows := kafkaapi.FindConfig(b.Configs, key); return shows })
		return stored || isLast, err
	})
	return stored, err
}
