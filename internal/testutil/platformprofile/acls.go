// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// ignoresACLWrites responds to writes of ACLs without any result.
func ignoresACLWrites(e *testbed.Exchange) {
	switch e.Request.(type) {
	case *kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		e.Verdict = testbed.Answer(e.Request.ResponseKind())
	}
}

// listsServiceAccountsByNumber lists User:sa-… as User:<number>, unless the principal of the filter
// has the type UserV2. The filter UserV2:* matches all principals.
func listsServiceAccountsByNumber(e *testbed.Exchange) {
	request, ok := e.Request.(*kmsg.DescribeACLsRequest)
	if !ok {
		return
	}

	if request.Principal != nil {
		if name, ok := strings.CutPrefix(*request.Principal, "UserV2:"); ok {
			request.Principal = new("User:" + name)
			if name == "*" {
				request.Principal = nil
			}
			return
		}
	}

	testbed.OnResponse(e, func(response *kmsg.DescribeACLsResponse) {
		for _, resource := range response.Resources {
			for i, acl := range resource.ACLs {
				if strings.HasPrefix(acl.Principal, "User:sa-") {
					resource.ACLs[i].Principal = fmt.Sprintf("User:%d", crc32.ChecksumIEEE([]byte(acl.Principal)))
				}
			}
		}
	})
}
