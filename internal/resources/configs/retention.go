// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// WarnRetentionUnit warns if config changes the retention to a number that looks like days, hours or seconds. present has
// the values that the entity is known to have. The warning leaves out the value, because Terraform may hide it.
func (p *Part) WarnRetentionUnit(r Request, present map[string]string) diag.Diagnostics {
	key := "log.retention.ms"
	if r.Entity.Type == kafkaapi.EntityTopic {
		key = "retention.ms"
	}

	was, _ := configset.Integer(present[key])
	ms, _ := configset.Integer(r.Config.desired().Config[key])
	if ms == was || ms <= 0 || ms >= time.Hour.Milliseconds() || ms%time.Minute.Milliseconds() == 0 {
		return nil
	}

	object := r.Entity.String()
	if r.Entity.Name == "" && r.Entity != kafkaapi.ClusterDefault() { // the name is unknown
		object = "this resource"
	}
	return p.Run.WarnInPlan("Retention may have the wrong unit", fmt.Sprintf("The planned %s of %s is less than an hour, because its unit is "+
		"milliseconds. Kafka can delete records soon after they are written. If you meant days, hours or seconds, convert the value to milliseconds.", key, object))
}
