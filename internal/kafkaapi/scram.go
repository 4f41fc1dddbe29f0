// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opDescribeScram = api{name: "DescribeUserScramCredentials", key: 50, acl: "DESCRIBE", onCluster: true}
	opAlterScram    = api{
		name: "AlterUserScramCredentials", key: 51, acl: "ALTER", onCluster: true, forwarded: true,
	}
)

// ScramCredential identifies a SCRAM credential. A user has at most one for each mechanism.
type ScramCredential struct {
	User string
	// Mechanism is MechanismScramSHA256 or MechanismScramSHA512.
	Mechanism Mechanism
}

// String returns the credential for messages: `the SCRAM-SHA-512 credential of user "alice"`.
func (s ScramCredential) String() string {
	return fmt.Sprintf("the %s credential of user %q", s.Mechanism, s.User)
}

// scramMechanisms are in the order of their numbers in Kafka's protocol. The first is "unknown".
var scramMechanisms = []Mechanism{"", MechanismScramSHA256, MechanismScramSHA512}

func (s ScramCredential) number() sarama.ScramMechanismType {
	return sarama.ScramMechanismType(slices.Index(scramMechanisms, s.Mechanism))
}

// ScramIterations returns the number of iterations of a credential, 0 if it does not exist. All
// callers of a refresh share one DescribeUserScramCredentials.
func (c *Client) ScramIterations(ctx context.Context, credential ScramCredential) (int32, error) {
	result, _, err := c.scram.get(ctx, credential)
	return result.iterations, cmp.Or(err, result.err)
}

// AllScramCredentials returns the number of iterations of all credentials that one broker lists. It
// shares the request of ScramIterations. It fails if the broker cannot describe one of the users.
func (c *Client) AllScramCredentials(ctx context.Context) (map[ScramCredential]int32, error) {
	listed, err := c.scram.one.Get(ctx, listingMaxAge)
	if err != nil {
		return nil, err
	}

	all := make(map[ScramCredential]int32, len(listed))
	for credential, result := range listed {
		if result.err != nil {
			return nil, result.err
		}
		all[credential] = result.iterations
	}
	return all, nil
}

// ScramLookup returns the number of iterations of a credential, 0 if it does not exist, or the error of its user.
type ScramLookup func(ScramCredential) (int32, error)

// ScramSnapshot is AllScramCredentials for callers that ask about single users, and do not need the others.
func (c *Client) ScramSnapshot(ctx context.Context) (ScramLookup, error) {
	listed, err := c.scram.one.Get(ctx, listingMaxAge)
	return func(credential ScramCredential) (int32, error) {
		return listed[credential].iterations, listed[credential].err
	}, err
}

// SetScramCredential creates a credential, or replaces its password and iterations. It returns when
// all live brokers list it.
func (c *Client) SetScramCredential(ctx context.Context, credential ScramCredential, iterations int32, password string) error {
	salt := []byte(rand.Text())
	return cmp.Or(c.scramWrites.Do(ctx, scramWrite{ScramCredential: credential, iterations: iterations, salt: salt, password: []byte(password)}))
}

// DeleteScramCredential deletes a credential and returns when no live broker lists it. One that does
// not exist is a success.
func (c *Client) DeleteScramCredential(ctx context.Context, credential ScramCredential) error {
	return cmp.Or(c.scramWrites.Do(ctx, scramWrite{ScramCredential: credential}))
}

// maxScramWrites in one request is Terraform's default parallelism. Sarama hashes the passwords while it
// encodes the request, which counts towards the request timeout. It sends only the hashes.
const maxScramWrites = 10

// scramWrite is one credential in a batch of AlterUserScramCredentials.
type scramWrite struct {
	ScramCredential
	// iterations is 0 for a deletion.
	iterations     int32
	salt, password []byte
}

// writeScram writes credentials, and once more those that no broker shows. A broker can lose a new credential if it
// learns of it together with the removal of the last other one of its mechanism (ScramDelta.apply, Kafka 4.4).
func (c *Client) writeScram(ctx context.Context, writes []scramWrite) []error {
	defer c.scram.forget()

	errs := c.sendScram(ctx, writes)
	(&confirmation[scramWrite]{client: c, read: c.readWrittenScram}).run(ctx, writes, errs)

	var lost []int
	for i, err := range errs {
		if errors.Is(err, ErrNeverShown) && writes[i].iterations > 0 {
			lost = append(lost, i)
		}
	}
	if len(lost) == 0 || ctx.Err() != nil {
		return errs
	}

	for i, err := range c.rewriteScram(ctx, convert(lost, func(i int) scramWrite { return writes[i] })) {
		errs[lost[i]] = err
	}
	return errs
}

// rewriteScram repeats writes. It waits less than the first time, because a slow broker has had its time.
func (c *Client) rewriteScram(ctx context.Context, writes []scramWrite) []error {
	errs := c.sendScram(ctx, writes)

	ctx, cancel := context.WithTimeout(ctx, otherWritesTimeout)
	defer cancel()
	(&confirmation[scramWrite]{client: c, read: c.readWrittenScram}).run(ctx, writes, errs)
	return errs
}

func (c *Client) sendScram(ctx context.Context, writes []scramWrite) []error {
	defer c.lockUsers()()

	return writer[scramWrite, *sarama.AlterUserScramCredentialsResponse]{
		client: c, request: alterScramRequest, errorOf: alterScramError,
	}.run(ctx, writes)
}

