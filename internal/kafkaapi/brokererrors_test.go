// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"strings"
	"testing"
)

func TestSentinelsByCode(t *testing.T) {
	all := []error{ErrUnknownTopic, ErrTopicExists, ErrInvalidConfig, ErrPolicyViolation, ErrNotAuthorized, ErrUnsupported,
		ErrBrokerUnavailable, ErrHiddenValues, ErrWrongCluster, ErrConnect}
	tests := []struct {
		code int16
		op   api
		want error
	}{
		{3, opDescribeConfigs, ErrUnknownTopic}, {3, opAlterConfigs, ErrUnknownTopic}, {3, opMetadata, ErrUnknownTopic},
		{100, opMetadata, ErrUnknownTopic}, {36, opCreateTopics, ErrTopicExists},
		{40, opAlterConfigs, ErrInvalidConfig}, {40, opCreateTopics, ErrInvalidConfig},
		{42, opAlterConfigs, ErrInvalidConfig}, {42, opCreateTopics, ErrInvalidConfig}, {42, opDescribeConfigs, nil},
		{44, opAlterConfigs, ErrPolicyViolation}, {44, opCreateTopics, ErrPolicyViolation},
		{29, opDescribeConfigs, ErrNotAuthorized}, {30, opDescribeConfigs, ErrNotAuthorized}, {31, opAlterConfigs, ErrNotAuthorized},
		{35, opAlterConfigs, ErrUnsupported}, {8, opAlterConfigs, ErrBrokerUnavailable}, {102, opAlterConfigs, ErrBrokerUnavailable},
		{-1, opAlterConfigs, nil}, {7, opAlterConfigs, nil}, {17, opAlterConfigs, nil}, {999, opAlterConfigs, nil},
	}
	for _, tt := range tests {
		err := newError(tt.op, Topic("orders"), tt.code, "", nil)
		for _, sentinel := range all {
			want := tt.want != nil && errors.Is(sentinel, tt.want)
			if got := errors.Is(err, sentinel); got != want {
				t.Errorf("%d of %s is %v: %t", tt.code, tt.op, sentinel, got)
			}
		}
		if errors.Is(err, nil) {
			t.Errorf("%d is nil", tt.code)
		}
	}
	// ZooKeeper brokers before 2.7.
	if err := newError(opAlterConfigs, Topic("absent"), -1, `Topic "absent" does not exist.`, nil); !errors.Is(err, ErrUnknownTopic) {
		t.Error("an absent topic without a code is not recognised")
	}
}

func TestMissingPermissions(t *testing.T) {
	tests := []struct {
		code   int16
		op     api
		entity Entity
		want   string
	}{
		{29, opAlterConfigs, Topic("orders"), `ALTER_CONFIGS on Topic "orders"`},
		{29, opDescribeConfigs, Topic("orders"), `DESCRIBE_CONFIGS on Topic "orders"`},
		{31, opDescribeConfigs, BrokerEntity(1), "DESCRIBE_CONFIGS on Cluster"},
		{31, opAlterConfigs, ClusterDefault(), "ALTER_CONFIGS on Cluster"},
		{31, opAlterConfigs, Entity{EntityClientMetrics, "m"}, "ALTER_CONFIGS on Cluster"},
		{30, opAlterConfigs, Entity{EntityGroup, "g"}, `ALTER_CONFIGS on Group "g"`},
		{29, opMetadata, Topic("orders"), `DESCRIBE on Topic "orders"`},
		{29, opCreateTopics, Topic("orders"), `CREATE on Topic "orders" or CREATE on Cluster`},
		{31, opCreateTopics, Topic("orders"), `CREATE on Topic "orders" or CREATE on Cluster`},
		{40, opAlterConfigs, Topic("orders"), ""}, {3, opDescribeConfigs, Topic("orders"), ""},
	}
	for _, tt := range tests {
		if got := newError(tt.op, tt.entity, tt.code, "", nil).Permission; got != tt.want {
			t.Errorf("%d of %s on %s: got %q, want %q", tt.code, tt.op, tt.entity, got, tt.want)
		}
	}
}

func TestErrorTexts(t *testing.T) {
	dump := "Request Request(processor=1, connectionId=10.0.0.1:9092-10.0.0.9:55555-0, session=Session(User:x, /10.0.0.9), buffer=null)"
	tests := []struct{ err, want string }{
		{newError(opAlterConfigs, Topic("t"), 40, "Unknown topic config name: x", nil).Error(),
			"INVALID_CONFIG: Unknown topic config name: x"},
		{newError(opAlterConfigs, Topic("t"), 29, "Topic authorization failed.", nil).Error(),
			`TOPIC_AUTHORIZATION_FAILED: Topic authorization failed. (missing permission: ALTER_CONFIGS on Topic "t")`},
		{newError(opAlterConfigs, ClusterDefault(), 31, dump, nil).Error(),
			"CLUSTER_AUTHORIZATION_FAILED (missing permission: ALTER_CONFIGS on Cluster)"},
		{newError(opAlterConfigs, Topic("t"), 44, " \nNo.\n", nil).Error(), "POLICY_VIOLATION: No."},
		{newError(opAlterConfigs, Topic("t"), 44, "\n", nil).Error(), "POLICY_VIOLATION"},
		{newError(opMetadata, Topic("t"), 3, "", nil).Error(), "UNKNOWN_TOPIC_OR_PARTITION"},
		{(&BrokerError{Broker: 7}).Error(), "broker 7 is not among the live brokers of the cluster"},
		{(&BrokerError{Broker: 7, Live: []int32{1, 2}}).Error(), "broker 7 is not among the live brokers of the cluster, which are 1, 2"},
	}
	for _, tt := range tests {
		if tt.err != tt.want {
			t.Errorf("got %q, want %q", tt.err, tt.want)
		}
		if strings.Contains(tt.err, "10.0.0.") {
			t.Errorf("%q shows addresses", tt.err)
		}
	}
}

