// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// declaredTopic is a topic as a configuration declares it.
type declaredTopic struct {
	Name     string
	Replicas assignment.Fields
	Configs  configs.Fields
}

// Request returns the request to manage the configs of the topic.
func (t declaredTopic) Request() configs.Request {
	return configs.Request{Entity: kafkaapi.Topic(t.Name), Config: configs.Values{Fields: t.Configs}}
}

// claimOf is the claim of a topic.
func claimOf(name string) runstate.Key { return runstate.TopicKey(name) }

// compared is a name as Kafka compares it with those of other topics.
func compared(name string) string { return strings.ReplaceAll(name, ".", "_") }

// claim returns an error if another resource of the plan declares the topic, or a new one whose name
// collides.
func (r *Resource) claim(name string, owner runstate.Owner) diag.Diagnostics {
	diags := r.run.Claim(claimOf(name), owner)
	first := r.run.Plan().Topics.Create(name, compared(name))
	if first != name {
		diags.AddAttributeError(path.Root("name"), fmt.Sprintf("Name %q collides with another new topic", name),
			fmt.Sprintf(`This plan also creates the topic %q. Kafka does not allow names that differ only in "." and "_". `+
				"Choose another name for one of the topics.", first))
	}
	return diags
}

// checkState returns an error if another resource has the topic in state, and a warning if the topic was
// re-created. was is the id in state, is the present one.
func (r *Resource) checkState(f former, was, is string) diag.Diagnostics {
	name := f.Name
	r.run.Plan().Topics.MarkRefreshed(name, f.Protected) // see tainted

	diags := r.run.CheckRefreshed(claimOf(name), "kafka_topic")
	if was != "" && was != is && !diags.HasError() {
		diags.AddWarning(fmt.Sprintf("Topic %q was re-created", name),
			fmt.Sprintf("It was deleted and created again outside Terraform, or the provider is connected to another cluster: "+
				"its id was %s and is %s. Terraform manages the new topic from now on. "+
				"To rule out another cluster, set cluster_id in the provider block.", was, is))
	}
	return diags
}

// deleteTopic deletes the topic with this id, not one that was created since under the same name.
func (r *Resource) deleteTopic(ctx context.Context, f former, id string) diag.Diagnostics {
	diags := r.protect(f, path.Empty(), "This apply destroys the resource", keepResource)
	if diags.HasError() {
		return diags
	}

	err := r.run.Connected()
	if err == nil {
		err = r.run.Kafka.DeleteTopic(ctx, f.Name, id)
	}

	var recreated *kafkaapi.RecreatedError
	switch {
	case errors.As(err, &recreated) && recreated.Deleted:
		diags.AddWarning(fmt.Sprintf("Topic %q exists again", f.Name), "It was deleted, and a client has created it again at once. "+
			"Stop the clients that use it, or set auto.create.topics.enable=false on the brokers.")
	case errors.As(err, &recreated):
		diags.Append(wasRecreated(f.Name, recreated.Was, recreated.Is, "Nothing was deleted"))
	case err != nil:
		remedy := ""
		if errors.Is(err, kafkaapi.ErrDeletionDisabled) {
			remedy = "The cluster does not delete topics. Set delete.topic.enable=true on its brokers and controllers and restart them, " +
				"or forget the topic with terraform state rm ADDRESS. For a whole resource block, you can instead use a removed block that has destroy = false."
		}
		diags.AddError(fmt.Sprintf("Cannot delete topic %q", f.Name), diagnostics.Explain(err, remedy))
	}

	if !diags.HasError() {
		r.run.MarkReleased(runstate.ConfigsKey(kafkaapi.Topic(f.Name)))
	}
	return diags
}

