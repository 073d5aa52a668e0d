// Package testclient provides protocol-level test clients that record the notifications, audio and video they receive.
// The server may be a process, a cluster node or an in-process handler.
package testclient

import (
	"context"
	"maps"
	"net"
	"net/http"
	"strings"
	"testing"

	"hubbub/signaling/client"
	"hubbub/test/helpers/contract"
	"hubbub/test/helpers/wait"
)

// Endpoint describes how to reach a server. Only URL is required.
type Endpoint struct {
	URL    string      // http://host:port, without a trailing slash
	Header http.Header // of all requests
	// HTTP is the client for HTTP API requests.
	HTTP *http.Client
	// NetDial replaces TCP.
	NetDial func(ctx context.Context, network, address string) (net.Conn, error)
	// Settle waits until all messages in flight have arrived. It is nil if that cannot be known.
	Settle func()
	// Acks makes clients acknowledge whispers on receipt.
	Acks bool
	// CheckContract validates all frames against the OpenRPC document.
	CheckContract bool
}

func (p Endpoint) settle() {
	if p.Settle != nil {
		p.Settle()
	}
}

// From sets the client IP through X-Forwarded-For. The server must trust loopback proxies.
func (p Endpoint) From(address string) Endpoint { return p.with("X-Forwarded-For", address) }

// WithAcks returns an endpoint whose clients acknowledge whispers immediately.
func (p Endpoint) WithAcks() Endpoint {
	p.Acks = true
	return p
}

func (p Endpoint) with(name, value string) Endpoint {
	header := make(http.Header)
	maps.Copy(header, p.Header)
	header.Set(name, value)
	p.Header = header
	return p
}

// WebSocket returns the signaling URL.
func (p Endpoint) WebSocket() string { return "ws" + strings.TrimPrefix(p.URL, "http") + "/v1/signal" }

// HTTPClient returns an HTTP API client. token may be empty or a resume token.
func (p Endpoint) HTTPClient(token string) client.HTTP {
	return client.HTTP{URL: p.URL, Client: p.HTTP, Token: token, Header: p.Header}
}

// Dial opens an unauthenticated connection that closes with the test. ctx applies only to the handshake.
func (p Endpoint) Dial(ctx context.Context, t testing.TB, o client.Options) (*Person, error) {
	t.Helper()
	person := &Person{T: t, At: p, received: newRecorder(), dialled: make(chan struct{})}
	also := o.OnNotification
	o.OnNotification = func(n client.Notification) {
		person.onNotification(n)
		if also != nil {
			also(n)
		}
	}
	if o.NetDial == nil {
		o.NetDial = p.NetDial
	}
	if p.CheckContract && o.OnFrame == nil {
		o.OnFrame = contract.New(t).Frame
	}
	header := p.Header.Clone()
	for name, values := range o.Header {
		if header == nil {
			header = make(http.Header)
		}
		header[name] = values
	}
	o.Header = header
	c, err := client.Dial(ctx, p.WebSocket(), o)
	if err != nil {
		return nil, err
	}
	person.Client = c
	close(person.dialled)
	t.Cleanup(c.Abort)
	return person, nil
}

// MustDial is like Dial but fails the test on error.
func (p Endpoint) MustDial(t testing.TB) *Person {
	t.Helper()
	person, err := p.Dial(wait.Context(t), t, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return person
}

// Connect dials and authenticates, failing the test on error.
func (p Endpoint) Connect(t testing.TB, params client.ConnectParams) *Person {
	t.Helper()
	person := p.MustDial(t)
	person.MustConnect(params)
	return person
}

// Guest connects as a guest.
func (p Endpoint) Guest(t testing.TB, name string) *Person {
	t.Helper()
	return p.Connect(t, client.ConnectParams{Name: name})
}

// Member connects with an access token; see [Token].
func (p Endpoint) Member(t testing.TB, user string, more Grants) *Person {
	t.Helper()
	return p.Connect(t, client.ConnectParams{Token: Token(t, user, more)})
}

// ConnectErrorCode returns the error code of a connect request, or 0 on success.
func (p Endpoint) ConnectErrorCode(t testing.TB, params client.ConnectParams) int {
	t.Helper()
	_, err := p.MustDial(t).Connect(wait.Context(t), params)
	if err != nil && client.Code(err) == 0 {
		t.Fatal(err)
	}
	return client.Code(err)
}

// Exclusive connects a session that opts in to one voice session per user. resume may be empty.
func (p Endpoint) Exclusive(t testing.TB, user, resume string) *Person {
	t.Helper()
	person := p.MustDial(t)
	params := map[string]any{"token": Token(t, user, nil), "resume": resume, "exclusive": true}
	person.MustCall("connect", params, &person.Hello)
	return person
}
