// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"reflect"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestDataSourceHasTheSelectedCredentials(t *testing.T) {
	h, user := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	var all []any
	for _, mechanism := range []string{"SCRAM-SHA-256", sha512} {
		h.Create(scramUser, credential(user, values{"scram_mechanism": mechanism, "scram_iterations": 5000}))
		all = append(all, map[string]any{
			"id":               user + "|" + mechanism,
			"username":         user,
			"scram_mechanism":  mechanism,
			"scram_iterations": int64(5000),
		})
	}

	for _, c := range []struct {
		filter values
		want   []any
	}{
		{values{"username_prefix": user}, all},
		{values{"username_prefix": user, "scram_mechanism": sha512}, all[1:]},
		{values{"username_prefix": user + "-other"}, []any{}},
	} {
		if got := h.Read("kafka_user_scram_credentials", c.filter)["credentials"]; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%v selects %v, want %v", c.filter, got, c.want)
		}
	}
}
