// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "testing"

// Kafka rejects only "." and ".." as the name of a topic.
func TestTopicWithOnlyDots(t *testing.T) {
	t.Parallel()
	const reads, writes, onNoTopic = "Allow app Read Topic ...", "Allow app Write Topic ...", "Allow app Read Topic .."
	open := given{filesHave(allowEveryone + "=true"), hidesUnknown}

	for name, s := range (scenarios{
		"the last ACL of a hidden topic": {
			given:  open.and(topic("...", "", records(1, day)), hidden("..."), acls(reads)),
			change: removeACL(reads), want: want{harm("exposure:...", "may get access")},
		},
		"the ACL of a producer": {
			given: given{topic("...", "", records(1, 0)), acls(writes)}, change: removeACL(writes), want: want{harm("outage:...")},
		},
		"no topic has two dots": {given: open.and(acls(onNoTopic)), change: removeACL(onNoTopic)},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := s.given.cluster()
			s.want.check(t, Check(t.Context(), c.facts(), c.planned(s.change)))
		})
	}
}
