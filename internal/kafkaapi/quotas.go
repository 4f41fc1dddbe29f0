// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opDescribeQuotas = api{
		name: "DescribeClientQuotas", key: 48, newest: 1, acl: "DESCRIBE_CONFIGS", onCluster: true,
	}
	opAlterQuotas = api{
		name: "AlterClientQuotas", key: 49, newest: 1, acl: "ALTER_CONFIGS", onCluster: true, forwarded: true,
	}
)

// QuotaEntity identifies the clients that a set of quotas applies to: a user, a client id, both, or
// an IP address. A part is a name, QuotaDefault, or empty if the entity does not have it. The quotas
// of a user and those of the user with a client id are separate sets.
type QuotaEntity struct{ User, ClientID, IP string }

// QuotaDefault stands for all names that have no quotas of their own. Kafka's tools write it in the
// same way. A user who really has this name cannot be addressed.
const QuotaDefault = "<default>"

// Quotas are values by key, such as "producer_byte_rate".
type Quotas map[string]float64

// QuotaChange sets and removes quotas of one entity. All others stay as they are.
type QuotaChange struct {
	Entity QuotaEntity
	Set    Quotas
	Remove []string
	// Repeats: Kafka seems to have these quotas already, so brokers show them at once.
	Repeats bool
}

// ChangeQuotas returns the change from one set of quotas of an entity to another.
func ChangeQuotas(e QuotaEntity, before, after Quotas) QuotaChange {
	change := QuotaChange{Entity: e, Set: Quotas{}}
	for key, value := range after {
		if old, ok := before[key]; !ok || old != value {
			change.Set[key] = value
		}
	}
	for _, key := range slices.Sorted(maps.Keys(before)) {
		if _, ok := after[key]; !ok {
			change.Remove = append(change.Remove, key)
		}
	}
	return change
}

// IsEmpty reports whether there is nothing to change.
func (q QuotaChange) IsEmpty() bool { return len(q.Set)+len(q.Remove) == 0 }

func (q QuotaChange) keys() []string {
	return slices.AppendSeq(slices.Clone(q.Remove), maps.Keys(q.Set))
}

func (q QuotaChange) isShownBy(listed map[QuotaEntity]Quotas) bool {
	quotas := listed[q.Entity]
	for key, value := range q.Set {
		if got, ok := quotas[key]; !ok || got != value {
			return false
		}
	}
	return !slices.ContainsFunc(q.Remove, func(key string) bool { _, ok := quotas[key]; return ok })
}

// QuotaEntityTypes are Kafka's types of the parts of an entity.
func QuotaEntityTypes() []string { return []string{"user", "client-id", "ip"} }

// Part returns the part of one of the QuotaEntityTypes.
func (e *QuotaEntity) Part(entityType string) *string {
	switch entityType {
	case "user":
		return &e.User
	case "client-id":
		return &e.ClientID
	default:
		return &e.IP
	}
}

// String returns the parts with their types, such as "user=alice,client-id=<default>".
func (e QuotaEntity) String() string {
	var parts []string
	for _, c := range e.components() {
		parts = append(parts, string(c.EntityType)+"="+*e.Part(string(c.EntityType)))
	}
	return strings.Join(parts, ",")
}

// components returns the parts of the entity as requests name them.
func (e QuotaEntity) components() (all []sarama.QuotaEntityComponent) {
	for _, t := range QuotaEntityTypes() {
		switch name := *e.Part(t); name {
		case "":
		case QuotaDefault:
			all = append(all, sarama.QuotaEntityComponent{EntityType: sarama.QuotaEntityType(t), MatchType: sarama.QuotaMatchDefault})
		default:
			all = append(all, sarama.QuotaEntityComponent{EntityType: sarama.QuotaEntityType(t), MatchType: sarama.QuotaMatchExact, Name: name})
		}
	}
	return all
}

// add sets a part of the entity from a response. It returns false for a part that QuotaEntity cannot
// express: a type of a newer Kafka, a name that looks like the default, or an empty name. Old migrations
// from ZooKeeper stored a default under an empty name (KAFKA-16411).
func (e *QuotaEntity) add(part sarama.QuotaEntityComponent) bool {
	entityType := string(part.EntityType)
	hasEmptyName := part.Name == "" && part.MatchType != sarama.QuotaMatchDefault
	if !slices.Contains(QuotaEntityTypes(), entityType) || part.Name == QuotaDefault || hasEmptyName {
		return false
	}
	*e.Part(entityType) = QuotaDefault
	if part.MatchType != sarama.QuotaMatchDefault {
		*e.Part(entityType) = part.Name
	}
	return true
}

// Quotas returns the quotas that are set on an entity, none if there are none. All callers of a
// refresh share one DescribeClientQuotas.
func (c *Client) Quotas(ctx context.Context, e QuotaEntity) (Quotas, error) {
	quotas, _, err := c.quotas.get(ctx, e)
	return quotas, err
}

// AllQuotas returns the quotas of all entities that one broker lists.
func (c *Client) AllQuotas(ctx context.Context) (map[QuotaEntity]Quotas, error) {
	return c.quotas.one.Get(ctx, listingMaxAge)
}

// AlterQuotas changes quotas and returns when all live brokers show the change, or checks with
// validateOnly whether the brokers would accept it. An entity gets all its changes or none.
func (c *Client) AlterQuotas(ctx context.Context, q QuotaChange, validateOnly bool) error {
	if q.IsEmpty() {
		return nil
	}
	if validateOnly {
		if err := c.checkValidates(ctx, opAlterQuotas); err != nil {
			return err
		}
	}
	return cmp.Or(c.quotaChanges.Do(ctx, quotaChange{q, validateOnly}))
}

