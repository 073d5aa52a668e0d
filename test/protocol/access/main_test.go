// Package access tests the access policy from outside, through the protocol of in-process servers: a matrix of every
// action, kind of actor and restriction, and random sequences of moderation steps.
//
// The expectations follow the prose in docs/, and are written without the policy's rules or the generated permission
// table. Keep it that way: a copy of the rules would repeat their mistakes.
package access

import (
	"context"
	"errors"
	"flag"
	"testing"

	"hubbub/internal/task"
	"hubbub/server"
	"hubbub/service/media/phone"
	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/contract"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

type object = map[string]any

const (
	tea      = "tea" // the room that the tests are about
	password = "correct horse"
)

// TestMain has rapid do fewer and longer runs than by default, since each starts a cluster. Short mode takes a fifth of
// the runs and half of the steps, and the command line overrides both.
func TestMain(m *testing.M) {
	if err := errors.Join(flag.Set("rapid.checks", "30"), flag.Set("rapid.steps", "50")); err != nil {
		panic(err)
	}
	m.Run()
}

// unchecked returns an endpoint that skips the validation against the specification, which would take most of the time.
func unchecked(s *inprocess.Server) testclient.Endpoint {
	at := s.WithAcks()
	if checking, is := at.HTTP.Transport.(contract.HTTP); is {
		at.HTTP.Transport = checking.RoundTripper
	}
	at.CheckContract = false
	return at
}

// withPhones gives a server a trunk on which nobody answers.
func withPhones(cfg *server.Config) {
	cfg.Phone = phone.Settings{
		Agent:        silentTrunk{},
		Numbers:      []string{"+1 555 0199"},
		DialPrefixes: []string{"+1555"},
		MaxCalls:     20,
		MaxOutgoing:  4,
	}
}

type silentTrunk struct{}

func (silentTrunk) Trunk() telephony.URI                        { return telephony.URI{Host: "127.0.0.1"} }
func (silentTrunk) Register(context.Context)                    {}
func (silentTrunk) Registered() bool                            { return true }
func (silentTrunk) Start(*task.Group, func(telephony.Incoming)) {}
func (silentTrunk) Drain()                                      {}
func (silentTrunk) SetTrace(bool)                               {}
func (silentTrunk) Close()                                      {}

func (silentTrunk) Dial(context.Context, string) (telephony.Call, error) {
	return telephony.Call{}, telephony.ErrNoAnswer
}
