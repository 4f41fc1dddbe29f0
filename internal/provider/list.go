// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/brokerconfig"
)

// listChunk is how many listed objects are read at the same time. The client sends their requests
// together.
const listChunk = 500

// ListResource lists the objects of a type for terraform query. List resources only find the objects. With
// include_resource, each is imported by its identity and read, so that the listed resource is the same as
// after an import.
func (s *server) ListResource(ctx context.Context, req *tfprotov6.ListResourceRequest) (*tfprotov6.ListResourceServerStream, error) {
	found, err := s.findObjects(ctx, req)
	if err != nil {
		return nil, err
	}
	limit := len(found)
	if req.Limit > 0 {
		limit = int(min(req.Limit, int64(limit)))
	}
	if !req.IncludeResource || !isComplete(found) {
		return &tfprotov6.ListResourceServerStream{Results: slices.Values(found[:limit])}, nil
	}
	return &tfprotov6.ListResourceServerStream{Results: func(push func(tfprotov6.ListResourceResult) bool) {
		var unreadable []tfprotov6.ListResourceResult
		rest, left := found, limit
		for len(rest) > 0 && left > 0 {
			chunk := rest[:min(listChunk, left, len(rest))]
			rest = rest[len(chunk):]
			read, failed := s.readObjects(ctx, req, chunk)
			unreadable = append(unreadable, failed...)

			for _, result := range read {
				// Terraform may stop at a result without an identity, so the warnings go with the next object.
				result.Diagnostics, unreadable = append(result.Diagnostics, leftOut(unreadable)...), nil
				if !push(result) {
					return
				}
				left--
			}
		}

		switch {
		case len(unreadable) == 0:
		case left == limit: // If no object can be read, the list fails.
			push(unreadable[0])
		default:
			push(tfprotov6.ListResourceResult{Diagnostics: leftOut(unreadable)})
		}
	}}, nil
}

// CheckListsAllTopics returns an error unless the principal may describe every topic. Lists lack the other
// topics. The provider must be connected.
func (s *server) CheckListsAllTopics(ctx context.Context) error {
	if err := s.provider.run.Kafka.CheckDescribesAllTopics(ctx, nil); err != nil {
		return errors.New(diagnostics.Explain(err, ""))
	}
	return nil
}

// UnlistedMinimum returns the cluster default's min.insync.replicas if lists leave it out, and otherwise "". The
// provider must be connected.
func (s *server) UnlistedMinimum(ctx context.Context) (string, error) {
	return brokerconfig.UnresettableMinimum(ctx, s.provider.run)
}

// UnmanagedKeys returns the patterns of the configs that lists leave out. The provider must be configured.
func (s *server) UnmanagedKeys() []string { return s.provider.run.UnmanagedKeys }

// LeftOutSuffix ends the summary of the warning about an object that exists and is not listed.
const LeftOutSuffix = " is missing from the list"

// leftOut returns the errors of objects that cannot be read as warnings.
func leftOut(unreadable []tfprotov6.ListResourceResult) (warnings []*tfprotov6.Diagnostic) {
	for _, object := range unreadable {
		for _, d := range object.Diagnostics {
			if d.Severity == tfprotov6.DiagnosticSeverityError {
				warnings = append(warnings, &tfprotov6.Diagnostic{
					Severity: tfprotov6.DiagnosticSeverityWarning,
					Summary:  strconv.Quote(object.DisplayName) + LeftOutSuffix,
					Detail:   d.Detail,
				})
			}
		}
	}
	return warnings
}

// findObjects returns the identities of all objects that match the filter, or one result without an
// identity, which says why they cannot be listed.
func (s *server) findObjects(ctx context.Context, req *tfprotov6.ListResourceRequest) ([]tfprotov6.ListResourceResult, error) {
	stream, err := s.frameworkServer.ListResource(ctx, &tfprotov6.ListResourceRequest{TypeName: req.TypeName, Config: req.Config})
	if err != nil {
		return nil, err
	}
	found := slices.Collect(stream.Results)
	for i := range found {
		found[i].Diagnostics, _ = s.reportOnce(found[i].Diagnostics, true)
	}
	return found, nil
}

// readObjects returns the objects with their resources, and separately those that exist and cannot be read.
// It leaves out objects that were deleted since they were found. If the cluster has stopped answering, the
// errors stay in read.
func (s *server) readObjects(
	ctx context.Context, req *tfprotov6.ListResourceRequest, found []tfprotov6.ListResourceResult,
) (read, unreadable []tfprotov6.ListResourceResult) {
	if strings.HasPrefix(req.TypeName, "kafka_topic") { // kafka_topic_config and kafka_topic_assignment too
		var topics []string
		for _, object := range found {
			topics = append(topics, object.DisplayName)
		}
		s.provider.run.Kafka.ExpectTopics(topics)
	}
	read = make([]tfprotov6.ListResourceResult, len(found))
	var reading sync.WaitGroup
	for i, object := range found {
		reading.Go(func() { read[i] = s.readObject(ctx, req.TypeName, object) })
	}
	reading.Wait()
	if !slices.ContainsFunc(read, hasError) {
		return read, nil
	}
	present, err := s.findObjects(ctx, req)
	if err != nil || !isComplete(present) {
		return read, nil
	}

	for _, r := range read {
		if hasError(r) && slices.ContainsFunc(present, func(p tfprotov6.ListResourceResult) bool {
			return bytes.Equal(p.Identity.IdentityData.MsgPack, r.Identity.IdentityData.MsgPack)
		}) {
			unreadable = append(unreadable, r)
		}
	}
	return slices.DeleteFunc(read, hasError), unreadable
}

// readObject imports and reads an object like an import block.
func (s *server) readObject(ctx context.Context, typeName string, object tfprotov6.ListResourceResult) tfprotov6.ListResourceResult {
	imported, err := s.ImportResourceState(ctx, &tfprotov6.ImportResourceStateRequest{TypeName: typeName, Identity: object.Identity})
	if err == nil {
		object.Diagnostics = append(object.Diagnostics, imported.Diagnostics...)
	}
	if err == nil && !hasError(object) {
		state := imported.ImportedResources[0]
		var read *tfprotov6.ReadResourceResponse
		read, err = s.ReadResource(ctx, &tfprotov6.ReadResourceRequest{TypeName: typeName, CurrentState: state.State, Private: state.Private, CurrentIdentity: state.Identity})
		if err == nil {
			object.Resource, object.Diagnostics = read.NewState, append(object.Diagnostics, read.Diagnostics...)
		}
	}
	if err != nil {
		object.Diagnostics = append(object.Diagnostics, &tfprotov6.Diagnostic{Severity: tfprotov6.DiagnosticSeverityError, Summary: "Cannot read " + object.DisplayName, Detail: err.Error()})
	}
	return object
}

func isComplete(found []tfprotov6.ListResourceResult) bool {
	return len(found) == 0 || found[0].Identity != nil
}

func hasError(r tfprotov6.ListResourceResult) bool {
	return slices.ContainsFunc(r.Diagnostics, func(d *tfprotov6.Diagnostic) bool { return d.Severity == tfprotov6.DiagnosticSeverityError })
}
