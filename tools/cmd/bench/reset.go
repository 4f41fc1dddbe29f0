// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// resetReplicas gives each topic one replica, so that the first edition of [assignments] moves two of three.
func resetReplicas(ctx context.Context, admin *kadm.Client, size int) error {
	var wanted kadm.AlterPartitionAssignmentsReq
	for i := range size {
		wanted.Assign(name(i), 0, []int32{int32(i/3%3 + 1)})
	}
	responses, err := admin.AlterPartitionAssignments(ctx, wanted)
	if err := errors.Join(err, responses.Error()); err != nil {
		return err
	}

	return poll.Until(ctx, 100*time.Millisecond, time.Second, func() (bool, error) {
		listed, err := admin.ListTopics(ctx)
		for topic, partitions := range wanted {
			if !slices.Equal(listed[topic].Partitions[0].Replicas, partitions[0]) {
				return false, err
			}
		}
		return true, err
	})
}

// resetConfigs removes all configs of the topics.
func resetConfigs(ctx context.Context, admin *kadm.Client, size int) error {
	var names []string
	for i := range size {
		names = append(names, name(i))
	}

	responses, err := admin.AlterTopicConfigsState(ctx, nil, names...)
	for _, response := range responses {
		err = errors.Join(err, response.Err)
	}
	return err
}

// resetCredentials deletes the credentials of [scramCredentials], because a create that replaces a password stops.
func resetCredentials(ctx context.Context, admin *kadm.Client, size int) error {
	var users []kadm.DeleteSCRAM
	for i := range size {
		users = append(users, kadm.DeleteSCRAM{User: name(i), Mechanism: kadm.ScramSha512})
	}

	responses, err := admin.AlterUserSCRAMs(ctx, users, nil)
	for _, response := range responses {
		if !errors.Is(response.Err, kerr.ResourceNotFound) {
			err = errors.Join(err, response.Err)
		}
	}
	return err
}
