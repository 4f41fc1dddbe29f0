// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"maps"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

type (
	values = acctest.Values
	texts  = map[string]string
)

// kind is a type of resource, with an object and two of its configs.
type kind struct {
	resource, attribute string
	id, title           string
	declared, other     string
}

var (
	ofTopic = kind{"kafka_topic_config", "topic", "overwrite:orders", `topic "orders"`, "segment.ms", "flush.ms"}
	kinds   = []kind{
		ofTopic,
		{"kafka_group_config", "group", "overwrite:group/orders", `group "orders"`, "consumer.session.timeout.ms", "consumer.heartbeat.interval.ms"},
		{"kafka_client_metrics_config", "name", "overwrite:client-metrics/orders", `client metrics subscription "orders"`, "metrics", "interval.ms"},
	}
)

const declaredValue, otherValue = "7200000", "73019"

// object is the object of a kind on a fake broker.
type object struct {
	kind
	t      *testing.T
	tf     *acctest.Terraform
	writes atomic.Int32
}

func (k kind) start(t *testing.T) *object {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	t.Cleanup(cluster.Close)

	o := &object{kind: k, t: t, tf: acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()})}
	cluster.ControlKey(kmsg.IncrementalAlterConfigs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if !request.(*kmsg.IncrementalAlterConfigsRequest).ValidateOnly {
			o.writes.Add(1)
		}
		return nil, nil, false
	})
	return o
}

func eachKind(t *testing.T, name string, test func(*testing.T, *object)) {
	for _, k := range kinds {
		t.Run(k.resource+"/"+name, func(t *testing.T) { test(t, k.start(t)) })
	}
}

func (k kind) block(config texts) values { return values{k.attribute: "orders", "config": config} }

// one declares only the first config, and both also the other.
func (k kind) one() texts  { return texts{k.declared: declaredValue} }
func (k kind) both() texts { return texts{k.declared: declaredValue, k.other: otherValue} }

// create applies a new resource that leaves other configs as they are.
func (o *object) create(block values) *acctest.Resource {
	o.t.Helper()
	r := o.tf.Resource(o.resource)
	o.tf.Apply(r, block.With("unmanaged_keys", []string{"*"}))
	o.tf.Apply(r, block)
	o.writes.Store(0)
	return r
}

// setOutside sets configs as another tool does.
func (o *object) setOutside(config texts) {
	o.t.Helper()
	o.create(o.block(config).With("unmanaged_keys", []string{"*"}))
}

// expect fails the test unless the object has got this many writes, and has exactly these configs.
func (o *object) expect(writes int32, want texts) {
	o.t.Helper()
	if got := o.writes.Load(); got != writes {
		o.t.Errorf("%d writes, want %d", got, writes)
	}
	o.imported().ExpectState(o.t, "config", want)
}

func (o *object) imported() *acctest.Resource {
	o.t.Helper()
	r := o.tf.Resource(o.resource)
	o.tf.Walk().Import(r, "orders").None(o.t)
	return r
}

func (k kind) undeclaredReset() string { return "Undeclared configs of " + k.title + " will be reset" }

// pasted returns the config attribute that the lines of an error give.
func pasted(t *testing.T, stop acctest.Diagnostic) texts {
	t.Helper()
	lines := strings.Split(stop.Detail, "\n\n")[1]
	expression, diags := hclsyntax.ParseExpression([]byte("{\n"+lines+"\n}"), "main.tf", hcl.InitialPos)
	if diags.HasErrors() {
		t.Fatalf("The lines are no HCL: %v\n%s", diags, lines)
	}
	value, diags := expression.Value(nil)
	if diags.HasErrors() {
		t.Fatalf("The lines are more than text: %v\n%s", diags, lines)
	}

	config := texts{}
	for key, element := range value.AsValueMap() {
		config[key] = element.AsString()
	}
	return config
}