func TestErrorIsAssignedToTheConfigThatItNames(t *testing.T) {
	tests := map[string]struct {
		message string
		keys    []string
		want    string
	}{
		"unknown key":              {"Unknown topic config name: retention.mss", []string{"retention.ms", "retention.mss"}, "retention.mss"},
		"unknown key with a blank": {"Unknown topic config name:  retention.ms", []string{" retention.ms"}, " retention.ms"},
		"unknown key beside one that the phrase contains": {"Unknown client metrics configuration: metric", []string{"metric", "metrics"}, "metric"},
		"bad value": {"Invalid value 7d for configuration retention.ms: Not a number of type LONG",
			[]string{"local.retention.ms", "retention.ms"}, "retention.ms"},
		"bad value of the longer key": {"Invalid value 7d for configuration local.retention.ms: Not a number of type LONG",
			[]string{"retention.ms", "local.retention.ms"}, "local.retention.ms"},
		"a value that quotes another key": {"Invalid value flush.ms for configuration retention.ms: Not a number of type LONG",
			[]string{"flush.ms", "retention.ms"}, "retention.ms"},
		"its own name twice": {"Invalid value [abc] for configuration leader.replication.throttled.replicas: " +
			"leader.replication.throttled.replicas must be the literal '*' or a list of replicas",
			[]string{"leader.replication.throttled.replicas"}, "leader.replication.throttled.replicas"},
		"append": {"Can't APPEND to key flush.ms because its type is not LIST.", []string{"flush.ms"}, "flush.ms"},
		"append, old": {"Config value append is not allowed for config key: flush.ms", []string{"flush.messages", "flush.ms"},
			"flush.ms"},
		"not dynamic":             {"Cannot update these configs dynamically: [log.dirs]", []string{"log.dir", "log.dirs"}, "log.dirs"},
		"not dynamic, before 4.4": {"Cannot update these configs dynamically: Set(log.dirs)", []string{"log.dirs"}, "log.dirs"},
		"not dynamic, two keys": {"Cannot update these configs dynamically: [node.id, log.dirs]", []string{"log.dirs", "node.id"},
			"node.id"},
		"per listener": {"These security configs can be dynamically updated only per-listener using the listener prefix: " +
			"HashSet(ssl.keystore.location)", []string{"ssl.keystore.location"}, "ssl.keystore.location"},
		"per broker": {"Cannot update these configs at default cluster level, broker id must be specified: [listeners]",
			[]string{"listeners"}, "listeners"},
		"thread count": {"Invalid value org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation " +
			"failed for num.io.threads=100, value should not be greater than double the current value 2 for configuration " +
			"Invalid dynamic configuration", []string{"num.network.threads", "num.io.threads"}, "num.io.threads"},
		"log cleaners": {"Invalid value org.apache.kafka.common.config.ConfigException: Log cleaner threads cannot be increased to more than double the " +
			"current value 1 for configuration Invalid dynamic configuration", []string{"log.cleaner.io.buffer.size", "log.cleaner.threads"}, "log.cleaner.threads"},
		"null": {"Null value not supported for : flush.ms", []string{"flush.ms"}, "flush.ms"},
		"conflict": {"conflict topic config setting min.compaction.lag.ms (100) > max.compaction.lag.ms (50)",
			[]string{"max.compaction.lag.ms", "min.compaction.lag.ms"}, "min.compaction.lag.ms"},
		"policy":            {"retention.ms is 9 days, at most 7 are allowed here.", []string{"retention.ms"}, "retention.ms"},
		"end of a sentence": {"The policy forbids retention.ms.", []string{"retention.ms"}, "retention.ms"},
		"before a comma":    {"The policy forbids retention.ms, and more", []string{"retention.ms"}, "retention.ms"},
		"ELR": {"Cluster-level min.insync.replicas cannot be removed while ELR is enabled.", []string{"min.insync.replicas"},
			"min.insync.replicas"},
		"a part of a name is none": {"The policy forbids local.retention.ms and retention.ms-x", []string{"retention.ms"}, ""},
		"group":                    {"consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.", []string{"consumer.session.timeout.ms"}, "consumer.session.timeout.ms"},
		"none named":               {"Tiered Storage functionality is disabled in the broker.", []string{"remote.storage.enable"}, ""},
		"none sent":                {"Unknown topic config name: x", nil, ""},
		"an empty key":             {"Unknown topic config name: ", []string{""}, ""},
		"no message":               {"", []string{"retention.ms"}, ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if got := keyNamed(tt.message, tt.keys); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestMessageNamesBothConfigsOfARule(t *testing.T) {
	rejected := Error{Message: "Invalid value 2 for configuration log.local.retention.ms: Value must not be more than log.retention.ms."}
	for key, want := range map[string]bool{"log.local.retention.ms": true, "log.retention.ms": true, "retention.ms": false} {
		if got := rejected.Names(key); got != want {
			t.Errorf("%s: %t", key, got)
		}
	}
}
