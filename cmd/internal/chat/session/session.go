// Package session maintains a chat connection to a server and reports its events.
//
//	s, err := session.Open(ctx, session.Config{Server: "https://example.org", Name: "Ada"})
//	channel, err := s.Enter(ctx, "tea", false)
//	post, err := s.Send(ctx, channel.ID, session.Draft{Text: "hello"})
//	for event := range s.Events() { … }
//
// A lost connection is resumed, and missed messages are then delivered once each. Requests wait for the new connection
// and take effect once. All strings from the server are sanitized for a terminal, except [Post.Raw].
package session

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"hubbub/internal/retry"
	"hubbub/internal/task"
	"hubbub/signaling/client"
)

const (
	// maxEvents is the event queue's capacity. On overflow the session reconnects and catches up at the reader's pace.
	maxEvents      = 2048
	connectTimeout = 15 * time.Second
	minBackoff     = 500 * time.Millisecond
	maxBackoff     = 15 * time.Second
	// The connection counts as lost if a ping gets no response within pingTimeout.
	pingInterval = 20 * time.Second
	pingTimeout  = 10 * time.Second
)

// Config holds the server address and credentials.
type Config struct {
	Server    string // such as https://example.org, without a trailing slash
	Token     string // device token, access token or invitation; "" for a guest
	Name      string // guest name
	Device    string // device token, if Token is an invitation
	Program   client.Agent
	Automatic bool // marks messages as automated, so that bots do not reply
	TLS       *tls.Config
	// AllowKeyLinks permits messages that give the server a room's key.
	AllowKeyLinks bool
}

// Session is a connection to a server that survives reconnects. It is safe for concurrent use.
type Session struct {
	cfg      Config
	events   chan Event
	overflow chan struct{} // capacity 1; signals that events overflowed
	migrate  chan struct{} // capacity 1; signals that the server asked for a reconnect
	cancel   context.CancelFunc
	done     chan struct{}

	// switching is held while the session changes rooms, and for reading while it sends to one. Take it before mu.
	switching sync.RWMutex

	mu           sync.Mutex
	conn         *client.Client // nil while disconnected
	reconnected  chan struct{}  // closed when reconnected or ended
	err          error          // why the session ended
	hello        client.ConnectResult
	channels     map[string]*Channel
	trackers     map[string]*changeTracker
	announced    map[string]bool               // direct conversations already announced by a notification
	opened       map[string]string             // conversation IDs of opened persistent rooms, by room name
	joinedRoom   string                        // the joined room
	participants map[string]client.Participant // its participants by ID
	roomLog      *roomLog                      // its messages, if it is ephemeral; nil outside a room
	encryption   *client.Encryption            // its keys; nil unless it is end-to-end encrypted
	joinedKey    string                        // the key of encryption that the user has been notified of
	keys         map[string]string             // room keys by room name

	seenWhispers map[string]bool // IDs of ephemeral whispers, for deduplication
	unacked      []string        // IDs of whispers received before the connection was ready
}

// Open connects. If the server refuses, the error is a [*client.Error]. The caller must call Close.
func Open(ctx context.Context, cfg Config) (*Session, error) {
	s := &Session{
		cfg:          cfg,
		events:       make(chan Event, maxEvents),
		overflow:     make(chan struct{}, 1),
		migrate:      make(chan struct{}, 1),
		done:         make(chan struct{}),
		reconnected:  make(chan struct{}),
		channels:     make(map[string]*Channel),
		trackers:     make(map[string]*changeTracker),
		announced:    make(map[string]bool),
		opened:       make(map[string]string),
		keys:         make(map[string]string),
		seenWhispers: make(map[string]bool),
	}
	conn, hello, err := s.connect(ctx, "")
	if err != nil {
		return nil, err
	}
	s.begin(conn, hello)
	if err := s.list(ctx, conn); err != nil {
		conn.Abort()
		return nil, err
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	s.cancel = cancel
	go s.run(running, conn)
	return s, nil
}

// Close leaves the server and waits for the session to end.
func (s *Session) Close() {
	s.cancel()
	<-s.done
}

// Events returns the event channel. It is closed when the session ends; see Err.
func (s *Session) Events() <-chan Event { return s.events }

// Err returns why the session ended, or nil after Close.
func (s *Session) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if errors.Is(s.err, context.Canceled) {
		return nil
	}
	return s.err
}

// Hello returns the result of the latest connect request.
func (s *Session) Hello() client.ConnectResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hello
}

// connect dials and authenticates.
func (s *Session) connect(ctx context.Context, resume string) (*client.Client, client.ConnectResult, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	header := make(http.Header)
	if s.cfg.Device != "" {
		header.Set("Cookie", "hubbub_device="+s.cfg.Device)
	}
	conn, err := client.Dial(ctx, "ws"+strings.TrimPrefix(s.cfg.Server, "http")+"/v1/signal", client.Options{
		Header: header, OnNotification: s.receive, TLS: s.cfg.TLS, AllowKeyLinks: s.cfg.AllowKeyLinks,
	})
	if err != nil {
		return nil, client.ConnectResult{}, err
	}
	hello, err := conn.Connect(ctx, client.ConnectParams{
		Token: s.cfg.Token, Name: s.cfg.Name, Resume: resume, Client: &s.cfg.Program, Conversations: true, Groups: true,
	})
	if err != nil {
		conn.Abort()
		return nil, hello, err
	}
	return conn, sanitized(hello), nil
}

