// Package client is the Go client of Hubbub's protocol (docs/protocol), for bots, backends and tests.
// docs/integrate/go-client.md shows how to add it to a module.
//
// A [Client] from [Dial] is one WebSocket connection. Its typed methods ([Client.Connect],
// [Client.Join], [Client.Chat], …) wrap [Client.Call], and notifications arrive at
// [Options.OnNotification]. A [Media] is one PeerConnection with a microphone and some slots. It is
// separate from the Client because audio outlives a broken WebSocket: after a resume, the same Media
// continues with another Client. [RunBot] provides a Client that reconnects by itself.
//
// The protocol's structs are generated from the server's. Their comments call fields by their JSON names, and a field
// that is absent or null in JSON is zero or nil.
//
//	engine, err := client.NewEngine(client.EngineConfig{})
//	if err != nil {
//		return err
//	}
//	media, err := engine.NewMedia(client.MediaConfig{Music: true})
//	if err != nil {
//		return err
//	}
//	defer media.Close()
//	c, err := client.Dial(ctx, "ws://127.0.0.1:8080/v1/signal", client.Options{})
//	if err != nil {
//		return err
//	}
//	defer c.Leave()
//	if _, err := c.Connect(ctx, client.ConnectParams{Name: "Ada"}); err != nil {
//		return err
//	}
//	if _, err := media.Join(ctx, c, client.JoinParams{Room: "tea"}); err != nil {
//		return err
//	}
//	return media.Play(ctx, file)
//
// An [Encryption] in the JoinParams joins an end-to-end encrypted room.
//
// With MediaConfig's Camera, Screen and VideoSlots, a Media also sends and receives synthetic VP8
// video ([VideoSender]), whose receiver checks that each frame is decodable (package vp8).
//
// The package implements the signaling protocol independently of the server, so that a mistake in one
// is not a mistake in both.
package client

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// Subprotocol is the WebSocket subprotocol of version 1.
const Subprotocol = "hubbub.v1"

const (
	defaultWriteTimeout     = 10 * time.Second
	defaultHandshakeTimeout = 10 * time.Second // if the context has no deadline
	// The protocol limits only client frames. This guards against a broken server and exceeds the largest room
	// snapshot.
	maxFrame = 16 << 20
)

// Options configure a connection. The zero value is ready to use.
type Options struct {
	// Header is sent with the handshake, for example an Origin.
	Header http.Header
	// Subprotocols are offered in the handshake. nil means [Subprotocol], and an empty slice none.
	Subprotocols []string
	// OnNotification receives each notification in order. It runs on the reader goroutine, so it must not block or wait
	// for a call on the same Client. If nil, notifications are dropped.
	OnNotification func(Notification)
	// OnFrame, if set, observes each text frame sent or received. It must not block or retain frame.
	OnFrame func(sent bool, frame []byte)
	// OnAudio receives the binary frames that follow `open_audio`, under the rules of OnNotification.
	OnAudio func(frame []byte)
	// NetDial replaces the TCP dialer, for proxies or other source addresses.
	NetDial func(ctx context.Context, network, addr string) (net.Conn, error)
	// TLS configures the client, for example with a private certificate authority.
	TLS *tls.Config
	// WriteTimeout limits sending one frame, after which the connection is broken. 0 means 10 s.
	WriteTimeout time.Duration
	// AllowKeyLinks permits requests that give the server a room's key. Otherwise they fail with [ErrKeyLink].
	AllowKeyLinks bool
}

// Client is one WebSocket connection to a server, or for [RunBot] a session that spans several. All
// methods are safe for concurrent use.
type Client struct {
	// session is set for RunBot. Such a Client delegates to the session's connections, and uses only err, done and
	// bitrateCap itself.
	session    *session
	bitrateCap atomic.Pointer[ThinnedEvent] // the latest sound_thinned event

	user           atomic.Pointer[string]    // the ID from Connect
	chosenName     atomic.Pointer[string]    // the name that Connect asked for
	grants         atomic.Pointer[Grants]    // as of Connect
	keyed, joining atomic.Pointer[keyedRoom] // the encrypted room that the connection is in, and one that it is joining

	conn         *websocket.Conn
	onNotify     func(Notification)
	onAudio      func([]byte)
	onFrame      func(sent bool, frame []byte)
	allowKeys    bool
	writeTimeout time.Duration
	idleTimeout  time.Duration // closes a silent connection; 0 disables it

	writing sync.Mutex // gorilla allows one writer at a time

	mu      sync.Mutex
	lastID  int64
	pending map[int64]chan response
	err     error // why the connection ended; set before done is closed

	done chan struct{} // closed when the reader goroutine exits
}

type request struct {
	JSONRPC string `json:"jsonrpc"`
	ID      *int64 `json:"id,omitempty"`
	Method  string `json:"method"`
	Params  any    `json:"params,omitempty"`
}

type response struct {
	ID             *int64
	Method         string
	Params, Result json.RawMessage // unvalidated slices of the frame
	Error          *Error
}

