// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"net/url"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// damage makes a broker describe only these users, like one with ZooKeeper: the list of all users has percent-encoded
// names, and a damaged credential gives an error for its user.
func damage(cluster *kfake.Cluster, intact, damaged string) {
	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		describe := request.(*kmsg.DescribeUserSCRAMCredentialsRequest)
		response := &kmsg.DescribeUserSCRAMCredentialsResponse{Version: describe.Version}

		add := func(user, shown string) {
			result := kmsg.DescribeUserSCRAMCredentialsResponseResult{User: shown, ErrorCode: kerr.UnknownServerError.Code}
			if user == intact {
				result.ErrorCode = 0
				result.CredentialInfos = []kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo{{Mechanism: 2, Iterations: 4096}}
			}
			response.Results = append(response.Results, result)
		}

		if len(describe.Users) == 0 {
			add(intact, url.QueryEscape(intact))
			add(damaged, url.QueryEscape(damaged))
		}
		for _, user := range describe.Users {
			switch user.Name {
			case intact, damaged:
				add(user.Name, user.Name)
			case newUser:
				return nil, nil, false
			default:
				response.Results = append(response.Results,
					kmsg.DescribeUserSCRAMCredentialsResponseResult{User: user.Name, ErrorCode: kerr.ResourceNotFound.Code})
			}
		}
		return response, nil, true
	})
}

// newUser is the user whose write a damaged broker confirms.
const newUser = "bob"

func TestDamagedCredentialConcernsOnlyItsUser(t *testing.T) {
	for intact, damaged := range map[string]string{"alice": "stranger", "alice@shop": "stranger@shop", "a@b": "a%40b", "c%40d": "c@d"} {
		t.Run(damaged, func(t *testing.T) {
			cluster := withRecord(t)
			tf, all := producersOf(t, cluster, intact)
			createOfDamaged := tf.Plan(tf.Resource(scramUser), credential(damaged, nil))
			damage(cluster, intact, damaged)

			tf.Plan(all[0], nil).Diagnostics.Stop(t, stopsOrders)
			tf.ApplyPlan(tf.Plan(tf.Resource(scramUser), credential(newUser, nil))).None(t)

			t.Log("The damaged user does not count as absent, and no list is without it.")
			tf.ApplyPlan(createOfDamaged).Errors().Expect(t, "UNKNOWN_SERVER_ERROR", damaged)

			_, said := tf.Walk().Read("kafka_user_scram_credentials", values{})
			said.Errors().Expect(t, "UNKNOWN_SERVER_ERROR", damaged)

			_, said = tf.Walk().List(scramUser, values{}, false, 100)
			said.Errors().Expect(t, "UNKNOWN_SERVER_ERROR", damaged)
		})
	}
}
