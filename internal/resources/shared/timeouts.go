// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// TimeoutsBlock returns the timeouts block of a resource that waits until all live brokers show a
// change of something, such as "the quotas". copies: an update may also copy data.
func TimeoutsBlock(ctx context.Context, what string, copies bool) map[string]schema.Block {
	description := func(action, until string) string {
		return fmt.Sprintf("Maximum time for %s, until %s %s. A duration such as `30s` or `5m`. Default: `5m`.", action, until, what)
	}
	update := description("an update", "all live brokers show")
	if copies {
		update = CopyDescription("an update")
	}
	return map[string]schema.Block{"timeouts": timeouts.Block(ctx, timeouts.Opts{
		Create: true, Update: true, Delete: true,
		CreateDescription: description("a create", "all live brokers show"),
		UpdateDescription: update,
		DeleteDescription: description("a destroy", "no live broker shows"),
	})}
}

// CopyDescription describes the timeout of an action that may copy data, such as "an update".
func CopyDescription(action string) string {
	return "Maximum time for " + action + ", including the time to copy data. A duration such as `30m` or `24h`. Default: `24h`."
}

// CheckTimeouts returns an error for each timeout that is not positive. The block's own validator
// only rejects text that is not a duration.
func CheckTimeouts(given timeouts.Value) diag.Diagnostics {
	var diags diag.Diagnostics
	for name, value := range given.Attributes() {
		text, ok := value.(types.String)
		if !ok || text.IsNull() || text.IsUnknown() {
			continue
		}
		if d, err := time.ParseDuration(text.ValueString()); err == nil && d <= 0 {
			diags.AddAttributeError(path.Root("timeouts").AtName(name), "Invalid timeout",
				fmt.Sprintf("timeouts.%s is %q. Set a positive duration such as 5m.", name, text.ValueString()))
		}
	}
	return diags
}

const (
	// DefaultTimeout is the timeout of a create, update or delete that copies no data.
	DefaultTimeout = 5 * time.Minute
	// CopyTimeout is long, because copying data takes hours on large clusters.
	CopyTimeout = 24 * time.Hour
)

// WithTimeout returns a context that ends with a timeout of the timeouts block, such as
// Timeouts.Create.
func WithTimeout(
	ctx context.Context, timeout func(context.Context, time.Duration) (time.Duration, diag.Diagnostics), byDefault time.Duration, diags *diag.Diagnostics,
) (context.Context, context.CancelFunc) {
	limit, more := timeout(ctx, byDefault)
	diags.Append(more...)
	return context.WithTimeout(ctx, limit)
}

// timeAfterInterrupt is how long a write may go on after an interrupt. Some CI systems kill a cancelled job after ten seconds.
const timeAfterInterrupt = 5 * time.Second

// outlastInterrupt returns the context for a write that begins now. Kafka stores a write that was sent, so the state
// would lack it if an interrupt ended the wait at once. The deadline stays. An interrupt before this call prevents the
// write. After a later one, an update may still begin to remove its former object.
func outlastInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	if ctx.Err() != nil {
		return ctx, func() {}
	}

	deadline, _ := ctx.Deadline() // WithTimeout has set it
	write, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline)
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(timeAfterInterrupt, cancel) })
	return write, func() {
		stop()
		cancel()
	}
}
