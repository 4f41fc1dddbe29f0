// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// overwrite is the loss of a value that the user has not given up: a create resets a config that it does not declare,
// or a reset or a write over the value from outside Terraform shortens the retention of a replica.
type overwrite struct {
	shortening
	// by has the entities whose resets do that. The risk of one of them is enough.
	by []acctest.Entity
}

// shortening is a limit of one replica that gets lower, whether or not a record is beyond it. A create has none.
type shortening struct {
	limit *config
	partitionID
	broker int32
}

func (o overwrite) String() string {
	if o.limit == nil {
		return fmt.Sprintf("undeclared configs of %s", o.by[0])
	}
	return fmt.Sprintf("lower %s of %s-%d on broker %d after the resets of %s", o.limit, o.topic, o.number, o.broker, o.by)
}

// hasID reports whether an ID is that of the risk overwrite for one of the entities.
func (o overwrite) hasID(id string) bool {
	return slices.ContainsFunc(o.by, func(e acctest.Entity) bool {
		if isTopic(e) {
			return id == "overwrite:"+e.Name
		}
		return id == "overwrite:broker/"+cmp.Or(e.Name, "default")
	})
}

// isNamedBy reports whether the ID of a risk stands for the overwrite. A topic that loses records has only that risk.
func (o overwrite) isNamedBy(id string) bool {
	return o.hasID(id) || o.limit != nil && id == "data_loss:"+o.topic
}

// resets returns the values that a change from some values to others resets.
func resets(from, to values) values {
	reset := maps.Clone(from)
	maps.DeleteFunc(reset, func(c *config, _ string) bool { return to[c] != "" })
	return reset
}

// outside returns the values from outside Terraform that the resource replaces in a change from some configs to others.
func (r *resource) outside(from, to world) values {
	replaced := maps.Clone(from[r.entity])
	maps.DeleteFunc(replaced, func(c *config, present string) bool {
		isWritten := r.to[c] != "" && to[r.entity][c] == r.to[c]
		return !isWritten || r.last(c) != "" && !keepsMore(c, present, r.last(c))
	})
	return replaced
}

// last returns the value that counts as the resource's own: the imported one, or a stored cut that has ended since.
func (r *resource) last(c *config) string {
	imported, stored, present := r.imported[c], r.stored[c], r.from[c]
	wasCut := imported != "" && stored != "" && keepsMore(c, imported, stored)
	if wasCut && (present == "" || keepsMore(c, present, stored)) {
		return stored
	}
	return imported
}

func keepsMore(c *config, value, than string) bool {
	if c == policy {
		return value != than && value != "compact,delete"
	}
	kept := func(limit string) int64 { return values{c: limit, policy: "delete"}.retention(c) }
	return kept(value) > kept(than)
}

// undeclared returns the overwrite of a create that finds configs which it does not declare.
func (r *resource) undeclared(present world) []overwrite {
	if !r.writesConfigs() || !r.isCreate() || len(resets(present[r.entity], r.to)) == 0 {
		return nil
	}
	return []overwrite{{by: []acctest.Entity{r.entity}}}
}

// shortenings returns each limit that a change from one state to another lowers.
func shortenings(from, to state) (found []shortening) {
	for _, t := range to.topics {
		for number, p := range t.partitions {
			id := partitionID{t.name, int32(number)}
			for _, broker := range p.replicas {
				was, will := from.configs.effective(t.name, sourceOf(from, to, id, broker)), to.configs.effective(t.name, broker)
				for _, limit := range []*config{retentionMs, retentionBytes} {
					if broker != downBroker && will.retention(limit) < was.retention(limit) {
						found = append(found, shortening{limit, id, broker})
					}
				}
			}
		}
	}
	return found
}

// overwrites returns the shortenings that would be smaller without the resets of an entity, and without the writes with
// which these resources replace values from outside Terraform there.
func overwrites(from, to state, writers ...*resource) (found []overwrite) {
	givenUp := func(e acctest.Entity) values {
		all := values{}
		maps.Copy(all, resets(from.configs[e], to.configs[e]))
		for _, res := range writers {
			if res.entity == e {
				maps.Copy(all, res.outside(from.configs, to.configs))
			}
		}
		return all
	}

	for _, s := range shortenings(from, to) {
		kept := func(w world) int64 { return w.effective(s.topic, s.broker).retention(s.limit) }

		by := slices.DeleteFunc([]acctest.Entity{acctest.Topic(s.topic), acctest.Broker(int(s.broker)), acctest.ClusterDefault},
			func(e acctest.Entity) bool {
				without := max(kept(to.configs.with(e, givenUp(e))), kept(to.configs.with(e, resets(from.configs[e], to.configs[e]))))
				return without <= kept(to.configs)
			})
		if len(by) > 0 {
			found = append(found, overwrite{s, by})
		}
	}
	return found
}
