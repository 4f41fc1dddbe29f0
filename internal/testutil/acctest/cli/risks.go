// SPDX-License-Identifier: MPL-2.0

package cli

import "strings"

// AllRisks is the strictest value of KAFKA_FAIL_ON_RISKS.
const AllRisks = "data_loss,unread_data_loss,outage,lockout,key_order"

// FailOnRisks also stops the commands that follow for each risk that was not checked, so that a test finds false alarms.
func (w *Workspace) FailOnRisks() { w.Setenv("KAFKA_FAIL_ON_RISKS", AllRisks) }

// AcceptRisks replaces the accepted risks of the commands that follow.
func (w *Workspace) AcceptRisks(entries ...string) {
	w.Setenv("KAFKA_ACCEPT_RISKS", strings.Join(entries, ","))
}
