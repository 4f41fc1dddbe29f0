// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"sync"
	"time"
)

// Leaders is a Client that reads offsets. It does not ask a broker again that has let a lookup time out, because each
// further timestamp and topic would wait as long. These lookups get the same error at once.
type Leaders struct {
	*Client
	askAgainAfter time.Duration

	silentMu sync.Mutex
	silent   map[int32]silence
}

// silence is the timeout of a broker, and when it ended.
type silence struct {
	err error
	at  time.Time
}

// NewLeaders returns Leaders that ask a silent broker again after this time. With 0, they remember nothing.
func (c *Client) NewLeaders(askAgainAfter time.Duration) *Leaders {
	return &Leaders{Client: c, askAgainAfter: askAgainAfter, silent: map[int32]silence{}}
}

// silenceOf returns the timeout of a broker that must not be asked yet, and otherwise nil.
func (c *Leaders) silenceOf(broker int32) error {
	c.silentMu.Lock()
	defer c.silentMu.Unlock()

	if s, isSilent := c.silent[broker]; isSilent && time.Since(s.at) < c.askAgainAfter {
		return s.err
	}
	return nil
}

// noteSilence remembers the error if it is a timeout. It must be that of a lookup which needs no search of the log. A
// search in tiered storage can time out for one topic, while the broker answers for all others.
func (c *Leaders) noteSilence(broker int32, err error) {
	if _, isSilent := SilentBroker(err); isSilent {
		c.silentMu.Lock()
		defer c.silentMu.Unlock()
		c.silent[broker] = silence{err, time.Now()}
	}
}

// SilentBroker returns the ID of a broker if the error is that it has not responded in time.
func SilentBroker(err error) (id int32, ok bool) {
	if failed, ok := errors.AsType[*BrokerError](err); ok && failed.Timeout > 0 {
		return failed.Broker, true
	}
	return 0, false
}
