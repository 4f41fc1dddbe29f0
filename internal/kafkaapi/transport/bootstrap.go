// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// discover describes the cluster, at a known broker or else at a bootstrap address.
func (c *Client) discover(ctx context.Context) (found ClusterInfo, err error) {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return found, err
	}
	defer end()
	c.outdated.Store(false)
	if found, err = c.describeAnywhere(ctx); err != nil {
		c.outdated.Store(true)
		return found, err
	}
	if c.opts.ClusterID != "" && found.ID != c.opts.ClusterID {
		reason := fmt.Sprintf("the bootstrap servers belong to cluster %q, not to cluster %q", found.ID, c.opts.ClusterID)
		fix := fmt.Sprintf("Correct %s or %s of the provider.", c.opts.SettingName(settingServers), c.opts.SettingName(settingClusterID))
		return found, &ConnectError{Found: []string{reason}, Err: ErrWrongCluster, kind: "wrong cluster", fix: fix}
	}
	for _, b := range found.Brokers {
		if b.Address == found.via {
			c.preferred.CompareAndSwap(-1, b.ID)
		}
	}
	c.discardStale(found.Cluster)
	return found, nil
}

// describeAnywhere describes the cluster at any address. If no server answers, it tries all of them again for about
// a second, because there may be only one address, and one failed lookup should not fail an apply.
func (c *Client) describeAnywhere(ctx context.Context) (ClusterInfo, error) {
	begin, pauses := time.Now(), c.NewBackoff()
	for {
		found, err := c.firstToAnswer(ctx, c.addresses())
		if err == nil || errors.Is(err, ErrSettings) || len(c.opts.BootstrapServers) == 0 {
			return found, err
		}
		if c.gaveUp.isRunning() || time.Since(begin) >= slowFailure {
			c.gaveUp.set(avoidTime)
			return found, err
		}
		if err := pauses.Wait(ctx); err != nil {
			return found, err
		}
	}
}

// addresses returns those of the live brokers, then the bootstrap servers, and last the brokers that failed or
// were slow a moment ago.
func (c *Client) addresses() []string {
	var first, last, all []string
	known, _ := c.known.Last()
	for _, b := range known.Brokers {
		if c.pool(b.Address).avoided.isRunning() {
			last = append(last, b.Address)
		} else {
			first = append(first, b.Address)
		}
	}
	for _, address := range slices.Concat(first, c.opts.BootstrapServers, last) {
		if !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// headStart is how long to wait for one address before trying the next one in parallel.
const headStart = time.Second

// addressResult is the cluster as described at one address, or why that failed.
type addressResult struct {
	ClusterInfo
	err error
	// fault explains err.
	fault *Fault
}

// firstToAnswer describes the cluster at the first address that responds. If none does, it returns a
// *ConnectError with a sentence for each address. If a broker rejects the credentials, no other is
// tried.
func (c *Client) firstToAnswer(ctx context.Context, addresses []string) (ClusterInfo, error) {
	if len(addresses) == 0 {
		return ClusterInfo{}, &ConnectError{Found: []string{"there is no bootstrap server"}, kind: "no bootstrap server", fix: "Set " + c.opts.SettingName(settingServers) + "."}
	}
	if err := c.unreachable.recent(); err != nil {
		return ClusterInfo{}, err
	}
	begin := time.Now()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan addressResult, len(addresses))
	try := func(address string) { c.background.Go(func() { results <- c.tryAddress(ctx, address) }) }
	try(addresses[0])
	faults := make(map[string]*Fault, len(addresses))
	for next := 1; len(faults) < len(addresses); {
		select {
		case r := <-results:
			if r.err == nil || errors.Is(r.err, ErrConnect) { // the credentials were rejected
				return r.ClusterInfo, r.err
			}
			faults[r.via] = r.fault
		case <-time.After(headStart):
		case <-ctx.Done():
			return ClusterInfo{}, context.Cause(ctx)
		}
		if next < len(addresses) {
			try(addresses[next])
			next++
		}
	}
	failed := c.connectError(addresses, faults)
	if time.Since(begin) >= slowFailure {
		c.unreachable.note(failed, keepSlowFailure)
	}
	return ClusterInfo{}, failed
}

// tryAddress describes the cluster at one address, within the request timeout.
func (c *Client) tryAddress(ctx context.Context, address string) addressResult {
	ctx, cancel := context.WithTimeoutCause(ctx, c.opts.RequestTimeout, errNoResponse)
	defer cancel()
	result := addressResult{}
	for {
		start, request := time.Now(), "ApiVersions"
		cn, err := c.connection(ctx, address)
		if err == nil {
			request = "DescribeCluster"
			result.ClusterInfo, err = c.describeCluster(ctx, cn)
		}
		logRequest(ctx, Broker{ID: -1, Address: address}, cn, request, 0, start, err)
		result.via, result.err = address, c.release(cn, err)
		var idle *idleError
		switch {
		case result.err == nil:
			return result
		case errors.As(result.err, &idle):
			// The broker has closed the idle connections.
			c.discardIdle(address)
			continue
		case cn != nil && IsClosed(err) && cn.login.expiry() != "":
			err = c.explainLogin(cn.login, err)
		case cn != nil:
			err = c.explainDescribeCluster(ctx, address, err)
		}
		result.fault = c.faultOf(request, err)
		return result
	}
}

// connectError returns one error for all addresses. The kind and the remedy are those of the first
// server that answered, because its address is most likely right, or else of the first address.
func (c *Client) connectError(addresses []string, faults map[string]*Fault) *ConnectError {
	var sentences []string
	main := faults[addresses[0]]
	for _, a := range addresses {
		sentences = append(sentences, a+": "+faults[a].Found)
		if !main.isOfServer() && faults[a].isOfServer() {
			main = faults[a]
		}
	}
	failed := &ConnectError{Found: slices.Compact(sentences), kind: main.Kind, fix: c.remedy(main)}
	if main.isOfServer() {
		failed.Err = ErrSettings
	}
	return failed
}
