// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWriteGetsFiveSecondsAfterAnInterrupt(t *testing.T) {
	for name, tt := range map[string]struct {
		interruptAfter, ends time.Duration
		err                  error
	}{
		"an interrupt":                  {time.Second, 6 * time.Second, context.Canceled},
		"an interrupt before the write": {0, 0, context.Canceled},
		"an interrupt near the timeout": {58 * time.Second, time.Minute, context.DeadlineExceeded},
		"the timeout":                   {time.Hour, time.Minute, context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, interrupt := context.WithTimeout(t.Context(), time.Minute)
				defer time.AfterFunc(tt.interruptAfter, interrupt).Stop()
				synctest.Wait()

				start := time.Now()
				write, cancel := outlastInterrupt(ctx)
				defer cancel()
				<-write.Done()
				if took := time.Since(start); took != tt.ends || !errors.Is(write.Err(), tt.err) {
					t.Errorf("The write ends after %s with %v, want %s and %v", took, write.Err(), tt.ends, tt.err)
				}
			})
		})
	}
}
