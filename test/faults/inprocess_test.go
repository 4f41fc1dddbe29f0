// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// parallelism is the number of resources that Terraform handles at a time.
const parallelism = 10

// inProcess is Terraform with several resources, without the CLI.
type inProcess struct {
	t  testing.TB
	h  *acctest.Harness
	mu sync.Mutex
	// state has the resources by address, needs the address that each depends on.
	state map[string]*acctest.Resource
	needs map[string]string
	// pending is set if a warning of the last apply has announced work for the next one.
	pending bool
	// warnings are those of the applies so far.
	warnings acctest.Diagnostics
	// platform is imitated in the applies with faults, unless it is nil.
	platform testbed.Platform
}

func newInProcess(t testing.TB, h *acctest.Harness) *inProcess {
	return &inProcess{t: t, h: h, state: map[string]*acctest.Resource{}, needs: map[string]string{}}
}

// step is the planned change of one resource.
type step struct {
	address  string
	needs    string // the address that it depends on, or empty
	resource *acctest.Resource
	plan     *acctest.Plan
}

// failures are the errors of a plan or apply by address.
type failures map[string]acctest.Diagnostics

func (f failures) err() error {
	var all []error
	for _, address := range slices.Sorted(maps.Keys(f)) {
		all = append(all, fmt.Errorf("%s: %s", address, f[address]))
	}
	return errors.Join(all...)
}

// plan refreshes and plans all resources. The state does not change.
func (p *inProcess) plan(tf *acctest.Terraform, config []declaration) ([]step, failures) {
	walk, diags := tf.ConfigurePlan()
	if len(diags.Errors()) > 0 {
		return nil, failures{"provider": diags}
	}
	wanted := map[string]declaration{}
	steps := []step{}
	for _, d := range config {
		wanted[d.address], p.needs[d.address] = d, d.needs
		steps = append(steps, step{address: d.address, needs: d.needs})
	}
	for address := range p.state {
		if _, declared := wanted[address]; !declared {
			steps = append(steps, step{address: address, needs: p.needs[address]})
		}
	}
	failed := failures{}
	for _, dependent := range []bool{false, true} {
		each(steps, func(s *step) {
			if (s.needs != "") != dependent {
				return
			}
			s.resource = tf.Resource(typeOf(s.address))
			if former, exists := p.state[s.address]; exists {
				s.resource = former.Copy()
			}
			errs := walk.Refresh(s.resource).Errors()
			if s.resource.Exists() || wanted[s.address].config != nil {
				if len(errs) == 0 {
					s.plan = walk.Plan(s.resource, wanted[s.address].config)
					errs = s.plan.Diagnostics.Errors()
				}
			}
			if len(errs) > 0 {
				p.mu.Lock()
				defer p.mu.Unlock()
				failed[s.address] = errs
			}
		})
	}
	return steps, failed
}

// each calls do for all steps, as many at a time as Terraform.
func each(steps []step, do func(*step)) {
	var all sync.WaitGroup
	free := make(chan struct{}, parallelism)
	for i := range steps {
		free <- struct{}{}
		all.Go(func() {
			defer func() { <-free }()
			do(&steps[i])
		})
	}
	all.Wait()
}