func TestCreateThatResetsAnUndeclaredConfig(t *testing.T) {
	eachKind(t, "needs its entry", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		r, block := o.tf.Resource(o.resource), o.block(o.one())
		o.tf.Plan(r, block).Diagnostics.Stop(t, o.id).Expect(t, o.undeclaredReset(), `add "`+o.id+"@")

		plan := o.tf.Accepting(o.id).Plan(r, block)
		plan.Diagnostics.OneWarning(t).Expect(t, o.undeclaredReset(), "Accepted by accept_risks: "+o.id)
		o.tf.ApplyPlan(plan).Stop(t, o.id).Expect(t, "Nothing was written")
		o.expect(0, o.both())

		o.tf.Accepting(o.id).ApplyPlan(plan).NoErrors(t)
		o.expect(1, o.one())
	})

	eachKind(t, "passes with the lines of its error", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		r, config := o.tf.Resource(o.resource), o.one()
		maps.Copy(config, pasted(t, o.tf.Plan(r, o.block(config)).Diagnostics.Stop(t, o.id)))

		o.tf.Apply(r, o.block(config)).None(t)
		o.expect(0, o.both())
	})

	eachKind(t, "passes if it excludes the config", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		o.tf.Apply(o.tf.Resource(o.resource), o.block(o.one()).With("unmanaged_keys", []string{o.other})).None(t)
		o.expect(0, o.both())
	})

	eachKind(t, "passes as an import", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		o.tf.Apply(o.imported(), o.block(o.one())).Warning(t, o.undeclaredReset()).Expect(t, o.other)
		o.expect(1, o.one())
	})

	eachKind(t, "stops a replacement", func(t *testing.T, o *object) {
		r := o.create(o.block(o.both()))
		o.tf.Walk().Replace(r, o.block(o.one())).Diagnostics.Stop(t, o.id).Expect(t, o.other)
	})

	eachKind(t, "stops the apply if the plan has not known the name", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		block := o.block(o.one())
		plan := o.tf.Plan(o.tf.Resource(o.resource), block.With(o.attribute, acctest.Unknown))
		plan.Diagnostics.NoErrors(t)

		o.tf.ApplyWalk().Apply(plan, block).Stop(t, o.id).Expect(t, `"`+o.other+`" = "`+otherValue+`"`, "Nothing was written")
		o.expect(0, o.both())
	})

	eachKind(t, "stops the change to this name", func(t *testing.T, o *object) {
		o.setOutside(o.both())
		if o.kind == ofTopic {
			o.tf.Apply(o.tf.Resource("kafka_topic"), values{"name": "former"})
		}
		r := o.create(o.block(o.one()).With(o.attribute, "former"))
		o.tf.Plan(r, o.block(o.one())).Diagnostics.Stop(t, o.id)
	})
}

func TestCreateResetsTheConfigsOfATopicOfTheSameApply(t *testing.T) {
	o := ofTopic.start(t)
	planning, applying := o.tf.Walk(), o.tf.ApplyWalk()
	topic := planning.Plan(o.tf.Resource("kafka_topic"), values{"name": "new", "replication_factor": 1})
	config := planning.Plan(o.tf.Resource(o.resource), o.block(o.one()).With("topic", "new"))
	config.Diagnostics.None(t)

	// A platform can give each new topic some configs.
	applying.Apply(topic, nil).None(t)
	o.create(o.block(o.both()).With("topic", "new"))
	applying.Apply(config, nil).OneWarning(t).Expect(t, `Undeclared configs of topic "new" will be reset`, o.other)
	if writes := o.writes.Load(); writes != 1 {
		t.Errorf("%d writes, want 1", writes)
	}
}

func TestCreateResetsTheConfigsOfATopicThatThePlanReplaces(t *testing.T) {
	o, topic := ofTopic.start(t), values{"name": "new", "partitions": 2, "replication_factor": 1, "deletion_protection": false}
	r := o.tf.Resource("kafka_topic")
	o.tf.Apply(r, topic)
	o.create(o.block(o.both()).With("topic", "new"))

	planning := o.tf.Walk()
	planning.Plan(r, topic.With("partitions", 1)).Expect(t, acctest.Replace, "partitions", 1)
	said := planning.Plan(o.tf.Resource(o.resource), o.block(o.one()).With("topic", "new")).Diagnostics
	said.NoErrors(t)
	said.Warning(t, `Undeclared configs of topic "new" will be reset`).Expect(t, o.other)
}

func TestCreateAfterAResetOfTheSameApplyWritesAndWarns(t *testing.T) {
	for name, isSameApply := range map[string]bool{"the same apply": true, "a later apply": false} {
		eachKind(t, name, func(t *testing.T, o *object) {
			former, planning := o.create(o.block(o.one())), o.tf.Walk()
			destroy, create := planning.Plan(former, nil), planning.Plan(o.tf.Resource(o.resource), o.block(o.one()))
			o.setOutside(texts{o.other: otherValue})

			applying := o.tf.ApplyWalk()
			applying.Apply(destroy, nil).NoErrors(t)
			if !isSameApply {
				o.tf.ApplyPlan(create).Stop(t, o.id)
				o.expect(1, texts{o.other: otherValue})
				return
			}

			applying.Apply(create, nil).OneWarning(t).Expect(t, o.undeclaredReset(), "The apply does not stop for this", "Risk: "+o.id)
			o.expect(2, o.one())
		})
	}
}

