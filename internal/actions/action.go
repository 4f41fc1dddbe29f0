// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// base has the common parts of all actions. An action embeds it and adds the schema.
type base[Config any] struct {
	typeName string
	// failure is the summary of errors, such as "Cannot elect leaders".
	failure string
	// do runs the action. An interrupt ends its context.
	do func(ctx context.Context, run *runstate.Run, config Config, p *progress) diag.Diagnostics
	// lacks reports whether the cluster lacks the request of the action, and may be nil. unsupported is the error then.
	lacks       func(ctx context.Context, kafka *kafkaapi.Client) bool
	unsupported string
	run         *runstate.Run
}

// Metadata returns the type name.
func (b *base[Config]) Metadata(_ context.Context, _ action.MetadataRequest, resp *action.MetadataResponse) {
	resp.TypeName = b.typeName
}

// Configure takes the provider's client.
func (b *base[Config]) Configure(_ context.Context, req action.ConfigureRequest, _ *action.ConfigureResponse) {
	b.run, _ = req.ProviderData.(*runstate.Run)
}

// Invoke runs the action.
func (b *base[Config]) Invoke(ctx context.Context, req action.InvokeRequest, resp *action.InvokeResponse) {
	var config Config
	switch {
	case b.run.Kafka == nil:
		resp.Diagnostics.AddError(b.failure, b.run.Offline)
	case req.Config.Raw.IsNull(): // without a config block, the plan has checked nothing
		resp.Diagnostics.Append(b.checkCluster(ctx)...)
	default:
		resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	}
	if resp.Diagnostics.HasError() {
		return
	}
	p := startProgress(resp.SendProgress)
	defer p.stop()
	resp.Diagnostics.Append(b.do(ctx, b.run, config, p)...)
}

// progressInterval is how often the last message is repeated. Terraform prints nothing else while it
// waits for an action.
const progressInterval = 10 * time.Second

// progress sends messages to Terraform.
type progress struct {
	mu      sync.Mutex
	send    func(action.InvokeProgressEvent)
	last    string
	started time.Time
	// stop ends the repetition. No message may be sent after the end of the action.
	stop func()
}

func startProgress(send func(action.InvokeProgressEvent)) *progress {
	ended := make(chan struct{})
	var repeating sync.WaitGroup
	p := &progress{send: send, started: time.Now(), stop: func() {
		close(ended)
		repeating.Wait()
	}}
	repeating.Go(func() {
		ticker := time.NewTicker(progressInterval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				p.repeat()
			case <-ended:
				return
			}
		}
	})
	return p
}

// report sends a message.
func (p *progress) report(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = fmt.Sprintf(format, args...)
	p.send(action.InvokeProgressEvent{Message: p.last})
}

func (p *progress) repeat() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.send(action.InvokeProgressEvent{Message: fmt.Sprintf("%s [%s elapsed]", p.last, time.Since(p.started).Round(time.Second))})
}

const attrTopics = "topics"

func topicsAttribute(description string) schema.Attribute {
	return schema.SetAttribute{
		ElementType: types.StringType, Optional: true, MarkdownDescription: description,
		Validators: []validator.Set{setvalidator.NoNullValues(), setvalidator.ValueStringsAre(shared.TopicName)},
	}
}

// describeTopics describes the topics of an action, all topics if names is nil. A missing topic is an
// error only if it is named. failure is the summary of errors.
func describeTopics(ctx context.Context, kafka *kafkaapi.Client, names []string, failure string) ([]kafkaapi.TopicDescription, diag.Diagnostics) {
	var diags diag.Diagnostics
	named := names != nil
	if !named {
		var err error
		if names, err = kafka.TopicNames(ctx); err != nil {
			diags.AddError(failure, diagnostics.Explain(err, ""))
			return nil, diags
		}
	}
	topics := slices.DeleteFunc(kafka.DescribeTopics(ctx, names), func(d kafkaapi.TopicDescription) bool {
		switch {
		case errors.Is(d.Err, kafkaapi.ErrUnknownTopic) && named:
			diags.AddAttributeError(path.Root(attrTopics).AtSetValue(types.StringValue(d.Name)), failure, diagnostics.TopicMissing(d.Name))
		case errors.Is(d.Err, kafkaapi.ErrUnknownTopic): // deleted since its name was read
		case d.Err != nil: // AddError drops repeated errors, such as a failed connection
			diags.AddError(failure, diagnostics.Explain(d.Err, ""))
		}
		return d.Err != nil
	})
	return topics, diags
}