// Dial connects to url (ws:// or wss://) and starts reading. ctx applies only to the handshake, which times out after
// 10 s if ctx has no deadline. An HTTP error response is returned as a [*HandshakeError]. The caller must call Close or
// Abort.
func Dial(ctx context.Context, url string, o Options) (*Client, error) {
	return dial(ctx, url, o, 0)
}

func dial(ctx context.Context, url string, o Options, idleTimeout time.Duration) (*Client, error) {
	if err := checkTexts(url); err != nil && !o.AllowKeyLinks {
		return nil, fmt.Errorf("dialling: %w", err)
	}
	if o.Subprotocols == nil {
		o.Subprotocols = []string{Subprotocol}
	}
	dialer := websocket.Dialer{
		Subprotocols:    o.Subprotocols,
		NetDialContext:  o.NetDial,
		TLSClientConfig: o.TLS,
	}
	if _, bounded := ctx.Deadline(); !bounded {
		dialer.HandshakeTimeout = defaultHandshakeTimeout
	}
	conn, resp, err := dialer.DialContext(ctx, url, o.Header)
	if err != nil {
		if resp != nil {
			_ = resp.Body.Close() // gorilla has already read it
			return nil, &HandshakeError{Status: resp.StatusCode}
		}
		return nil, fmt.Errorf("dialling %s: %w", url, err)
	}
	conn.SetReadLimit(maxFrame)
	c := &Client{
		conn:         conn,
		onNotify:     o.OnNotification,
		onFrame:      o.OnFrame,
		onAudio:      o.OnAudio,
		allowKeys:    o.AllowKeyLinks,
		writeTimeout: o.WriteTimeout,
		idleTimeout:  idleTimeout,
		pending:      make(map[int64]chan response),
		done:         make(chan struct{}),
	}
	if c.writeTimeout == 0 {
		c.writeTimeout = defaultWriteTimeout
	}
	pong := conn.PingHandler()
	conn.SetPingHandler(func(data string) error {
		c.extendDeadline()
		return pong(data)
	})
	go c.read()
	return c, nil
}

// connection returns the Client that has the socket: c, or its session's newest connection.
func (c *Client) connection() *Client {
	if c.session != nil {
		return c.session.latest().Client
	}
	return c
}

// Subprotocol returns the negotiated subprotocol, or "".
func (c *Client) Subprotocol() string { return c.connection().conn.Subprotocol() }

// Done is closed when the connection has ended, or for [RunBot] the session.
func (c *Client) Done() <-chan struct{} { return c.done }

// Err returns why the connection ended: a [*CloseError] if the server sent a close frame, otherwise the read error. It
// is nil while the connection is open.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Leave closes the connection with 1000, which leaves the room without a grace period. It waits up to the write timeout
// for the server to close its end.
func (c *Client) Leave() error { return c.Close(websocket.CloseNormalClosure, "left") }

// Close sends a close frame and waits up to the write timeout for the server's.
func (c *Client) Close(code int, reason string) error {
	if c.session != nil && code == websocket.CloseNormalClosure {
		c.session.cancel()
		<-c.done
		return nil
	}
	c = c.connection()
	deadline := time.Now().Add(c.writeTimeout)
	err := c.conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(code, reason), deadline)
	if err != nil && !errors.Is(err, websocket.ErrCloseSent) {
		c.Abort()
		return fmt.Errorf("sending the close frame: %w", err)
	}
	select {
	case <-c.done:
	case <-time.After(time.Until(deadline)):
		c.Abort()
	}
	return nil
}

// Abort drops the TCP connection without a close frame, like a network failure, and waits for the reader goroutine.
func (c *Client) Abort() {
	c = c.connection()
	_ = c.conn.Close() // the connection is discarded either way
	<-c.done
}

// Call sends a request and decodes the response into result. params and result may be nil. An error response is
// returned as an [*Error]. If the connection ends first, the error wraps that of Err.
func (c *Client) Call(ctx context.Context, method string, params, result any) error {
	if c.session != nil {
		conn, err := c.session.await(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", method, err)
		}
		c = conn
	}
	p, err := c.Start(method, params)
	if err != nil {
		return err
	}
	return p.Wait(ctx, result)
}

// object holds ad hoc params.
type object map[string]any

// invoke calls a method and returns its result.
func invoke[R any](ctx context.Context, c *Client, method string, params any) (result R, err error) {
	err = c.Call(ctx, method, params, &result)
	return result, err
}

// invokeField calls a method and returns one field of its result.
func invokeField[R any](ctx context.Context, c *Client, field, method string, params any) (found R, err error) {
	result, err := invoke[map[string]json.RawMessage](ctx, c, method, params)
	if err != nil || result[field] == nil {
		return found, err
	}
	if err := json.Unmarshal(result[field], &found); err != nil {
		return found, fmt.Errorf("%s: decoding the result: %w", method, err)
	}
	return found, nil
}

// Pending is a request awaiting its response.
type Pending struct {
	client *Client
	method string
	id     int64
	reply  chan response
}