// planCreate returns the planned replicas of a new topic. It returns an error if the plan replaces a protected
// topic, if another resource of the plan declares the topic or its configs, or if the brokers would not create
// it.
func (r *Resource) planCreate(
	ctx context.Context, t declaredTopic, replicas assignment.Change, private shared.PrivateReader, remember shared.PrivateWriter,
) (assignment.Fields, diag.Diagnostics) {
	replaced, diags := shared.ReadPrivate[former](ctx, private, formerKey)
	diags.Append(r.protect(replaced, path.Empty(), "This plan replaces the resource", keepResource)...)
	if replaced.Name != "" {
		// With -replace, only this call shows the replacement. Terraform drops its warnings unless it has an error.
		diags.Append(r.reportDeletion(ctx, replaced, "This plan replaces the resource.")...)
	}
	if !r.mayDelete(replaced) {
		diags.Append(r.risksOfSuccessor(ctx, t, diags)...)
	}
	if replaced.Name != "" && replaced.Name == t.Name {
		diags.Append(postpone(ctx, remember, r.reportReplacement(ctx, t.Name))...)
	}
	diags.Append(shared.WritePrivate(ctx, remember, needsNameKey, mayNeedName(replaced.Name, t.Name))...)

	replicas.Creates = true
	planned, more := r.replicas.Plan(ctx, replicas)
	diags.Append(more...)
	if replicas.Topic == "" {
		unnamed := t.Request().Config.NewTopic(riskcheck.UnknownName)
		unnamed.Replicas = int(t.Replicas.ReplicationFactor.ValueInt32())
		diags.Append(r.run.CheckRisks(ctx, unnamed)...)
	}
	if replicas.Topic == "" || runstate.IsInvalid(diags) {
		return planned, diags
	}

	diags.Append(r.claim(t.Name, replicas.Owner)...)
	request := t.Request()
	request.Owner = replicas.Owner
	diags.Append(r.configs.Claim(ctx, request)...)

	if replaced.Name == "" && !runstate.IsInvalid(diags) {
		if tainted, ok := r.tainted(t.Name); ok {
			replaced = tainted
			diags.Append(r.reportDeletion(ctx, tainted, twiceOrTainted)...)
			diags.Append(r.reportReplacement(ctx, t.Name)...)
			diags.Append(r.warnOfLateDeletion(ctx, t.Name)...)
			diags.Append(shared.WritePrivate(ctx, remember, needsNameKey, true)...)
		}
	}

	if r.run.Kafka != nil && !r.run.Command.IsApplying() && !runstate.IsInvalid(diags) {
		diags.Append(r.validate(ctx, t, replaced)...)
		if replaced.Name == "" && diags.HasError() && r.mayBeTaintedAndProtected(t.Name) {
			diags.Append(r.reportDeletion(ctx, former{Name: t.Name, Protected: true}, twiceOrTainted)...)
			diags.Append(r.risksOfSuccessor(ctx, t, diags)...)
		}
	}
	return planned, diags
}

// risksOfSuccessor returns the errors about the configs of a topic that replaces another one. Terraform does not plan
// it after an error about the deletion, so its risks would show only after that one is accepted.
func (r *Resource) risksOfSuccessor(ctx context.Context, t declaredTopic, deletion diag.Diagnostics) diag.Diagnostics {
	if !deletion.HasError() {
		return nil
	}

	change := t.Request().Config.NewTopic(cmp.Or(t.Name, riskcheck.UnknownName))
	change.Replicas = int(t.Replicas.ReplicationFactor.ValueInt32())
	return r.run.CheckRisks(ctx, change).Errors()
}

// createTopic creates the topic with its partitions, replicas and configs in one request, and returns them as the
// brokers describe them. Once the topic exists, there are only warnings: an error would taint the resource.
func (r *Resource) createTopic(
	ctx context.Context, t declaredTopic, planned assignment.Fields, request configs.Request,
) (assignment.Result, configs.Fields, diag.Diagnostics) {
	// A kafka_cluster_balance must not move the new topic before its replicas are read.
	end, err := r.run.Begin(ctx, runstate.AssignmentKey(t.Name))
	if err == nil {
		defer end()
		request.Inherited, err = r.create(ctx, t)
	}
	if err != nil {
		problem := r.rejection(ctx, t, former{}, fmt.Sprintf("Cannot create topic %q", t.Name), err, false)
		return assignment.Result{}, t.Configs, diag.Diagnostics{problem}
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute) // an interrupt must not lose the topic
	defer cancel()
	var result assignment.Result
	var exists bool
	var values configs.Values
	var diags, problems, more diag.Diagnostics

	var reading sync.WaitGroup
	reading.Go(func() {
		readAgain(ctx, func() bool {
			result, exists, problems = r.replicas.Refresh(ctx, t.Name, planned, assignment.Private{})
			return exists && !problems.HasError()
		})
	})
	request.NewTopic = true
	readAgain(ctx, func() bool {
		values, more = r.configs.Apply(ctx, request)
		return !values.Config.IsUnknown() && !more.HasError()
	})
	reading.Wait()

	if !exists {
		problems.AddWarning(fmt.Sprintf("Cannot read the replicas of topic %q", t.Name), "The brokers do not describe it yet.")
	}
	problems.Append(t.checkCounts(result.Fields.Partitions.ValueInt32(), result.Fields.ReplicationFactor.ValueInt32())...)
	for _, d := range append(problems, more...) {
		diags.AddWarning(d.Summary(), d.Detail()+" The topic was created.")
	}

	if values.Config.IsUnknown() {
		values.Config = types.MapNull(types.StringType) // the next refresh reads them
	}
	result.Fields = result.Fields.AsPlanned(planned)
	return result, values.Fields, diags
}