// apply applies a plan. Resources wait for the one that they need, and are destroyed before it. alive
// reports whether the process of Terraform still stores results.
func (p *inProcess) apply(tf *acctest.Terraform, steps []step, alive func() bool) failures {
	walk, diags := tf.Configure()
	if len(diags.Errors()) > 0 {
		return failures{"provider": diags}
	}
	failed := failures{}
	p.mu.Lock()
	p.pending = false
	p.mu.Unlock()
	for _, late := range []bool{false, true} {
		each(steps, func(s *step) {
			destroys := s.plan == nil || s.plan.Action == acctest.Delete
			if ((s.needs != "") != destroys) != late {
				return
			}
			p.mu.Lock()
			blocked := failed[s.needs] != nil && !destroys
			if alive() {
				p.state[s.address] = s.resource.Copy() // the refreshed state
			}
			p.mu.Unlock()
			if s.plan == nil || blocked {
				return
			}
			diags := walk.Apply(s.plan, nil)
			errs := diags.Errors()
			p.mu.Lock()
			defer p.mu.Unlock()
			if len(errs) > 0 {
				failed[s.address] = errs
			}
			if alive() {
				p.state[s.address], p.pending = s.resource, p.pending || announcesWork(diags.String())
				p.warnings = append(p.warnings, diags.Warnings()...)
			}
		})
	}
	if alive() {
		maps.DeleteFunc(p.state, func(_ string, r *acctest.Resource) bool { return !r.Exists() })
	}
	return failed
}

// provider returns a Terraform for a network with faults. Its failures do not count after it was killed.
func (p *inProcess) provider(n *network) (tf *acctest.Terraform, recorder *testbed.Recorder, cancel func()) {
	recorder = testbed.Record(p.t, p.h.Cluster)
	recorder.Imitate(p.platform)
	tf = p.h.Terraform.For(mortal{p.t, &n.dead})
	ctx, stop := context.WithCancel(p.t.Context())
	tf.Context = ctx
	tf.Provider["bootstrap_servers"], tf.Provider["request_timeout"] = recorder.BootstrapServers(), "5s"
	return tf, recorder, func() {
		stop()
		for _, broker := range p.h.Cluster.Brokers() {
			_ = recorder.Refuse(broker.ID) // closes the connections, which end with a real process
		}
	}
}

// importWithFaults removes a resource from the state and imports it by identity. If the provider is
// killed, it imports once more without faults.
func (p *inProcess) importWithFaults(address string, n *network) {
	p.t.Helper()
	tf, recorder, cancel := p.provider(n)
	defer cancel()
	walk := p.h.Walk()
	identity := p.state[address].Identity(walk)
	delete(p.state, address)
	killed, done := tf.Walk(), make(chan struct{})
	recorder.Intercept(n.judge)
	imported := tf.Resource(typeOf(address))
	go func() {
		defer close(done)
		killed.ImportIdentity(imported, identity).NoErrors(mortal{p.t, &n.dead})
	}()
	select {
	case <-done:
	case <-n.killed:
	}
	if n.dead.Load() {
		imported = p.h.Resource(typeOf(address))
		walk.ImportIdentity(imported, identity).NoErrors(p.t)
	}
	p.state[address] = imported
}

// applyWithFaults applies a configuration while the network has faults. Errors are expected.
func (p *inProcess) applyWithFaults(config []declaration, n *network, duringPlan bool) failures {
	tf, recorder, cancel := p.provider(n)
	defer cancel()
	if duringPlan {
		recorder.Intercept(n.judge)
	}
	steps, failed := p.plan(tf, config)
	if len(failed) > 0 {
		return failed
	}
	if n.planned != nil {
		n.planned()
	}
	if !duringPlan {
		recorder.Intercept(n.judge)
	}
	done := make(chan failures, 1)
	go func() {
		defer close(done) // also after a Fatal
		done <- p.apply(tf, steps, func() bool { return !n.dead.Load() })
	}()
	select {
	case failed = <-done:
	case <-n.killed:
	}
	if !n.dead.Load() {
		return failed
	}
	p.mu.Lock()
	p.state = maps.Clone(p.state) // the killed apply keeps the former one
	p.mu.Unlock()
	n.settle(p.t.Context())
	return failures{"provider": {{Summary: "killed"}}}
}

// announcesWork reports whether a warning says that the next apply completes something, such as the removal
// of a throttle.
func announcesWork(text string) bool {
	return strings.Contains(text, "apply tries again")
}

