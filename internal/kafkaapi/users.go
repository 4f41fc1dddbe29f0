// SPDX-License-Identifier: MPL-2.0

package kafkaapi

// lockUsers keeps the writes of credentials and quotas apart, and returns the function that ends the turn. With
// ZooKeeper, a broker reads, changes and stores both together, so one write can undo the other. A lost password
// would go unnoticed, because no broker shows it.
func (c *Client) lockUsers() (unlock func()) {
	if c.transport.IsKRaft() {
		return func() {}
	}
	c.userWrites.Lock()
	return c.userWrites.Unlock
}
