// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opAlterConfigs            = api{name: "AlterConfigs", key: 33, newest: 2, acl: "ALTER_CONFIGS", forwarded: true}
	opIncrementalAlterConfigs = api{
		name: "IncrementalAlterConfigs", key: 44, newest: 1, acl: "ALTER_CONFIGS", forwarded: true,
	}
)

// Alteration changes the configs of one entity. Keys that are in neither Set nor Delete stay as they
// are, except those that Kafka 4.0 removed and that make it reject the change (see staleConfig).
type Alteration struct {
	Entity Entity
	Set    map[string]string
	Delete []string
	// Keep has the known values of sensitive configs that stay as they are. It is needed only if the
	// cluster does not support IncrementalAlterConfigs, because then all configs of the entity are
	// sent, and brokers do not return these values.
	Keep map[string]string
	// At is the id of the broker that gets the request. A broker validates the cluster default only against
	// its own configs. Default: the broker itself for the configs of a broker, any broker for all others.
	At *int32
}

// target returns the brokers that may get the request.
func (a Alteration) target() transport.Target {
	if a.At != nil {
		return transport.ToBroker(*a.At)
	}
	return targetOf(a.Entity)
}

// AlterResult is the response of AlterConfigs for one entity.
type AlterResult struct {
	Entity Entity
	Err    error
}

// AlterConfigs changes configs and returns an error for each entity, in the same order. An entity
// gets all its changes or none. Entities must be distinct.
//
// The request is IncrementalAlterConfigs (44, KIP-339), or AlterConfigs (33) for clusters that do
// not support it. If its response is lost, the configs are read back before it is repeated, so nil
// always means that the entity has the wanted configs. Writes to one entity are sent in order.
func (c *Client) AlterConfigs(ctx context.Context, alterations []Alteration, validateOnly bool) []AlterResult {
	results := make([]AlterResult, len(alterations))
	seen := make(map[Entity]bool, len(alterations))
	var todo []alteration
	var places []int
	for i, a := range alterations {
		if !validateOnly {
			c.forgetPrefetched(a.Entity)
		}
		results[i] = AlterResult{Entity: a.Entity, Err: checkAlteration(a, seen)}
		if results[i].Err != nil || len(a.Set)+len(a.Delete) == 0 {
			continue
		}
		if validateOnly {
			results[i].Err = c.checkValidates(ctx, opAlterConfigs, a.Entity.Type)
		}
		if results[i].Err == nil {
			todo, places = append(todo, alteration{a, validateOnly}), append(places, i)
		}
	}
	errs, timeouts := c.alterations.DoAll(ctx, todo)
	for i, place := range places {
		results[place].Err = cmp.Or(timeouts[i], errs[i])
		if stale := staleConfig(results[place].Err, todo[i].Alteration); stale != "" {
			again := todo[i].Alteration
			again.Delete = append(slices.Clone(again.Delete), stale)
			results[place] = c.AlterConfigs(ctx, []Alteration{again}, validateOnly)[0]
		}
	}
	return results
}

// staleConfig returns the config that made a broker reject an alteration of other keys, empty for other
// errors. Kafka 4.0 rejects each alteration of a topic that still has message.format.version or another
// removed config from Kafka 3, unless the alteration deletes it (KAFKA-19851).
func staleConfig(err error, a Alteration) string {
	rejected, ok := errors.AsType[*Error](err)
	if !ok {
		return ""
	}
	_, name, _ := strings.Cut(rejected.Message, "Unknown topic config name: ")
	if slices.Contains(a.keys(), name) {
		return ""
	}
	return name
}

// maxString is the longest text that brokers accept. For a longer one they close the connection
// without an error.
const maxString = 32767

// checkAlteration returns an error if the alteration is invalid, or would make a broker reject a
// whole request. It adds the entity to those seen.
func checkAlteration(a Alteration, seen map[Entity]bool) error {
	if seen[a.Entity] {
		// Some brokers never respond to a request that names an entity twice.
		return fmt.Errorf("%s is named twice in one call", a.Entity)
	}
	seen[a.Entity] = true
	if len(a.Entity.Name) > maxString {
		return fmt.Errorf("the name of the entity is %d bytes long, brokers accept %d", len(a.Entity.Name), maxString)
	}
	for _, k := range a.Delete {
		if _, both := a.Set[k]; both {
			return fmt.Errorf("%s: %s is set and deleted at once", a.Entity, k)
		}
	}
	for _, k := range slices.Concat(slices.Sorted(maps.Keys(a.Set)), a.Delete) {
		if n := max(len(k), len(a.Set[k])); n > maxString {
			shown := k
			if len(k) > maxString {
				shown = k[:100] + "…"
			}
			return &Error{
				Operation: opAlterConfigs.name, Entity: a.Entity, Code: kerr.InvalidConfig.Code, CodeName: transport.CodeName(kerr.InvalidConfig.Code), Key: k,
				Message: fmt.Sprintf("%s is %d bytes long, brokers accept %d", shown, n, maxString),
			}
		}
	}
	return nil
}

