// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// NewServer returns the provider as a server for protocol 6: the server of
// terraform-plugin-framework, with additions. It reports a failed connection once (see
// reportOnce), explains errors about integers and empty import ids, reads listed objects together
// (ListResource), generates configurations that keep the secrets of brokers (GenerateResourceConfig), waits for
// interrupted actions (StopProvider), and releases the context of a request after the response.
//
// The framework (1.19) keeps the context of each request, with its loggers, until Terraform stops
// the provider. Its memory would therefore grow with each resource of a plan. Only requests
// that Terraform sends for each resource get a context that can be released.
func NewServer(version string) func() tfprotov6.ProviderServer {
	return newServer(newProvider(version))
}

// NewCommandServer is [NewServer] for a command, which has no provider block. Errors about the connection name
// environment variables.
func NewCommandServer(version string) tfprotov6.ProviderServer {
	kafka := newProvider(version)
	kafka.isCommand = true
	return newServer(kafka)()
}

func newServer(kafka *kafkaProvider) func() tfprotov6.ProviderServer {
	framework := providerserver.NewProtocol6(kafka)
	return func() tfprotov6.ProviderServer {
		all := framework().(frameworkServer) //nolint:forcetypeassert // every test would fail
		return &server{frameworkServer: all, provider: kafka}
	}
}

// frameworkServer has all methods of the framework's server. Terraform could not use a method that
// is missing here.
type frameworkServer interface {
	tfprotov6.ProviderServer
	tfprotov6.ListResourceServer
	tfprotov6.ActionServer
	tfprotov6.StateStoreServer
}

type server struct {
	frameworkServer
	provider *kafkaProvider
	contexts releasableContexts
	schemas  lazy.Cell[*tfprotov6.GetProviderSchemaResponse]
	// connectErrorReported is set after the first error about a failed connection.
	connectErrorReported atomic.Bool
	// runningActions is the number of actions that have not sent their last event.
	runningActions atomic.Int32
}

func (s *server) command() *runstate.Command { return &s.provider.run.Command }

// CloseIdle closes the idle connections, for a process that outlives the server. The garbage collector does
// not close them, because sarama has a goroutine for each.
func (s *server) CloseIdle() { s.provider.closeIdle() }

// ConfigureProvider keeps its context. Work that outlives the request that started it, such as a
// shared read, logs with it.
func (s *server) ConfigureProvider(ctx context.Context, req *tfprotov6.ConfigureProviderRequest) (*tfprotov6.ConfigureProviderResponse, error) {
	s.contexts.setReleased(ctx)
	s.connectErrorReported.Store(false)

	former := s.command()
	resp, err := s.frameworkServer.ConfigureProvider(ctx, req)
	if err != nil {
		return nil, err
	}

	s.command().SawConfigure(ctx, former, req)
	if s.command().ExpectsPlan() {
		resp.Diagnostics = append(resp.Diagnostics, s.provider.checkSettings(ctx)...)
	}
	return resp, nil
}

func (s *server) ValidateResourceConfig(ctx context.Context, req *tfprotov6.ValidateResourceConfigRequest) (*tfprotov6.ValidateResourceConfigResponse, error) {
	s.command().SawConfig(req.TypeName, req.Config, func() bool { return s.isKnown(ctx, req.TypeName, req.Config) })

	resp, err := s.serve(ctx, req, s.frameworkServer.ValidateResourceConfig)
	if err == nil {
		resp.Diagnostics = escaped(explainIntegers(resp.Diagnostics))
	}
	return resp, err
}

// isKnown reports whether the configuration of a resource can be decoded and has no unknown value.
func (s *server) isKnown(ctx context.Context, typeName string, config *tfprotov6.DynamicValue) bool {
	schemas, err := s.schemas.Get(func() (*tfprotov6.GetProviderSchemaResponse, error) {
		return s.GetProviderSchema(ctx, &tfprotov6.GetProviderSchemaRequest{})
	})
	if err != nil {
		return false
	}

	value, err := config.Unmarshal(schemas.ResourceSchemas[typeName].ValueType())
	return err == nil && value.IsFullyKnown()
}

func (s *server) ValidateDataResourceConfig(ctx context.Context, req *tfprotov6.ValidateDataResourceConfigRequest) (*tfprotov6.ValidateDataResourceConfigResponse, error) {
	resp, err := s.frameworkServer.ValidateDataResourceConfig(ctx, req)
	if err == nil {
		resp.Diagnostics = escaped(explainIntegers(resp.Diagnostics))
	}
	return resp, err
}