// quotaChange is a QuotaChange in a batch.
type quotaChange struct {
	QuotaChange
	validateOnly bool
}

// alterQuotas sends a batch. A repeated change has no effect, so one whose response was lost is sent
// again.
func (c *Client) alterQuotas(ctx context.Context, changes []quotaChange) []error {
	w := writer[quotaChange, *sarama.AlterClientQuotasResponse]{client: c, request: c.quotasRequest, errorOf: quotaError}
	if changes[0].validateOnly {
		return w.run(ctx, changes)
	}

	unlock := c.lockUsers()
	errs := w.run(ctx, changes)
	unlock()

	repeats := func(change quotaChange) bool { return change.Repeats }
	(&confirmation[quotaChange]{client: c, read: c.readChangedQuotas, repeats: repeats}).run(ctx, changes, errs)
	c.quotas.forget()
	return errs
}

func (c *Client) readChangedQuotas(ctx context.Context, broker transport.Target, changes []quotaChange) (func(quotaChange) bool, error) {
	listed, err := c.describeQuotas(ctx, broker, common(changes, func(q quotaChange) QuotaEntity { return q.Entity }))
	return func(q quotaChange) bool { return q.isShownBy(listed) }, err
}

func (c *Client) quotasRequest(todo []quotaChange) transport.Request[*sarama.AlterClientQuotasResponse] {
	r := &sarama.AlterClientQuotasRequest{ValidateOnly: todo[0].validateOnly}
	for _, change := range todo {
		entry := sarama.AlterClientQuotasEntry{Entity: change.Entity.components()}
		for key, value := range change.Set {
			entry.Ops = append(entry.Ops, sarama.ClientQuotasOp{Key: key, Value: value})
		}
		for _, key := range change.Remove {
			entry.Ops = append(entry.Ops, sarama.ClientQuotasOp{Key: key, Remove: true})
		}
		r.Entries = append(r.Entries, entry)
	}
	return transport.Request[*sarama.AlterClientQuotasResponse]{
		Message: alterQuotasMessage(r), Entities: len(todo), Write: !r.ValidateOnly, Spread: !r.ValidateOnly && c.spreadsWrites(),
	}
}

// quotaError finds the entity in the response, because brokers return them in any order.
func quotaError(change quotaChange, _ int, response *sarama.AlterClientQuotasResponse) error {
	r, ok := find(response.Entries, func(entry sarama.AlterClientQuotasEntryResponse) bool {
		var e QuotaEntity
		for _, part := range entry.Entity {
			e.add(part)
		}
		return e == change.Entity
	})
	return outcome(opAlterQuotas, change.Entity, ok, r.ErrorCode, r.ErrorMsg, change.keys()...)
}

// describeQuotas returns the quotas of one entity, or of all entities if of is nil. Brokers search all quotas
// for each request, so one request for all entities is faster than one for each.
func (c *Client) describeQuotas(ctx context.Context, to transport.Target, of *QuotaEntity) (map[QuotaEntity]Quotas, error) {
	r := &sarama.DescribeClientQuotasRequest{}
	if of != nil {
		r.Strict = true
		for _, part := range of.components() {
			r.Components = append(r.Components, sarama.QuotaFilterComponent{EntityType: part.EntityType, MatchType: part.MatchType, Match: part.Name})
		}
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeClientQuotasResponse]{
		Message: describeQuotasMessage(r), To: to,
	})
	if err == nil {
		err = outcome(opDescribeQuotas, Entity{}, true, response.ErrorCode, response.ErrorMsg)
	}
	if err != nil {
		return nil, err
	}
	all := make(map[QuotaEntity]Quotas, len(response.Entries))
	for _, entry := range response.Entries {
		var e QuotaEntity
		if slices.ContainsFunc(entry.Entity, func(part sarama.QuotaEntityComponent) bool { return !e.add(part) }) {
			continue
		}
		all[e] = entry.Values
	}
	return all, nil
}

func describeQuotasMessage(r *sarama.DescribeClientQuotasRequest) transport.Message[*sarama.DescribeClientQuotasResponse] {
	send := func(call transport.Call) (*sarama.DescribeClientQuotasResponse, error) {
		r.Version = call.Version
		return call.Broker.DescribeClientQuotas(r)
	}
	throttle := func(r *sarama.DescribeClientQuotasResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDescribeQuotas, send, throttle)
}

func alterQuotasMessage(r *sarama.AlterClientQuotasRequest) transport.Message[*sarama.AlterClientQuotasResponse] {
	send := func(call transport.Call) (*sarama.AlterClientQuotasResponse, error) {
		r.Version = call.Version
		return call.Broker.AlterClientQuotas(r)
	}
	throttle := func(r *sarama.AlterClientQuotasResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opAlterQuotas, send, throttle)
}

func (c *Client) newQuotaListing() *listing[QuotaEntity, Quotas] {
	list := func(ctx context.Context, to transport.Target) (map[QuotaEntity]Quotas, error) {
		return c.describeQuotas(ctx, to, nil)
	}
	return c.newListing("listing the client quotas of the Kafka cluster", list)
}

func (c *Client) newQuotaBatcher() *batching.Batcher[quotaChange, error] {
	b := c.newBatcher(opAlterQuotas, c.alterQuotas)
	b.Fit = atMost[quotaChange](maxEntities)
	b.Kind = func(q quotaChange) any { return q.validateOnly }
	b.Key = func(q quotaChange) any { return q.Entity }
	return b
}