// readAgain calls read until it succeeds, at most three times. A broker that does not know the new topic yet
// would otherwise leave the state incomplete.
func readAgain(ctx context.Context, read func() bool) {
	tries := 0
	_ = poll.Until(ctx, 250*time.Millisecond, time.Second, func() (bool, error) {
		tries++
		return read() || tries == 3, nil
	})
}

func (r *Resource) create(ctx context.Context, t declaredTopic) (inherited []string, _ error) {
	end, err := r.run.Begin(ctx, claimOf(t.Name)) // see Run.HasCreated
	if err != nil {
		return nil, err
	}
	defer end()

	// Each try chooses the replicas again, because a broker may have stopped meanwhile.
	err = r.run.Kafka.AwaitBrokers(ctx, func() error {
		planned, err := r.replicas.NewTopic(ctx, t.Name, t.Replicas)
		if err != nil {
			return err
		}
		planned.Configs, _ = t.Configs.Declared()
		inherited, err = r.run.Kafka.CreateTopic(ctx, planned)
		return err
	})
	if err == nil {
		r.run.MarkWritten(claimOf(t.Name))
	}
	return inherited, err
}

// planUpdate returns the planned replicas and configs of a topic that is in state.
func (r *Resource) planUpdate(
	ctx context.Context, replicas assignment.Change, request configs.Request,
) (assignment.Fields, configs.Fields, diag.Diagnostics) {
	diags := r.run.Claim(claimOf(replicas.Topic), replicas.Owner)
	if diags.HasError() {
		return replicas.Planned, request.Plan.Fields, diags
	}

	planned, moves, more := r.replicas.PlanBeforeConfigs(ctx, replicas)
	diags.Append(more...)
	if !diags.HasError() {
		diags.Append(r.validateNewFactor(ctx, replicas)...)
	}

	request.Owner = replicas.Owner
	if planned.WaitForCompletion.ValueBool() {
		request.Replicas = int(planned.ReplicationFactor.ValueInt32())
	}
	values, more := r.configs.PlanUpdate(ctx, request)
	diags.Append(more...)
	if !runstate.IsInvalid(more) {
		diags.Append(r.replicas.CheckMoves(ctx, moves)...)
	}
	return planned, values.Fields, diags
}

// updateTopic changes the replicas and the configs of the topic with this id. After an error, it returns the
// replicas and configs that the topic has so far.
//
// Configs are written first: a longer retention must not wait for copies that take hours. Only a higher
// min.insync.replicas waits, because Kafka would reject producers until the new replicas are there. Removing
// min.insync.replicas = 1 waits as well, because the inherited value may be higher.
func (r *Resource) updateTopic(
	ctx context.Context, id string, replicas assignment.Change, request configs.Request,
) (assignment.Result, configs.Fields, diag.Diagnostics) {
	result, last := assignment.Result{Fields: *replicas.State, Private: replicas.Private}, request
	was, next := request.State.MinInSync(), request.Plan.MinInSync()
	waits := (next > max(was, 1) || next == 0 && was == 1) && replicas.ChangesReplicas()
	if waits {
		request.Plan.Fields = request.Plan.WithMinInSyncOf(request.State.Fields)
	}

	fields, diags := r.changeConfigs(ctx, id, request)
	if diags.HasError() {
		return result, fields, diags
	}

	replicas.ConfigsWritten = !request.Plan.Config.Equal(request.State.Config)
	result, more := r.replicas.Apply(ctx, replicas)
	diags.Append(more...)

	if waits && !diags.HasError() {
		last.State.Fields, last.Written = fields, "All other changes of the topic were applied."
		fields, more = r.changeConfigs(ctx, id, last)
		diags.Append(more...)
	}
	return result, fields, diags
}

// changeConfigs changes the configs of the topic with this id, and returns those that it has then.
func (r *Resource) changeConfigs(
	ctx context.Context, id string, request configs.Request,
) (configs.Fields, diag.Diagnostics) {
	request.Precondition = func() diag.Diagnostics { return r.checkID(ctx, id, request) }
	values, diags := r.configs.Apply(ctx, request)
	return values.Fields, diags
}

// checkID returns an error if configs would be written to a topic that was created since the plan under the
// same name.
func (r *Resource) checkID(ctx context.Context, id string, request configs.Request) diag.Diagnostics {
	if id == "" {
		return nil
	}
	if now := r.run.Kafka.DescribeTopics(ctx, []string{request.Entity.Name})[0]; now.ID != "" && now.ID != id {
		return diag.Diagnostics{wasRecreated(request.Entity.Name, id, now.ID, "No config was written")}
	}
	return nil
}

func wasRecreated(name, was, is, effect string) diag.Diagnostic {
	return diag.NewErrorDiagnostic(fmt.Sprintf("Topic %q was re-created", name),
		fmt.Sprintf("It was deleted and created again since the plan, or the provider is connected to another cluster: "+
			"its id was %s and is %s. %s. Plan again.", was, is, effect))
}