func (c *Client) readWrittenScram(ctx context.Context, broker transport.Target, writes []scramWrite) (func(scramWrite) bool, error) {
	listed, err := c.describeScram(ctx, broker, convert(writes, func(w scramWrite) string { return w.User }))
	for _, result := range listed {
		// A cluster that ignores a write may have no result for its user. That must not pass as a failed read.
		if !errors.Is(result.err, errMissing) {
			err = cmp.Or(err, result.err)
		}
	}
	return func(w scramWrite) bool { return listed[w.ScramCredential].iterations == w.iterations }, err
}

func alterScramRequest(todo []scramWrite) transport.Request[*sarama.AlterUserScramCredentialsResponse] {
	r := &sarama.AlterUserScramCredentialsRequest{}
	for _, w := range todo {
		if w.iterations == 0 {
			r.Deletions = append(r.Deletions, sarama.AlterUserScramCredentialsDelete{Name: w.User, Mechanism: w.number()})
			continue
		}
		r.Upsertions = append(r.Upsertions, sarama.AlterUserScramCredentialsUpsert{
			Name: w.User, Mechanism: w.number(), Iterations: w.iterations, Salt: w.salt, Password: w.password,
		})
	}
	return transport.Request[*sarama.AlterUserScramCredentialsResponse]{
		To: transport.ToController, Entities: len(todo), Write: true, Message: alterScramMessage(r),
	}
}

func alterScramError(w scramWrite, _ int, response *sarama.AlterUserScramCredentialsResponse) error {
	found, ok := find(response.Results, func(r *sarama.AlterUserScramCredentialsResult) bool { return r.User == w.User })
	r := orZero(found)
	if w.iterations == 0 && int16(r.ErrorCode) == kerr.ResourceNotFound.Code {
		return nil
	}
	return outcome(opAlterScram, w.ScramCredential, ok, r.ErrorCode, r.ErrorMessage)
}

// scramResult has the iterations of a credential, or the reason why it is not known whether the credential exists.
type scramResult struct {
	iterations int32
	err        error
}

// describeScram returns the credentials of distinct users, or of all if no users are given. Only listScram
// has the real names of all.
func (c *Client) describeScram(ctx context.Context, to transport.Target, users []string) (map[ScramCredential]scramResult, error) {
	// Sarama sends an empty list, not null, to which brokers do not respond if the principal lacks DESCRIBE (Kafka 4.4).
	r := &sarama.DescribeUserScramCredentialsRequest{}
	for _, user := range users {
		r.DescribeUsers = append(r.DescribeUsers, sarama.DescribeUserScramCredentialsRequestUser{Name: user})
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeUserScramCredentialsResponse]{
		Message: describeScramMessage(r), To: to, Entities: len(users),
	})
	if err == nil {
		err = outcome(opDescribeScram, Entity{}, true, response.ErrorCode, response.ErrorMessage)
	}
	if err != nil {
		return nil, err
	}
	return scramResults(response, users), nil
}

// scramResults converts a response to a request for these users. The error of a user is that of all its mechanisms.
func scramResults(response *sarama.DescribeUserScramCredentialsResponse, users []string) map[ScramCredential]scramResult {
	listed, errs := map[ScramCredential]scramResult{}, map[string]error{}
	for _, user := range users {
		errs[user] = errMissing
	}

	for _, user := range response.Results {
		delete(errs, user.User)
		if code := int16(user.ErrorCode); code != 0 && code != kerr.ResourceNotFound.Code {
			errs[user.User] = outcome(opDescribeScram, Entity{}, true, code, user.ErrorMessage)
		}
		for _, info := range user.CredentialInfos {
			if i := int(info.Mechanism); i >= 0 && i < len(scramMechanisms) {
				listed[ScramCredential{User: user.User, Mechanism: scramMechanisms[i]}] = scramResult{iterations: info.Iterations}
			}
		}
	}

	for user, err := range errs {
		err = fmt.Errorf("%s of user %q: %w", opDescribeScram, user, err)
		for _, mechanism := range scramMechanisms[1:] {
			listed[ScramCredential{User: user, Mechanism: mechanism}] = scramResult{err: err}
		}
	}
	return listed
}

func describeScramMessage(
	r *sarama.DescribeUserScramCredentialsRequest,
) transport.Message[*sarama.DescribeUserScramCredentialsResponse] {
	send := func(call transport.Call) (*sarama.DescribeUserScramCredentialsResponse, error) {
		r.Version = call.Version
		return call.Broker.DescribeUserScramCredentials(r)
	}
	throttle := func(r *sarama.DescribeUserScramCredentialsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDescribeScram, send, throttle)
}

func alterScramMessage(
	r *sarama.AlterUserScramCredentialsRequest,
) transport.Message[*sarama.AlterUserScramCredentialsResponse] {
	send := func(call transport.Call) (*sarama.AlterUserScramCredentialsResponse, error) {
		r.Version = call.Version
		return call.Broker.AlterUserScramCredentials(r)
	}
	throttle := func(r *sarama.AlterUserScramCredentialsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opAlterScram, send, throttle)
}

func (c *Client) newScramListing() *listing[ScramCredential, scramResult] {
	return c.newListing("listing the SCRAM credentials of the Kafka cluster", c.listScram)
}

func (c *Client) newScramBatcher() *batching.Batcher[scramWrite, error] {
	b := c.newBatcher(opAlterScram, c.writeScram)
	b.Fit = atMost[scramWrite](maxScramWrites)
	// Kafka rejects a request that has a user twice, even with two mechanisms.
	b.Key = func(w scramWrite) any { return w.User }
	return b
}