// alteration is an Alteration in a batch.
type alteration struct {
	Alteration
	validateOnly bool
}

// kind separates entity types, because a broker rejects all resources of a request if it does not
// know the type of one.
func (a alteration) kind() any {
	return struct {
		to           transport.Target
		entities     EntityType
		validateOnly bool
	}{a.target(), a.Entity.Type, a.validateOnly}
}

// keys returns the names of all configs that the alteration sets or deletes.
func (a Alteration) keys() []string {
	return slices.AppendSeq(slices.Clone(a.Delete), maps.Keys(a.Set))
}

const (
	// maxEntities in one request limits the work that a retry repeats.
	maxEntities = 100
	// maxRecords in one request is a limit of KRaft (MAX_RECORDS_PER_USER_OP). It rejects the whole
	// request if there are more. Each config is a record.
	maxRecords = 10_000
	// maxBytes is well below the 100 MiB that brokers accept.
	maxBytes = 8 << 20
)

func fitAlterations(waiting []alteration) int {
	records, bytes := 0, 0
	for i, a := range waiting {
		for _, k := range a.keys() {
			records, bytes = records+1, bytes+len(k)+len(a.Set[k])
		}
		if i > 0 && (i == maxEntities || records > maxRecords || bytes > maxBytes) {
			return i
		}
	}
	return len(waiting)
}

func (c *Client) alterationWriter() writer[alteration, *sarama.IncrementalAlterConfigsResponse] {
	return writer[alteration, *sarama.IncrementalAlterConfigsResponse]{
		client: c, request: c.alterRequest, errorOf: alterError, older: c.alterAllConfigs, readBack: c.notAltered,
	}
}

func (c *Client) alterRequest(todo []alteration) transport.Request[*sarama.IncrementalAlterConfigsResponse] {
	r := &sarama.IncrementalAlterConfigsRequest{ValidateOnly: todo[0].validateOnly}
	for _, a := range todo {
		entries := make(map[string]sarama.IncrementalAlterConfigsEntry, len(a.Set)+len(a.Delete))
		for k, v := range a.Set {
			entries[k] = sarama.IncrementalAlterConfigsEntry{Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &v}
		}
		for _, k := range a.Delete {
			entries[k] = sarama.IncrementalAlterConfigsEntry{Operation: sarama.IncrementalAlterConfigsOperationDelete}
		}
		r.Resources = append(r.Resources, &sarama.IncrementalAlterConfigsResource{
			Type: sarama.ConfigResourceType(a.Entity.Type), Name: a.Entity.Name, ConfigEntries: entries,
		})
	}
	spread := !r.ValidateOnly && todo[0].Entity.Type == EntityTopic && c.spreadsWrites()
	return transport.Request[*sarama.IncrementalAlterConfigsResponse]{
		Message: incrementalAlterConfigsMessage(r), To: todo[0].target(), Entities: len(todo), Write: !r.ValidateOnly, Spread: spread,
		Local: todo[0].Entity.Type == EntityBrokerLogger,
	}
}

func alterError(a alteration, _ int, response *sarama.IncrementalAlterConfigsResponse) error {
	found, ok := find(response.Resources, func(r *sarama.AlterConfigsResourceResponse) bool {
		return a.Entity == Entity{Type: EntityType(r.Type), Name: r.Name}
	})
	r := orZero(found)
	return outcome(opAlterConfigs, a.Entity, ok, r.ErrorCode, &r.ErrorMsg, a.keys()...)
}

// notAltered returns the alterations that the entities do not show yet.
func (c *Client) notAltered(ctx context.Context, todo []*change[alteration]) (left []*change[alteration]) {
	requests := convert(todo, func(a *change[alteration]) configsRequest {
		return newConfigsRequest(a.item.Entity, DescribeConfigsOptions{Keys: a.item.keys()})
	})
	for i, found := range c.describeConfigs(ctx, requests) {
		switch a := todo[i]; {
		case errors.Is(found.Err, ErrUnknownTopic):
			a.err = found.Err
		case found.Err == nil && isAltered(found, a.item.Alteration):
			a.err = nil
		default:
			// If the read failed too, the error of the write says more.
			left = append(left, a)
		}
	}
	return left
}

