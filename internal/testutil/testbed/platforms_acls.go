// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ignoresACLWrites responds to writes of ACLs without any result.
func ignoresACLWrites(e *exchange) {
	switch e.request.(type) {
	case *kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		e.verdict = Answer(e.request.ResponseKind())
	}
}

// listsServiceAccountsByNumber lists User:sa-… as User:<number>, unless the principal of the filter
// has the type UserV2. The filter UserV2:* matches all principals.
func listsServiceAccountsByNumber(e *exchange) {
	request, ok := e.request.(*kmsg.DescribeACLsRequest)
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

	onResponse(e, func(response *kmsg.DescribeACLsResponse) {
		for _, resource := range response.Resources {
			for i, acl := range resource.ACLs {
				if strings.HasPrefix(acl.Principal, "User:sa-") {
					resource.ACLs[i].Principal = fmt.Sprintf("User:%d", crc32.ChecksumIEEE([]byte(acl.Principal)))
				}
			}
		}
	})
}
