// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Feature is something that not every Kafka has.
type Feature struct {
	name string
	// major and minor are the first version that is known to have the feature.
	major, minor int
	// mode is empty if both modes have it.
	mode Mode
}

// The features that tests need.
var (
	ACLs               = Feature{"the authorizers of KIP-504", 2, 4, ""}
	Quorum             = Feature{"a controller quorum", 3, 0, KRaft}
	AtomicConfigs      = Feature{"atomic changes of single configs", 3, 0, KRaft}
	PromptDeletion     = Feature{"topic names that are free at once after a deletion", 3, 0, KRaft}
	ZeroQuotas         = Feature{"quotas of 0", 2, 6, ZooKeeper}
	UserNodes          = Feature{"one ZooKeeper node for a user's quotas and credentials", 2, 7, ZooKeeper}
	ClientMetrics      = Feature{"client metrics subscriptions", 3, 7, KRaft}
	TieredDisablement  = Feature{"remote.log.delete.on.disable", 3, 9, KRaft}
	TieredOverestimate = Feature{"the defect KAFKA-20732", 3, 9, ""}
	UncleanByQuorum    = Feature{"unclean elections by a controller quorum", 3, 9, KRaft}
	ConsumerProtocol   = Feature{"the consumer protocol of KIP-848", 4, 0, KRaft}
	GroupConfigs       = Feature{"group configs", 4, 0, KRaft}
	FencedBrokers      = Feature{"the list of fenced brokers", 4, 0, KRaft}
	StricterDefaults   = Feature{"the defaults and minimums of KIP-1030", 4, 0, KRaft}
	DescribedMetrics   = Feature{"the types and defaults of client metrics configs", 4, 0, KRaft}
	ListedGroups       = Feature{"the list of groups with configs", 4, 1, KRaft}
	PromptMetadata     = Feature{"the faster metadata of KIP-1166", 4, 1, KRaft}
	EligibleLeaders    = Feature{"eligible leader replicas by default", 4, 1, KRaft}
	TwoPhaseCommit     = Feature{"the operation TwoPhaseCommit", 4, 1, KRaft}
	ConfigsOfSnapshot  = Feature{"a start with the configs of the last snapshot", 4, 1, KRaft}
	ShareGroups        = Feature{"share groups", 4, 2, KRaft}
	StreamsGroups      = Feature{"streams groups", 4, 2, KRaft}
	Cordons            = Feature{"cordoned log directories", 4, 3, KRaft}
	DescribedProviders = Feature{"a description of config.providers", 4, 4, KRaft}
	AddressRanges      = Feature{"address ranges in ACLs", 4, 4, KRaft}
)

func (f Feature) String() string {
	if f.mode == "" {
		return fmt.Sprintf("%s (since Kafka %d.%d)", f.name, f.major, f.minor)
	}
	return fmt.Sprintf("%s (since Kafka %d.%d, mode %s)", f.name, f.major, f.minor, f.mode)
}

// Has reports whether the [Selected] Kafka has a feature.
func Has(f Feature) bool { return Options{}.orSelected().Supports(f) }

// Supports reports whether the version and the mode of the options have a feature.
func (o Options) Supports(f Feature) bool {
	major, minor, _ := parseVersion(o.Version)
	return (f.mode == "" || f.mode == o.Mode) && (major > f.major || major == f.major && minor >= f.minor)
}

// Needs skips a test unless the [Selected] Kafka has a feature.
func Needs(t testing.TB, f Feature) {
	t.Helper()
	if !Has(f) {
		t.Skipf("did not run: it needs %s", f)
	}
}

// ByMode returns what a test expects of the [Selected] Kafka, such as the words of a rejection.
func ByMode[T any](withKRaft, withZooKeeper T) T {
	if Has(Quorum) {
		return withKRaft
	}
	return withZooKeeper
}

// HasResource reports whether the [Selected] Kafka has the objects of a resource type.
func HasResource(typeName string) bool {
	switch typeName {
	case "kafka_group_config":
		return Has(GroupConfigs)
	case "kafka_client_metrics_config":
		return Has(ClientMetrics)
	default:
		return true
	}
}

var resourceBlock = regexp.MustCompile(`(?ms)^resource "(\w+)" [^\n]*\{\n.*?^\}\n`)

// SupportedBlocks returns a formatted configuration without the resources for which [HasResource] is false.
func SupportedBlocks(hcl string) string {
	return resourceBlock.ReplaceAllStringFunc(hcl, func(block string) string {
		if HasResource(resourceBlock.FindStringSubmatch(block)[1]) {
			return block
		}
		return ""
	})
}

// requestFeatures has the requests that not every Kafka 3 has in full.
var requestFeatures = map[kmsg.Key]Feature{
	kmsg.DescribeQuorum:            Quorum,
	kmsg.UnregisterBroker:          Quorum,
	kmsg.ListConfigResources:       ListedGroups,
	kmsg.ConsumerGroupDescribe:     ConsumerProtocol,
	kmsg.ShareGroupDescribe:        ShareGroups,
	kmsg.DescribeShareGroupOffsets: ShareGroups,
	kmsg.StreamsGroupDescribe:      StreamsGroups,
}

// NeedsRequest skips a test unless the [Selected] Kafka has the feature of a request.
func NeedsRequest(t testing.TB, key kmsg.Key) {
	t.Helper()
	if f, isListed := requestFeatures[key]; isListed {
		Needs(t, f)
	}
}