// Start sends a request without waiting for the response, for pipelining. Call Wait exactly once on the result.
func (c *Client) Start(method string, params any) (*Pending, error) {
	c = c.connection()
	reply := make(chan response, 1)
	c.mu.Lock()
	if c.err != nil {
		defer c.mu.Unlock()
		return nil, fmt.Errorf("%s: %w", method, connectionError{c.err})
	}
	c.lastID++
	id := c.lastID
	c.pending[id] = reply
	c.mu.Unlock()

	if err := c.write(request{JSONRPC: "2.0", ID: &id, Method: method, Params: params}); err != nil {
		c.forget(id)
		return nil, fmt.Errorf("%s: %w", method, err)
	}
	return &Pending{client: c, method: method, id: id, reply: reply}, nil
}

// Wait waits for the response, like Call. A [json.RawMessage] result is not validated.
func (p *Pending) Wait(ctx context.Context, result any) error {
	var r response
	select {
	case r = <-p.reply:
	case <-p.client.done:
		select { // the response may have been the last frame
		case r = <-p.reply:
		default:
			return fmt.Errorf("%s: %w", p.method, connectionError{p.client.Err()})
		}
	case <-ctx.Done():
		p.client.forget(p.id)
		return fmt.Errorf("%s: waiting for the response: %w", p.method, ctx.Err())
	}
	if r.Error != nil {
		return r.Error
	}
	if result == nil {
		return nil
	}
	if raw, ok := result.(*json.RawMessage); ok {
		*raw = r.Result
		return nil
	}
	if err := json.Unmarshal(r.Result, result); err != nil {
		return fmt.Errorf("%s: decoding the result: %w", p.method, err)
	}
	return nil
}

// Notify sends a notification, which has no response.
func (c *Client) Notify(method string, params any) error {
	if err := c.connection().write(request{JSONRPC: "2.0", Method: method, Params: params}); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	return nil
}

// WriteFrame sends a raw frame (websocket.TextMessage or websocket.BinaryMessage), for testing how a server handles
// invalid input. It is not checked for room keys.
func (c *Client) WriteFrame(kind int, data []byte) error {
	c = c.connection()
	c.writing.Lock()
	defer c.writing.Unlock()
	if err := c.conn.SetWriteDeadline(time.Now().Add(c.writeTimeout)); err != nil {
		return fmt.Errorf("sending a frame: %w", connectionError{err})
	}
	if err := c.conn.WriteMessage(kind, data); err != nil {
		return fmt.Errorf("sending a frame: %w", connectionError{err})
	}
	return nil
}

func (c *Client) write(r request) error {
	data, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encoding: %w", err)
	}
	if !c.allowKeys {
		if err := checkJSON(data); err != nil {
			return err
		}
	}
	if c.onFrame != nil {
		c.onFrame(true, data)
	}
	return c.WriteFrame(websocket.TextMessage, data)
}

func (c *Client) forget(id int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, id)
}

// drain waits up to timeout until no call is pending.
func (c *Client) drain(ctx context.Context, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		c.mu.Lock()
		idle := len(c.pending) == 0 || c.err != nil
		c.mu.Unlock()
		if idle || sleep(ctx, 10*time.Millisecond) != nil {
			return
		}
	}
}

func (c *Client) extendDeadline() {
	if c.idleTimeout > 0 {
		_ = c.conn.SetReadDeadline(time.Now().Add(c.idleTimeout)) // if it fails, so does the next read
	}
}

func (c *Client) recordBitrateCap(n Notification) {
	var e ThinnedEvent
	if n.Method == methodThinned && n.Decode(&e) == nil {
		c.bitrateCap.Store(&e)
	}
}

func (c *Client) read() {
	defer close(c.done)
	for {
		c.extendDeadline()
		kind, reader, err := c.conn.NextReader()
		if err != nil {
			c.end(err)
			return
		}
		frame, err := c.receive(reader)
		if err != nil {
			c.end(err)
			return
		}
		if frame == nil {
			continue
		}
		if kind == websocket.BinaryMessage && c.onAudio != nil {
			c.onAudio(frame)
			continue
		}
		if c.onFrame != nil {
			c.onFrame(false, frame)
		}
		var r response
		if err := r.parse(frame); err != nil {
			c.end(fmt.Errorf("decoding a server frame: %w", err))
			return
		}
		if r.Method != "" {
			n := Notification{Method: r.Method, Params: r.Params}
			c.recordBitrateCap(n)
			c.followKeys(n)
			if c.onNotify != nil {
				c.onNotify(n)
			}
			continue
		}
		c.deliver(r)
	}
}

func (c *Client) deliver(r response) {
	if r.ID == nil {
		return // a response to a request without a readable ID, which nobody awaits
	}
	c.mu.Lock()
	reply := c.pending[*r.ID]
	delete(c.pending, *r.ID)
	c.mu.Unlock()
	if reply != nil {
		reply <- r
	}
}

func (c *Client) end(err error) {
	var closed *websocket.CloseError
	if errors.As(err, &closed) && closed.Code != websocket.CloseAbnormalClosure {
		err = &CloseError{Code: closed.Code, Reason: closed.Text}
	}
	c.mu.Lock()
	c.err = err
	c.mu.Unlock()
	_ = c.conn.Close() // gorilla has already replied to a close frame
}
