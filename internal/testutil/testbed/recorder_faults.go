// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

var errLost = errors.New("the answer is lost on purpose")

type verdictKind int

const (
	forward verdictKind = iota
	closeConnection
	noAnswer
	loseAnswer
	ownAnswer
)

// Verdict is the handling of a request.
type Verdict struct {
	kind     verdictKind
	response kmsg.Response
	edit     func(kmsg.Response)
}

func (v Verdict) forwards() bool { return v.kind == forward || v.kind == loseAnswer }

// Forward forwards the request and its response. It is the zero Verdict.
func Forward() Verdict { return Verdict{} }

// CloseConnection closes the connection of the client. The broker does not receive the request.
func CloseConnection() Verdict { return Verdict{kind: closeConnection} }

// NoAnswer sends no response to this and all later requests of the connection. The broker does not
// receive the request.
func NoAnswer() Verdict { return Verdict{kind: noAnswer} }

// LoseAnswer forwards the request, but closes the connection of the client instead of forwarding
// the response.
func LoseAnswer() Verdict { return Verdict{kind: loseAnswer} }

// Answer sends this response to the client. The broker does not receive the request. The type must
// match the ResponseKind of the request.
func Answer(response kmsg.Response) Verdict { return Verdict{kind: ownAnswer, response: response} }

// EditAnswer forwards the request and changes its response, for example to another error code.
func EditAnswer(edit func(kmsg.Response)) Verdict { return Verdict{edit: edit} }

type interceptor struct {
	judge func(Request) Verdict
}

// Intercept calls the function for every request until stop is called. Calls may be concurrent. The
// function that was added last is called first, and the first verdict other than [Forward] is used.
func (r *Recorder) Intercept(judge func(Request) Verdict) (stop func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	added := &interceptor{judge: judge}
	r.intercepts = append(r.intercepts, added)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.intercepts = slices.DeleteFunc(r.intercepts, func(i *interceptor) bool { return i == added })
	}
}

// Next applies the verdict to the next request with an API key.
func (r *Recorder) Next(key int16, verdict Verdict) {
	used := make(chan struct{}, 1)
	used <- struct{}{}
	r.Intercept(func(q Request) Verdict {
		if q.Key != key {
			return Forward()
		}
		select {
		case <-used:
			return verdict
		default:
			return Forward()
		}
	})
}

// judge returns the verdict for a request to a broker.
func (r *Recorder) judge(p *brokerProxy, q Request) Verdict {
	if p.isHung() {
		return NoAnswer()
	}
	r.mu.Lock()
	judges := slices.Clone(r.intercepts)
	r.mu.Unlock()
	for _, i := range slices.Backward(judges) {
		if v := i.judge(q); v.kind != forward || v.edit != nil {
			return v
		}
	}
	return Forward()
}

// Hang makes the proxy of a broker accept connections and requests without sending responses.
func (r *Recorder) Hang(broker int) error {
	p, err := r.existing(broker)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hung = true
	return nil
}

// Refuse closes all connections to a broker and rejects new ones, as if the broker did not run.
func (r *Recorder) Refuse(broker int) error {
	p, err := r.existing(broker)
	if err != nil {
		return err
	}
	p.reject()
	return nil
}

// Heal reverts [Recorder.Hang] and [Recorder.Refuse]. It closes connections that wait for a response.
func (r *Recorder) Heal(broker int) error {
	p, err := r.existing(broker)
	if err != nil {
		return err
	}
	p.mu.Lock()
	wasHung := p.hung
	p.hung = false
	if wasHung {
		for c := range p.connections {
			c.close()
		}
	}
	p.mu.Unlock()
	return p.listen()
}

func (r *Recorder) existing(broker int) (*brokerProxy, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p, ok := r.proxies[broker]; ok {
		return p, nil
	}
	return nil, fmt.Errorf("the recorder has no broker %d", broker)
}
