// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestReportSaysWhatKeepsABrokerHot(t *testing.T) {
	for want, change := range map[string]func(*busyCluster, *goal){
		"hot-00-0. That alone gets 10 KiB/s, so spread its records": func(c *busyCluster, _ *goal) { c.topics[0].rates[0] = 10 * hotRate },
		"hot-00-0. Its topic matches keep":                          func(_ *busyCluster, g *goal) { g.keep = []string{"hot-*"} },
		"hot-00-0. " + placement.ByCordon.String():                  func(_ *busyCluster, g *goal) { g.Cordoned = []int32{3} },
		"hot-00-0. It needs a replica in sync": func(c *busyCluster, _ *goal) {
			for _, topic := range c.topics {
				topic.lists[0] = topic.lists[0][:1]
			}
		},
		"Kafka has not elected its first replica": func(c *busyCluster, _ *goal) { c.leaders = map[int32]int32{0: 1} },
	} {
		c, g := hotBroker(), defaults()
		change(c, &g)
		c.apply(t, c.triggered, g).expect(t, "stays above its share", want)
	}
}

// hotKey returns a cluster in which broker 1 would need fewer leaders than the others.
func hotKey() *busyCluster {
	c := &busyCluster{described: onBrokers(3, 0)}
	return c.add("key", 1, 4400, 1, 2, 3).add("rest", 3, 1000, 1, 2, 3).add("rest", 4, 1000, 2, 3, 1).add("rest", 4, 1000, 3, 1, 2)
}

func TestReportBlamesTheCountsIfNothingElseApplies(t *testing.T) {
	c, g := hotKey(), defaults()
	g.keep = []string{"rest-01"} // as busy as any partition that could take its place

	said := c.apply(t, c.triggered, g)
	said.expect(t, "Broker 1 stays above its share of 5.0 KiB/s. Its busiest partition is key-00-0. The balance keeps the counts of leaders even")
	if strings.Contains(said.String(), "Broker 2 stays") {
		t.Error(said)
	}
}

func TestReportNamesABusyPartitionThatIsNotTheBusiest(t *testing.T) {
	c, g := hotKey(), defaults()
	g.keep = []string{"rest-01", "rest-04", "rest-08"} // one on each broker
	for _, name := range g.keep {
		c.topic(name).rates[0] = 2000
	}

	c.apply(t, c.triggered, g).expect(t, "It keeps the busy partition rest-01-0. Its topic matches keep")
}

// The last reading comes before the elections, and Kafka can reject one.
func TestReportCountsOnlyElectedLeaders(t *testing.T) {
	c := hotBroker()
	c.leaders = map[int32]int32{0: 1}
	c.apply(t, c.triggered, defaults()).expect(t, "6.0 KiB/s  6.0 KiB/s")
}

func TestReasonNamesEachTopicWithARisk(t *testing.T) {
	c := hotBroker().read(defaults())
	findings := []risk.Finding{risk.Harm(risk.DataLoss, "hot-01", "Summary", "Detail"), risk.Harm(risk.Outage, "hot-04", "", "")}

	if said := riskReason(c.topics, findings); !strings.Contains(said, `the topics "hot-01", "hot-04".`) || !strings.Contains(said, "Summary\nDetail") {
		t.Error(said)
	}
}
