// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Client sends admin requests to one cluster. All resources of a plan or apply share it, and the
// requests of concurrent calls are sent together.
type Client struct {
	transport *transport.Client
	exposed   bool

	topicNames *batching.Cached[[]string]
	cordoned   *batching.Cached[[]int32]
	// brokerFactor is the default.replication.factor of a broker.
	brokerFactor *batching.Cached[int]

	acls   *listing[ACL, bool]
	quotas *listing[QuotaEntity, Quotas]
	// scram has the iterations of each credential. Kafka returns nothing else about them.
	scram *listing[ScramCredential, scramResult]

	aclWrites     *batching.Batcher[aclWrite, error]
	quotaChanges  *batching.Batcher[quotaChange, error]
	scramWrites   *batching.Batcher[scramWrite, error]
	configs       *batching.Batcher[configsRequest, EntityConfigs]
	alterations   *batching.Batcher[alteration, error]
	creations     *batching.Batcher[creation, error]
	deletions     *batching.Batcher[deletion, error]
	topics        *batching.Batcher[string, TopicDescription]
	states        *batching.Batcher[string, TopicState]
	reassignments *batching.Batcher[struct{}, reassignmentsResult]
	logDirs       *batching.Batcher[logDirsRequest, BrokerLogDirs]

	// userWrites is the lock of lockUsers.
	userWrites sync.Mutex

	hasManyACLs atomic.Bool
	moves       moveHistory
	recentDirs  recentLogDirs
	standIns    standIns
	remoteReads remoteReads
	// reportedSpace has the IDs for HasReportedSpace.
	reportedSpace sync.Map

	prefetchedStates *batching.Prefetch[TopicState]
	prefetchMu       sync.Mutex
	// prefetchedConfigs has a prefetch for each set of options.
	prefetchedConfigs map[string]*batching.Prefetch[EntityConfigs]
	// expected returns the names given to ExpectTopics. It is nil in a plan or apply.
	expected func(context.Context) ([]string, error)
}

// workers is how many batches of one kind are in progress to one broker. With two, a request waits
// for less than one round trip before it is sent.
const workers = 2

// NewClient returns a client that has not connected yet.
func NewClient(opts Options) *Client {
	c := &Client{
		transport: transport.New(opts),
		exposed:   opts.TLS == nil && slices.ContainsFunc(opts.BootstrapServers, IsRemote),
	}

	c.topicNames = c.newCached("listing the topics of the Kafka cluster", c.userTopics)
	c.cordoned = c.newCached("listing the cordoned brokers", c.describeCordons)
	c.brokerFactor = c.newCached("reading the defaults of a broker", c.describeBrokerFactor)

	c.acls, c.aclWrites = c.newACLListing(), c.newACLBatcher()
	c.quotas, c.quotaChanges = c.newQuotaListing(), c.newQuotaBatcher()
	c.scram, c.scramWrites = c.newScramListing(), c.newScramBatcher()
	c.configs, c.alterations = c.newConfigsBatcher(), c.newAlterationBatcher()
	c.creations, c.deletions = c.newCreationBatcher(), c.newDeletionBatcher()
	c.topics, c.states = c.newTopicBatcher(), c.newTopicStateBatcher()
	c.reassignments, c.logDirs = c.newReassignmentsBatcher(), c.newLogDirsBatcher()

	c.initStandIns()
	c.recentDirs.series = map[int32]*logDirReads{}
	c.prefetchedStates = c.newTopicStatePrefetch()
	c.prefetchedConfigs = map[string]*batching.Prefetch[EntityConfigs]{}
	return c
}

// newCached returns a value that all callers share. doing describes fetch for the error of a call whose context ended.
func (c *Client) newCached[Value any](doing string, fetch func(context.Context) (Value, error)) *batching.Cached[Value] {
	return &batching.Cached[Value]{Doing: doing, Start: c.transport.Start, Fetch: fetch}
}