// isAltered reports whether the entity already has the wanted configs. It returns false for a
// sensitive value, which cannot be compared, and for a value that the broker has normalized. Writing
// these again changes nothing.
func isAltered(found EntityConfigs, a Alteration) bool {
	own := map[string]Config{}
	for _, c := range found.Configs {
		if a.Entity.Own(c) {
			own[c.Name] = c
		}
	}
	for k, v := range a.Set {
		if c, ok := own[k]; !ok || c.Sensitive || c.Value != v && c.Stored != v {
			return false
		}
	}
	return !slices.ContainsFunc(a.Delete, func(k string) bool { _, ok := own[k]; return ok })
}

// alterAllConfigs alters configs on a cluster that supports only AlterConfigs, which replaces all
// configs of an entity. It reads them first. A change that another client makes in between is lost,
// because Kafka has no compare-and-set.
func (c *Client) alterAllConfigs(ctx context.Context, todo []alteration) ([]error, error) {
	requests := convert(todo, func(a alteration) configsRequest { return newConfigsRequest(a.Entity, DescribeConfigsOptions{}) })
	errs := make([]error, len(todo))
	r := &sarama.AlterConfigsRequest{ValidateOnly: todo[0].validateOnly}
	for i, found := range c.describeConfigs(ctx, requests) {
		var all map[string]string
		if all, errs[i] = allConfigs(found, todo[i].Alteration); errs[i] != nil {
			continue
		}
		r.Resources = append(r.Resources, &sarama.AlterConfigsResource{
			Type: sarama.ConfigResourceType(found.Entity.Type), Name: found.Entity.Name, ConfigEntries: configEntries(all),
		})
	}
	if len(r.Resources) == 0 {
		return errs, nil
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.AlterConfigsResponse]{
		Message: alterConfigsMessage(r), To: todo[0].target(), Entities: len(r.Resources), Write: !r.ValidateOnly,
	})
	if err != nil {
		return nil, err
	}
	same := sarama.IncrementalAlterConfigsResponse{Resources: response.Resources}
	for i, a := range todo {
		errs[i] = cmp.Or(errs[i], alterError(a, i, &same))
	}
	return errs, nil
}

// configEntries returns configs as sarama's requests have them.
func configEntries(configs map[string]string) map[string]*string {
	entries := make(map[string]*string, len(configs))
	for name, value := range configs {
		entries[name] = &value
	}
	return entries
}

// allConfigs returns all configs that the entity has after the alteration. Sensitive values come
// from Keep. It returns a *HiddenValuesError if one of them is unknown.
func allConfigs(found EntityConfigs, a Alteration) (map[string]string, error) {
	if found.Err != nil {
		return nil, found.Err
	}
	set := map[string]string{}
	var hidden []string
	for _, c := range found.Configs {
		if _, replaced := a.Set[c.Name]; replaced || !a.Entity.Own(c) || slices.Contains(a.Delete, c.Name) {
			continue
		}
		set[c.Name] = c.Stored
		if !c.Sensitive {
			continue
		}
		value, known := a.Keep[c.Name]
		if !known {
			hidden = append(hidden, c.Name)
		}
		set[c.Name] = value
	}
	if len(hidden) > 0 {
		slices.Sort(hidden)
		return nil, &HiddenValuesError{Entity: a.Entity, Keys: hidden}
	}
	maps.Copy(set, a.Set)
	return set, nil
}

func alterConfigsMessage(r *sarama.AlterConfigsRequest) transport.Message[*sarama.AlterConfigsResponse] {
	send := func(call transport.Call) (*sarama.AlterConfigsResponse, error) {
		r.Version = call.Version
		return call.Broker.AlterConfigs(r)
	}
	throttle := func(r *sarama.AlterConfigsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opAlterConfigs, send, throttle)
}

func incrementalAlterConfigsMessage(
	r *sarama.IncrementalAlterConfigsRequest,
) transport.Message[*sarama.IncrementalAlterConfigsResponse] {
	send := func(call transport.Call) (*sarama.IncrementalAlterConfigsResponse, error) {
		r.Version = call.Version
		return call.Broker.IncrementalAlterConfigs(r)
	}
	throttle := func(r *sarama.IncrementalAlterConfigsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opIncrementalAlterConfigs, send, throttle)
}

func (c *Client) newAlterationBatcher() *batching.Batcher[alteration, error] {
	b := c.newBatcher(opIncrementalAlterConfigs, c.alterationWriter().run)
	b.Doing = func(a alteration) string { return waitingFor(a.target(), opIncrementalAlterConfigs) }
	b.Fit = fitAlterations
	b.Kind = alteration.kind
	b.Key = func(a alteration) any { return a.Entity }
	return b
}
