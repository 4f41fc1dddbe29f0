// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
)

var userCases = []testCase{
	{name: "users whose names are listed encoded", run: encodedUserNames, version: "3.4.1"},
}

// The list of all credentials has "billing@example.com" as "billing%40example.com" (KAFKA-15243).
func encodedUserNames(h *harness) {
	const userType, plain, encoded = "kafka_user_scram_credential", "billing@example.com", "billing%40example.com"
	credential := func(user string) values {
		return values{"username": user, "scram_mechanism": "SCRAM-SHA-512", "password": "canary-password"}
	}

	first := h.Create(userType, credential(plain))
	h.expectListedUsers(encoded)
	h.Empty(first, credential(plain))

	second := h.Create(userType, credential(encoded))
	h.Empty(first, credential(plain))
	h.Empty(second, credential(encoded))

	h.Destroy(first).NoErrors(h)
	h.expectListedUsers("billing%2540example.com")
	h.Empty(second, credential(encoded))

	h.Destroy(second).NoErrors(h)
	h.expectListedUsers()
}

// expectListedUsers fails the test unless Kafka lists exactly these names of users with credentials.
func (h *harness) expectListedUsers(want ...string) {
	h.Helper()
	described, err := kadm.NewClient(h.Client).DescribeUserSCRAMs(h.Context())

	var got []string
	for _, user := range described.Sorted() {
		got = append(got, user.User)
	}
	if err != nil || !slices.Equal(got, want) {
		h.Errorf("Kafka lists %q, want %q: %v", got, want, err)
	}
}