// adopt imports the topics that an apply created without storing them in state. The error of
// the plan has the import block.
func (p *inProcess) adopt(tf *acctest.Terraform, config []declaration, failed failures) (adopted int) {
	for _, d := range config {
		text := failed[d.address].String()
		name, _ := d.config["name"].(string)
		if d.typeName() != "kafka_topic" || !strings.Contains(text, "already exists") || !strings.Contains(text, fmt.Sprintf("id = %q", name)) {
			continue
		}
		r := tf.Resource(d.typeName())
		tf.Walk().Import(r, name).NoErrors(p.t)
		p.state[d.address] = r
		adopted++
	}
	return adopted
}

// converge applies without faults. It returns an error unless the second plan is empty and the refresh
// does not change the state.
func (p *inProcess) converge(config []declaration) (adopted int, err error) {
	tf := p.h.Terraform
	for {
		steps, failed := p.plan(tf, config)
		more := p.adopt(tf, config, failed)
		adopted += more
		if more > 0 || p.forgetDuplicates(config, failed) {
			continue
		}
		if err := failed.err(); err != nil {
			return adopted, fmt.Errorf("the plan after the faults: %w", err)
		}
		failed = p.apply(tf, steps, func() bool { return true })
		// Kafka may finish the create of a killed apply after the plan.
		if more = p.adopt(tf, config, failed); more > 0 {
			adopted += more
			continue
		}
		if err := failed.err(); err != nil {
			return adopted, fmt.Errorf("the apply after the faults: %w", err)
		}
		return adopted, p.expectEmpty(config)
	}
}

func (p *inProcess) expectEmpty(config []declaration) error {
	steps, failed := p.plan(p.h.Terraform, config)
	if err := failed.err(); err != nil {
		return fmt.Errorf("the second plan: %w", err)
	}
	var all []error
	unmanaged, droppedConfig := map[string]bool{}, map[string]bool{}
	for _, d := range config {
		unmanaged[d.address], droppedConfig[d.address] = d.config["config"] == nil, d.droppedConfig
	}
	for _, s := range steps {
		if s.plan == nil {
			all = append(all, fmt.Errorf("%s is in state after its destroy", s.address))
			continue
		}
		// A topic that has dropped its config attribute rightly names the configs that it still has.
		unexpected := slices.ContainsFunc(s.plan.Diagnostics, func(d acctest.Diagnostic) bool {
			return !droppedConfig[s.address] || !strings.HasSuffix(d.Summary, "are no longer declared, and stay in effect")
		})
		if s.plan.Action != acctest.NoOp || unexpected {
			all = append(all, fmt.Errorf("the second plan of %s is not empty, but a %s\nfrom %v\nto   %v\n%s", s.address, s.plan.Action, s.plan.Before, s.plan.After, s.plan.Diagnostics))
			continue
		}
		stored, refreshed := p.state[s.address].State(), s.resource.State()
		if typeOf(s.address) == "kafka_topic" && unmanaged[s.address] {
			delete(stored, "config") // another resource changed it in the same apply
			delete(refreshed, "config")
		}
		if config, isMap := stored["config"].(map[string]any); isMap && typeOf(s.address) == "kafka_topic_config" {
			delete(config, otherKey) // after an import, state has it until the first refresh with unmanaged_keys
		}
		if !reflect.DeepEqual(stored, refreshed) {
			all = append(all, fmt.Errorf("a refresh changes the state of %s\nfrom %v\nto   %v", s.address, stored, refreshed))
		}
	}
	return errors.Join(all...)
}

// mortal is a test whose failures do not count after the provider was killed.
type mortal struct {
	testing.TB
	dead *atomic.Bool
}

func (m mortal) Helper() {
	if !m.dead.Load() {
		m.TB.Helper()
	}
}

func (m mortal) Errorf(format string, args ...any) {
	if !m.dead.Load() {
		m.TB.Errorf(format, args...)
	}
}

func (m mortal) Fatalf(format string, args ...any) {
	if m.dead.Load() {
		runtime.Goexit()
	}
	m.TB.Fatalf(format, args...)
}