func (s *server) ValidateProviderConfig(ctx context.Context, req *tfprotov6.ValidateProviderConfigRequest) (*tfprotov6.ValidateProviderConfigResponse, error) {
	s.command().SawValidation()
	resp, err := s.frameworkServer.ValidateProviderConfig(ctx, req)
	if err == nil {
		resp.Diagnostics = escaped(explainIntegers(resp.Diagnostics))
	}
	return resp, err
}

func (s *server) UpgradeResourceState(ctx context.Context, req *tfprotov6.UpgradeResourceStateRequest) (*tfprotov6.UpgradeResourceStateResponse, error) {
	s.command().SawState(req.TypeName, req.RawState)
	return s.serve(ctx, req, s.frameworkServer.UpgradeResourceState)
}

func (s *server) UpgradeResourceIdentity(ctx context.Context, req *tfprotov6.UpgradeResourceIdentityRequest) (*tfprotov6.UpgradeResourceIdentityResponse, error) {
	return s.serve(ctx, req, s.frameworkServer.UpgradeResourceIdentity)
}

func (s *server) ImportResourceState(ctx context.Context, req *tfprotov6.ImportResourceStateRequest) (*tfprotov6.ImportResourceStateResponse, error) {
	s.command().SawImport()
	if req.ID == "" && req.Identity == nil {
		return &tfprotov6.ImportResourceStateResponse{Diagnostics: []*tfprotov6.Diagnostic{{
			Severity: tfprotov6.DiagnosticSeverityError, Summary: "Empty import id",
			Detail: "The documentation of " + req.TypeName + " describes its import id. If the id comes from a shell variable, check that the variable is set.",
		}}}, nil
	}
	return s.serve(ctx, req, s.frameworkServer.ImportResourceState)
}

func (s *server) MoveResourceState(ctx context.Context, req *tfprotov6.MoveResourceStateRequest) (*tfprotov6.MoveResourceStateResponse, error) {
	return s.serve(ctx, req, s.frameworkServer.MoveResourceState)
}

func (s *server) ReadResource(ctx context.Context, req *tfprotov6.ReadResourceRequest) (*tfprotov6.ReadResourceResponse, error) {
	s.command().SawRefresh(req.TypeName, req.CurrentIdentity)
	resp, err := s.serve(ctx, req, s.frameworkServer.ReadResource)
	if err == nil {
		var dropped bool
		if resp.Diagnostics, dropped = s.reportOnce(resp.Diagnostics, false); dropped {
			resp.NewState, resp.Private = req.CurrentState, req.Private
		}
	}
	return resp, err
}

func (s *server) PlanResourceChange(ctx context.Context, req *tfprotov6.PlanResourceChangeRequest) (*tfprotov6.PlanResourceChangeResponse, error) {
	ctx = s.command().SawPlan(ctx, req.TypeName, req.PriorIdentity)
	resp, err := s.serve(ctx, req, s.frameworkServer.PlanResourceChange)
	if err == nil {
		// Resources plan their attributes before they send a request, so the planned state is complete
		// without a connection.
		resp.Diagnostics, _ = s.reportOnce(resp.Diagnostics, false)
	}
	return resp, err
}

func (s *server) ApplyResourceChange(ctx context.Context, req *tfprotov6.ApplyResourceChangeRequest) (*tfprotov6.ApplyResourceChangeResponse, error) {
	s.command().SawApply()
	defer s.command().SawApplyEnd()
	ctx, end := s.command().BeginWrite(ctx)
	defer end()

	resp, err := s.serve(ctx, req, s.frameworkServer.ApplyResourceChange)
	if err == nil {
		resp.Diagnostics, _ = s.reportOnce(resp.Diagnostics, true)
	}
	return resp, err
}

func (s *server) ReadDataSource(ctx context.Context, req *tfprotov6.ReadDataSourceRequest) (*tfprotov6.ReadDataSourceResponse, error) {
	resp, err := s.serve(ctx, req, s.frameworkServer.ReadDataSource)
	if err == nil {
		// In a check block, Terraform turns the error into a warning, so it cannot stand for other errors.
		for _, d := range escaped(resp.Diagnostics) {
			if explained, ok := explainConnectError(d); ok {
				*d = explained
			}
		}
	}
	return resp, err
}

func (s *server) PlanAction(ctx context.Context, req *tfprotov6.PlanActionRequest) (*tfprotov6.PlanActionResponse, error) {
	resp, err := s.frameworkServer.PlanAction(ctx, req)
	if err == nil {
		resp.Diagnostics, _ = s.reportOnce(resp.Diagnostics, false)
	}
	return resp, err
}

