// SPDX-License-Identifier: MPL-2.0

package cli

// AllRisks is the strictest value of KAFKA_FAIL_ON_RISKS.
const AllRisks = "data_loss,unread_data_loss,outage,lockout,key_order"

// FailOnRisks makes every risk an error in the commands that follow, so that a test finds false alarms.
func (w *Workspace) FailOnRisks() { w.Setenv("KAFKA_FAIL_ON_RISKS", AllRisks) }
