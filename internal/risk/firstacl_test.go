// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
)

// Terraform prints one warning for each summary.
func TestFirstACLOnTheClusterNamesTheOrder(t *testing.T) {
	for _, unprotected := range []Unprotected{Open, MaybeOpen} {
		facts := clusterWith(terraform)
		facts.Unprotected, facts.HasUsers = unprotected, true
		cluster, topic := facts.Addition(entry(clusterAdmin))[0], facts.Addition(entry("Allow app Read Topic orders"))[0]

		if cluster.ID() != "lockout:first-acl/cluster/kafka-cluster" || cluster.Summary == topic.Summary {
			t.Errorf("The cluster has %+v, and a topic has %+v", cluster, topic)
		}
		for text, isOfCluster := range map[string]bool{
			"brokers must be super users": true, "Unless a super user applies": true, "Alter on the cluster": true, "depends_on": true,
			"controllers": true, "controller listener": true, "at the same time": false,
		} {
			if strings.Contains(cluster.Detail, text) != isOfCluster || strings.Contains(topic.Detail, text) == isOfCluster {
				t.Errorf("%q is in the wrong one of %q and %q", text, cluster.Detail, topic.Detail)
			}
		}
		if doubts := strings.Contains(cluster.Detail, "If it is false"); doubts != (unprotected == MaybeOpen) {
			t.Errorf("With %d, the detail is %q", unprotected, cluster.Detail)
		}
	}
}

func TestFirstACLOnFutureTopics(t *testing.T) {
	const grant, ofOthers = "Allow app Read Topic new", "Allow admin All Cluster kafka-cluster"

	for name, c := range map[string]struct {
		self           Self
		unprotected    Unprotected
		present, added string
		// names is a part of the note, or empty if there is none.
		names string
	}{
		"a topic":                {terraform, Open, "", grant, `Topic "new"`},
		"a prefix":               {terraform, Open, "", "Allow app Read Topic new+", `begins with "new"`},
		"a Deny":                 {terraform, Open, "", "Deny app Read Topic new", `Topic "new"`},
		"a hidden default":       {terraform, MaybeOpen, "", grant, `Topic "new"`},
		"an ACL on the cluster":  {terraform, Open, clusterAdmin, grant, `Topic "new"`},
		"an unknown login":       {Self{}, Open, clusterAdmin, grant, `Topic "new"`},
		"a closed cluster":       {terraform, Closed, "", grant, ""},
		"covered by a prefix":    {terraform, Open, "Allow other Read Topic ne+", grant, ""},
		"Terraform's own":        {terraform, Open, clusterAdmin, "Allow tf Describe Topic new", ""},
		"for everyone":           {terraform, Open, "", "Allow * Read Topic new", ""},
		"for everyone, no login": {Self{}, Open, "", "Allow * Read Topic new", ""},
		"AWS IAM":                {Self{OutsideACLs: true}, Open, "", grant, ""},
		"a super user":           {terraform, MaybeOpen, ofOthers, grant, ""},
	} {
		facts := clusterWith(c.self, c.present)
		facts.Unprotected = c.unprotected

		got := facts.Addition(entry(c.added))
		if c.names == "" {
			if len(got) > 0 {
				t.Errorf("%s: %+v", name, got)
			}
			continue
		}

		if verdicts(got) != "note" || strings.Contains(got[0].Summary, `"`) {
			t.Errorf("%s: %+v is not one note that Terraform folds", name, got)
			continue
		}
		for _, text := range []string{c.names, "allow.everyone.if.no.acl.found", "Unless Terraform is a super user", "ACLs of its own"} {
			if !strings.Contains(got[0].Detail, text) {
				t.Errorf("%s: %q lacks %q", name, got[0].Detail, text)
			}
		}
	}
}