// InvokeAction sends the events of an action. The action runs to its end even if Terraform does not
// listen any more, because it may still have to clean up.
func (s *server) InvokeAction(ctx context.Context, req *tfprotov6.InvokeActionRequest) (*tfprotov6.InvokeActionServerStream, error) {
	s.command().SawApply()
	stream, err := s.frameworkServer.InvokeAction(ctx, req)
	if err != nil {
		return nil, err
	}
	return &tfprotov6.InvokeActionServerStream{Events: func(push func(tfprotov6.InvokeActionEvent) bool) {
		s.runningActions.Add(1)
		defer s.runningActions.Add(-1)
		defer s.command().SawApplyEnd()

		listens := true
		for event := range stream.Events {
			if completed, ok := event.Type.(tfprotov6.CompletedInvokeActionEventType); ok {
				completed.Diagnostics, _ = s.reportOnce(completed.Diagnostics, true)
				event.Type = completed
			}
			listens = listens && push(event)
		}
	}}, nil
}

// stopTimeout limits how long StopProvider waits for actions.
const stopTimeout = 30 * time.Second

// StopProvider interrupts all requests and waits for the actions. After it returns,
// terraform-plugin-go (0.31) sends no event, and an interrupted action could not report its result.
func (s *server) StopProvider(ctx context.Context, req *tfprotov6.StopProviderRequest) (*tfprotov6.StopProviderResponse, error) {
	resp, err := s.frameworkServer.StopProvider(ctx, req)
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	_ = poll.Until(ctx, time.Millisecond, 50*time.Millisecond, func() (bool, error) { return s.runningActions.Load() == 0, nil }) // or the time is over
	return resp, err
}

// escaped removes control characters from diagnostics, which repeat names from the configuration and the cluster.
func escaped(all []*tfprotov6.Diagnostic) []*tfprotov6.Diagnostic {
	for _, d := range all {
		d.Summary, d.Detail = display.EscapeControls(d.Summary), display.EscapeControls(d.Detail)
	}
	return all
}

// serve calls a method of the framework's server with a context that it releases afterwards.
func (s *server) serve[Q, A any](ctx context.Context, request Q, method func(context.Context, Q) (A, error)) (A, error) {
	ctx, release := s.contexts.wrap(ctx)
	defer release()
	return method(ctx, request)
}

// releasableContexts creates contexts that release the context they wrap, so that code which retains
// them does not retain the request. The zero value is ready for use.
type releasableContexts struct {
	// released replaces the context of a request after its release.
	released atomic.Pointer[context.Context]
}

// setReleased sets the context whose values a context has after its release.
func (r *releasableContexts) setReleased(ctx context.Context) {
	ended := endedContext(ctx)
	r.released.Store(&ended)
}

// wrap returns a context that behaves like ctx until release is called. Afterwards it has ended.
func (r *releasableContexts) wrap(ctx context.Context) (_ context.Context, release func()) {
	c := &releasableContext{}
	c.current.Store(&ctx)
	return c, func() {
		if released := r.released.Load(); released != nil {
			c.current.Store(released)
			return
		}
		ended := endedContext(context.Background())
		c.current.Store(&ended)
	}
}

// endedContext returns a canceled context with the values of ctx.
func endedContext(ctx context.Context) context.Context {
	ended, cancel := context.WithCancel(context.WithoutCancel(ctx))
	cancel()
	return ended
}

type releasableContext struct {
	current atomic.Pointer[context.Context]
}

func (c *releasableContext) Deadline() (time.Time, bool) { return (*c.current.Load()).Deadline() }
func (c *releasableContext) Done() <-chan struct{}       { return (*c.current.Load()).Done() }
func (c *releasableContext) Err() error                  { return (*c.current.Load()).Err() }
func (c *releasableContext) Value(key any) any           { return (*c.current.Load()).Value(key) }

// QuietSDKLogs turns off the log of terraform-plugin-framework if no log level is set. By default the
// framework writes each step of each call as JSON, which Terraform discards: a plan of 300 topics
// takes 4.0 s with this log and 1.5 s without it.
func QuietSDKLogs() {
	for _, name := range unreadLogs(os.Getenv) {
		_ = os.Setenv(name, "OFF") // if this fails, the log stays on
	}
}

// sdkLogs are the environment variables with the log levels of the framework.
var sdkLogs = []string{"TF_LOG_SDK", "TF_LOG_SDK_FRAMEWORK", "TF_LOG_SDK_PROTO"}

// unreadLogs returns the variables to set to OFF: all, or none if the user has set a log level.
func unreadLogs(getenv func(string) string) []string {
	for _, name := range append([]string{"TF_LOG", "TF_LOG_PROVIDER"}, sdkLogs...) {
		if level := getenv(name); level != "" && !strings.EqualFold(level, "off") {
			return nil
		}
	}
	return sdkLogs
}
