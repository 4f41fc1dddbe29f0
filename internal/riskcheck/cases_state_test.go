// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "time"

const otherWay = "will delete records in another way"

func compactedTopic(name string) given {
	return given{topic(name, "cleanup.policy=compact", records(20, time.Minute))}
}

func compactionCases() cases {
	const changelog = "shop-counts-changelog"
	ends := func(name string) Change { return setTopic(name, "cleanup.policy=delete") }
	shop := groups(streams("shop", "prices"))

	return cases{
		harm: scenarios{
			"a changelog": {
				given: compactedTopic(changelog).and(shop), change: ends(changelog), want: want{harm("data_loss:"+changelog, `application "shop"`)},
			},
			"schemas by a reset": {
				given: compactedTopic("_schemas"), change: setTopic("_schemas", "cleanup.policy"), unsent: []request{readGroups},
				want: want{harm("data_loss:_schemas", "schema registry", "up to 20 records")},
			},
			"offsets beside deletion": {
				given:  given{topic("__consumer_offsets", "cleanup.policy=compact,delete", records(1, 0))},
				change: ends("__consumer_offsets"), want: want{harm("data_loss:__consumer_offsets")},
			},
			"states of share groups": {
				given: compactedTopic("__share_group_state"), change: ends("__share_group_state"), want: want{harm("data_loss:__share_group_state")},
			},
			"metadata of tiered storage": {
				given: compactedTopic("__remote_log_metadata"), change: ends("__remote_log_metadata"),
				want: want{harm("data_loss:__remote_log_metadata", "tiered storage")},
			},
		},
		beside: scenarios{
			"an input of Streams": {given: compactedTopic("prices").and(shop), change: ends("prices"), want: want{note(otherWay)}},
			"another changelog": {
				given:  compactedTopic("bank-sums-changelog").and(topic(changelog, ""), groups(streams("shop", "bank-sums-changelog"))),
				change: ends("bank-sums-changelog"), want: want{note(otherWay).without("did not check")},
			},
			"no limit": {
				given: compactedTopic("_schemas"), change: setTopic("_schemas", "cleanup.policy=delete retention.ms=-1"), want: want{note(otherWay)},
			},
			"tombstones without records": {
				given: given{topic("prices", "cleanup.policy=compact")}, change: setTopic("prices", "delete.retention.ms=0"), want: want{note(otherWay)},
			},
		},
		unread: scenarios{
			"groups of a changelog": {
				given: compactedTopic(changelog).and(denied(readGroups)), change: ends(changelog), want: want{note(otherWay, reasonFor(readGroups))},
			},
			"offsets of schemas": {
				given: compactedTopic("_schemas").and(denied(readOffsets)), change: ends("_schemas"), want: want{unchecked("unread_data_loss:_schemas")},
			},
		},
	}
}

func inheritedCompactionCases() cases {
	compacts := given{defaultHas("log.cleanup.policy=compact"), topic("prices", ""), topic("own", "cleanup.policy=compact")}

	return cases{
		harm: scenarios{"schemas inherit the end of compaction": {
			given: compacts.and(topic("_schemas", "", records(1, 0))), change: setDefault("log.cleanup.policy=delete"),
			want: want{harm("data_loss:_schemas"), note(otherWay, `topic "prices"`).without(`"own"`)},
		}},
		beside: scenarios{"no topic holds state": {
			given: compacts, change: setDefault("log.cleanup.policy=delete"), want: want{note(otherWay, `topic "prices"`).without("did not check")},
		}},
		unread: scenarios{"groups of a changelog": {
			given:  compacts.and(topic("shop-counts-changelog", "", records(1, 0)), denied(readGroups)),
			change: setDefault("log.cleanup.policy=delete"),
			want:   want{note(otherWay, `"prices"`, "did not check", `its state in topic "shop-counts-changelog": `, reasonFor(readGroups))},
		}},
	}
}
