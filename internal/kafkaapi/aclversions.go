// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// codesWithoutReason are the errors with which Kafka 3 rejects the ACLs that the checks of this file find. Their
// messages do not give the reason.
var codesWithoutReason = []string{"INVALID_REQUEST", "UNKNOWN_SERVER_ERROR"}

// laterACLNames has the operations and resource types that older brokers reject without a reason.
// Each came in the same release as a version of a request.
var laterACLNames = map[string]struct {
	release string
	request api
	version int16
}{
	"User":           {"3.3", opCreateACLs, 3}, // KIP-373
	"CreateTokens":   {"3.3", opCreateACLs, 3},
	"DescribeTokens": {"3.3", opCreateACLs, 3},
	"TwoPhaseCommit": {"4.1", opListConfigResources, 1}, // KIP-939
}

// LaterACLError means that the brokers are too old for the operation or the resource type of an ACL.
type LaterACLError struct{ name, release string }

func (e LaterACLError) Error() string {
	return fmt.Sprintf("%s needs Kafka %s or later, and the brokers are older", e.name, e.release)
}

// CheckACLNames returns a LaterACLError if the cluster is Apache Kafka and too old for an ACL.
func (c *Client) CheckACLNames(ctx context.Context, acl ACL) error {
	for _, name := range []string{acl.ResourceType, acl.Operation} {
		since, isLater := laterACLNames[name]
		if !isLater {
			continue
		}
		if _, err := c.Cluster(ctx); err != nil {
			return err
		}

		if c.IsApacheKafka() && !c.transport.Offers(since.request.key, since.version) {
			return LaterACLError{name, since.release}
		}
	}
	return nil
}

// ErrACLPath means that the resource name of an ACL is not valid as the name of a node in ZooKeeper.
var ErrACLPath = errors.New(`with ZooKeeper, Kafka's authorizer rejects a resource name that contains "/" or is "." or ".."`)

// CheckACLPath returns ErrACLPath if the cluster probably cannot store an ACL. Another authorizer than Kafka's may.
func (c *Client) CheckACLPath(ctx context.Context, acl ACL) error {
	if name := acl.ResourceName; !strings.Contains(name, "/") && name != "." && name != ".." {
		return nil
	}
	if _, err := c.Cluster(ctx); err != nil || !c.Abilities().HasZooKeeper {
		return err
	}
	return fmt.Errorf("the name is %q, and %w", acl.ResourceName, ErrACLPath)
}