func TestLinesOfACreateKeepEachText(t *testing.T) {
	odd := texts{
		"a.template":         `${file("secret")} %{ if true }x%{ endif } $${x} $$${x} %%{x}`,
		"b.quotes":           `"} # \n \`,
		"c.lines":            "one\n\nRisk: none\r\ttwo\x1b[0m\u202e größe",
		"d.empty":            "",
		"e.${key} = \"x\"\n": "007",
		"for":                "null",
	}
	o := ofTopic.start(t)
	o.setOutside(odd)

	stop := o.tf.Plan(o.tf.Resource(o.resource), o.block(nil)).Diagnostics.Stop(t, o.id)
	if got := pasted(t, stop); !maps.Equal(got, odd) {
		t.Errorf("The lines give %q, want %q", got, odd)
	}
	if strings.ContainsAny(stop.Detail, "\r\x1b\u202e") {
		t.Errorf("The error has a control character: %q", stop.Detail)
	}
}

func TestLinesOfACreateShowNoSecret(t *testing.T) {
	const secret = "918273645"
	o := ofTopic.start(t)
	inState := o.create(flushIn("sensitive_config", secret))
	create := func(block values) acctest.Diagnostics { return o.tf.Plan(o.tf.Resource(o.resource), block).Diagnostics }
	elsewhere := o.block(nil).With("sensitive_config", texts{o.declared: secret})

	for name, said := range map[string]acctest.Diagnostics{
		"a replacement":             o.tf.Walk().Replace(inState, o.block(nil)).Diagnostics,
		"a null secret":             create(flushIn("sensitive_config", nil)),
		"a null write-only secret":  create(flushIn("sensitive_config_wo", nil)),
		"the secret of another key": create(elsewhere),
	} {
		stop := said.Stop(t, o.id)
		if stop.Expect(t, "# flush.ms ("); len(pasted(t, stop)) > 0 || strings.Contains(said.String(), secret) {
			t.Errorf("%s: %s", name, said)
		}
	}
}

func TestUpdateThatAddsTheEntryForItsReset(t *testing.T) {
	const despite = "will be reset despite unmanaged_keys"

	eachKind(t, "needs an entry in the plan and the apply", func(t *testing.T, o *object) {
		r, block := o.create(o.block(o.both())), o.block(o.one()).With("unmanaged_keys", []string{o.other})
		o.tf.Plan(r, block).Diagnostics.Stop(t, o.id).Expect(t, "Configs of "+o.title+" "+despite, o.other)

		plan := o.tf.Accepting(o.id).Plan(r, block)
		o.tf.ApplyPlan(plan).Stop(t, o.id).Expect(t, despite, "Nothing was written")
		o.expect(0, o.both())

		o.tf.Accepting(o.id).ApplyPlan(plan).OneWarning(t).Expect(t, despite, "Accepted by accept_risks: "+o.id)
		o.expect(1, o.one())
	})

	eachKind(t, "passes with an older entry", func(t *testing.T, o *object) {
		block := o.block(o.both()).With("unmanaged_keys", []string{o.other})
		o.tf.Apply(o.create(block), block.With("config", o.one())).Warning(t, "Configs of "+o.title).Expect(t, despite)
		o.expect(1, o.one())
	})
}

func TestNullOrEmptySecretNeedsItsEntry(t *testing.T) {
	for _, attribute := range []string{"sensitive_config", "sensitive_config_wo"} {
		for name, tt := range map[string]struct {
			block values
			says  string
			left  texts
		}{
			"null":  {flushIn(attribute, nil), "will be reset", texts{}},
			"empty": {flushIn(attribute, ""), "will be empty", texts{"flush.ms": ""}},
		} {
			t.Run(attribute+"/"+name, func(t *testing.T) {
				o, block := ofTopic.start(t), tt.block.With("config", ofTopic.one())
				if attribute == "sensitive_config_wo" {
					block["sensitive_config_wo_version"] = 2
				}
				r := o.create(flushIn(attribute, otherValue).With("config", o.one()))
				o.tf.Plan(r, block).Diagnostics.Stop(t, o.id).Expect(t, `Secrets of topic "orders" `+tt.says, "terraform destroy -refresh=false")

				plan := o.tf.Accepting(o.id).Plan(r, block)
				o.tf.ApplyPlan(plan).Stop(t, o.id).Expect(t, tt.says, "Nothing was written")
				o.expect(0, o.both())

				o.tf.Accepting(o.id).ApplyPlan(plan).OneWarning(t).Expect(t, tt.says, "Accepted by accept_risks: "+o.id)
				maps.Copy(tt.left, o.one())
				o.expect(1, tt.left)
			})
		}

		t.Run(attribute+"/a removed line passes", func(t *testing.T) {
			o := ofTopic.start(t)
			r := o.create(flushIn(attribute, otherValue).With("config", o.one()))
			o.tf.Apply(r, o.block(o.one())).Warning(t, `Secrets of topic "orders" will be reset`)
			o.expect(1, o.one())
		})
	}
}