func (s *Session) begin(conn *client.Client, hello client.ConnectResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn, s.hello = conn, hello
	for _, id := range s.unacked {
		_ = conn.NotifyAck(id) // otherwise redelivered on the next connection
	}
	s.unacked = nil
	if s.cfg.Name == "" {
		s.cfg.Name = hello.User.Name // lets a guest reconnect after the session has expired
	}
}

// run reconnects until ctx is done or the server refuses permanently.
func (s *Session) run(ctx context.Context, conn *client.Client) {
	defer close(s.done)
	defer close(s.events)
	for {
		s.markConnected()
		err := s.watch(ctx, conn)
		s.markDisconnected()
		if ctx.Err() != nil {
			_ = conn.Leave() // best effort
			s.end(ctx.Err())
			return
		}
		conn.Abort()
		if conn, err = s.reconnect(ctx, err); err != nil {
			s.end(err)
			return
		}
	}
}

// markConnected unblocks waiting requests.
func (s *Session) markConnected() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.reconnected)
}

// markDisconnected makes requests wait.
func (s *Session) markDisconnected() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn, s.reconnected = nil, make(chan struct{})
}

func (s *Session) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
	close(s.reconnected)
}

var (
	errOverflow    = errors.New("event queue overflow")
	errRestarting  = errors.New("server is restarting")
	errPingTimeout = errors.New("ping timed out")
)

// watch blocks until the connection must be replaced, and returns the cause.
func (s *Session) watch(ctx context.Context, conn *client.Client) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	timedOut := make(chan struct{}, 1)
	pinged := time.Now()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-conn.Done():
			return conn.Err()
		case <-s.overflow:
			return errOverflow
		case <-s.migrate:
			return errRestarting
		case <-timedOut:
			return errPingTimeout
		case now := <-tick.C:
			for _, id := range s.channelsWithGaps(now) {
				if err := s.catchUp(ctx, conn, id); err != nil && conn.Err() != nil {
					return conn.Err()
				}
			}
			if err := s.syncRoom(ctx, conn); err != nil && conn.Err() != nil {
				return conn.Err()
			}
			if now.Sub(pinged) >= pingInterval {
				pinged = now
				go ping(ctx, conn, timedOut)
			}
		}
	}
}

// ping signals timedOut if there is no response within pingTimeout.
func ping(ctx context.Context, conn *client.Client, timedOut chan<- struct{}) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if _, err := conn.Ping(ctx); errors.Is(err, context.DeadlineExceeded) {
		timedOut <- struct{}{}
	}
}

// reconnect retries with exponential backoff until it connects or the server refuses permanently.
func (s *Session) reconnect(ctx context.Context, reason error) (*client.Client, error) {
	resume := s.Hello().Resume
	switch client.CloseCode(reason) {
	case client.CloseUnauthorized:
		return nil, reason
	case client.CloseRemoved:
		resume = ""
		s.emit(ctx, s.lostRoom(removalText(reason)))
	case client.CloseReplaced:
		resume = ""
		s.emit(ctx, s.lostRoom("You joined the room from another device."))
	}
	for failures := 1; ; failures++ {
		backoff := retry.Backoff(failures, minBackoff, maxBackoff)
		s.emit(ctx, Disconnected{backoff})
		if err := task.Sleep(ctx, backoff); err != nil {
			return nil, err
		}
		conn, hello, err := s.connect(ctx, resume)
		if err == nil {
			if err = s.resume(ctx, conn, hello); err == nil {
				s.emit(ctx, Reconnected{})
				return conn, nil
			}
			conn.Abort()
		}
		if code := client.Code(err); code == client.CodeUnauthorized || code == client.CodeForbidden {
			return nil, err
		}
	}
}

// resume restores the rooms and catches up on a new connection.
func (s *Session) resume(ctx context.Context, conn *client.Client, hello client.ConnectResult) error {
	s.begin(conn, hello)
	s.mu.Lock()
	joinedRoom, opened := s.joinedRoom, make([]string, 0, len(s.opened))
	for room := range s.opened {
		opened = append(opened, room)
	}
	s.mu.Unlock()
	if joinedRoom != "" {
		if err := s.join(ctx, conn, joinedRoom); err != nil {
			if conn.Err() != nil {
				return err
			}
			s.emit(ctx, s.lostRoom(fmt.Sprintf("You are no longer in %s: %s", joinedRoom, Explain(err))))
		}
	}
	for _, room := range opened {
		if err := s.openRoom(ctx, conn, room); err != nil && conn.Err() != nil {
			return err
		}
	}
	if err := s.list(ctx, conn); err != nil {
		return err
	}
	return s.catchUpAll(ctx, conn)
}

func (s *Session) forgetRoom() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, p := range s.channels {
		if p.Kind == Room && p.Room == s.joinedRoom {
			p.Joined = false
			if !p.Persistent() {
				delete(s.channels, id)
			}
		}
	}
	s.joinedRoom, s.participants, s.encryption, s.roomLog = "", nil, nil, nil
}