// newBatcher returns a batcher for a request that any broker can process. Its batches have no limit yet.
func (c *Client) newBatcher[Request, Response any](
	op api, send func(context.Context, []Request) []Response,
) *batching.Batcher[Request, Response] {
	return &batching.Batcher[Request, Response]{
		Doing:   waiting[Request](op),
		Workers: workers,
		Start:   c.transport.Start,
		Send:    send,
	}
}

// IsExposed reports whether requests cross a network without TLS.
func (c *Client) IsExposed() bool { return c.exposed }

// IsRemote reports whether an address, host:port, is not on the loopback interface.
func IsRemote(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip, _ := netip.ParseAddr(host)
	return err == nil && !strings.EqualFold(host, "localhost") && !ip.IsLoopback()
}

// atMost is a limit for the number of requests in a batch.
func atMost[Request any](n int) func([]Request) int {
	return func(waiting []Request) int { return min(len(waiting), n) }
}

// waitingFor describes a request for the error of a call whose context ended.
func waitingFor(to transport.Target, request api) string {
	if id, only := to.BrokerID(); only {
		return fmt.Sprintf("waiting for broker %d to answer %s", id, request)
	}
	return "waiting for a broker to answer " + request.name
}

// waiting is waitingFor for requests that any broker can process.
func waiting[Request any](request api) func(Request) string {
	return func(Request) string { return waitingFor(transport.Target{}, request) }
}

// Close ends all connections and all calls that are in progress.
func (c *Client) Close() error { return c.transport.Close() }

// CloseIdle closes the connections that no request uses. The next request opens a new one.
func (c *Client) CloseIdle() { c.transport.CloseIdle() }

// These types belong to the package transport, which only this package imports.
type (
	// Options has the addresses, TLS and credentials of a Client.
	Options = transport.Options
	// SASL has the credentials of connections.
	SASL = transport.SASL
	// Mechanism is Kafka's name of a SASL mechanism.
	Mechanism = transport.Mechanism
	// Token is a token of OAUTHBEARER.
	Token = transport.Token
	// TokenSource returns tokens.
	TokenSource = transport.TokenSource
	// Kerberos has the credentials of GSSAPI.
	Kerberos = transport.Kerberos
	// Broker is a broker of the cluster.
	Broker = transport.Broker
	// Cluster is the cluster's id and its live brokers.
	Cluster = transport.Cluster
	// Fault is why a connection failed, with the setting that corrects it.
	Fault = transport.Fault
	// BrokerError means that a broker did not process a request.
	BrokerError = transport.BrokerError
	// ConnectError means that the client cannot use the cluster.
	ConnectError = transport.ConnectError
)

// Defaults of Options.
const (
	DefaultClientID       = transport.DefaultClientID
	DefaultRequestTimeout = transport.DefaultRequestTimeout
)

// The supported SASL mechanisms.
const (
	MechanismPlain       = transport.MechanismPlain
	MechanismScramSHA256 = transport.MechanismScramSHA256
	MechanismScramSHA512 = transport.MechanismScramSHA512
	MechanismOAuthBearer = transport.MechanismOAuthBearer
	MechanismGSSAPI      = transport.MechanismGSSAPI
)

// Remedy returns the sentence that says how to correct a failed connection, a problem with the controllers or
// brokers that are away, empty for every other error.
func Remedy(err error) string {
	if away, ok := errors.AsType[*BrokersAwayError](err); ok {
		return away.remedy()
	}
	return cmp.Or(controllerRemedy(err), transport.Remedy(err))
}

// SplitConnectText splits the text of a ConnectError into the kind of problem and the detail. These errors are
// the same for all resources.
func SplitConnectText(text string) (kind, found string, ok bool) {
	return transport.SplitConnectText(text)
}

// TokenExpiry returns the claim exp of a JWT, and the zero time for a token without it.
func TokenExpiry(token string) time.Time { return transport.TokenExpiry(token) }
