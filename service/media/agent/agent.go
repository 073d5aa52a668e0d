// Package agent gives voice agents plain audio: PCM in binary frames of their signaling WebSocket.
//
// An agent is an ordinary session whose participant has a gateway peer. Joining, calls, moderation, resuming and draining
// are therefore those of any client, and this package only converts audio.
package agent

import (
	"context"
	"encoding/json"
	"sync"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/sfu"
)

// maxStreams limits a node's connections with audio.
const maxStreams = 200

var closeRevoked = wire.Status{Code: 4001, Text: "the new token lacks hubbub.agent"}

// Seat is what an agent needs of its room membership.
type Seat interface {
	caller.Seat
	// BecomeAgent makes later joins use a gateway peer. It fails in a room, and the second time.
	BecomeAgent() error
	// Peer returns the participant's media, or nil.
	Peer() *sfu.Peer
	// IsStaying reports whether the session has a participant that is not about to be removed.
	IsStaying() bool
}

// Conn is an agent's WebSocket; see [wire.Conn]. No method blocks.
type Conn interface {
	Send(frame []byte)
	SendBinary(frame []byte) (queued bool)
	HasBinaryBacklog() bool
	AcceptBinary(receive func(frame []byte))
	Close(status wire.Status)
}

// Service serves the agents of this node. It is safe for concurrent use.
type Service struct {
	clientsOf func(user string) []*online.Client
	seatOf    func(caller.Seat) Seat
	tasks     *task.Group
	permits   *quota.Pool

	mu      sync.Mutex
	streams map[string]*stream // by session
}

// New returns a Service. clientsOf returns a user's connections to this node.
func New(clientsOf func(user string) []*online.Client, seatOf func(caller.Seat) Seat, tasks *task.Group) *Service {
	return &Service{
		clientsOf: clientsOf, seatOf: seatOf, tasks: tasks,
		permits: quota.NewPool(maxStreams), streams: make(map[string]*stream),
	}
}

// Module returns the methods of voice agents, whose audio follows their sessions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Bots",
		Methods: []caller.Method{
			caller.ServeInline[struct{}]("open_audio", policy.OpenAudio, s.open, wire.NeedsConnection),
			caller.ServeInline[clearAudioResult]("clear_audio", policy.Attend, s.clear, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{
			noticeSpeaking.Spec(), noticeGap.Spec(), noticePlayed.Spec(), noticeDropped.Spec(),
		},
		Hooks: module.Hooks{
			Joined:        s.joined,
			Leaving:       s.leaving,
			Closed:        s.closed,
			GrantsChanged: s.grantsChanged,
			Request:       s.refuseWebRTC,
		},
	}
}

// Count returns the number of connections with audio.
func (s *Service) Count() int { return s.permits.Used() }

type openAudioParams struct {
	// The sample rate of the audio that the bot receives, in Hz: a multiple of 50 from 8000 to 48000.
	Rate int `json:"rate"`
	// The sample rate of the audio that the bot sends. Default: `rate`.
	SendRate int `json:"sendRate,omitempty"`
	// Sends each speaker's microphone separately, in place of the room's mix. Each frame then begins with their `csrc`.
	Separate bool `json:"separate,omitempty"`
}

// open makes this connection carry audio as 16-bit PCM in binary frames, in every room and call that it joins afterwards.
func (s *Service) open(_ context.Context, r caller.Request, in openAudioParams) (any, error) {
	if in.SendRate == 0 {
		in.SendRate = in.Rate
	}
	if err := checkRate("rate", in.Rate); err != nil {
		return nil, err
	}
	if err := checkRate("sendRate", in.SendRate); err != nil {
		return nil, err
	}
	var conn Conn
	for _, c := range s.clientsOf(r.User.ID) {
		if c.Session == r.Session {
			conn = c.Conn.(Conn) //nolint:forcetypeassert // checked in package server
		}
	}
	if conn == nil {
		return nil, wire.Conflict("the session has ended")
	}
	// Only the operator creates agents, and those of one backend share its address, so the share is per user.
	key := quota.Key{User: r.User.ID}
	if !s.permits.Acquire(key, 1) {
		return nil, wire.Unavailable("this node has too many connections with audio, or too many of yours")
	}
	seat := s.seatOf(r.Seat)
	if err := seat.BecomeAgent(); err != nil {
		s.permits.Release(key, 1)
		return nil, err
	}
	st := &stream{format: in, conn: conn, seat: seat, quotaKey: key}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.streams[r.Session] = st
	conn.AcceptBinary(st.receive)
	return struct{}{}, nil
}

type clearAudioResult struct {
	// How much of the bot's audio has been played on this connection, in milliseconds.
	Played int `json:"played"`
	// How much was still queued, in milliseconds.
	Cleared int `json:"cleared"`
}

// clear stops the bot's speech, and discards the audio that it has sent so far.
func (s *Service) clear(_ context.Context, r caller.Request, _ struct{}) (any, error) {
	st := s.find(r.Session)
	if st == nil {
		return nil, wire.Conflict("call open_audio first")
	}
	return st.clear(), nil
}

func (s *Service) find(session string) *stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.streams[session]
}

func (s *Service) joined(_ context.Context, c *online.Client, _ string, _ bool) {
	if st := s.find(c.Session); st != nil {
		st.enter(s.tasks)
	}
}

func (s *Service) leaving(c *online.Client) {
	if st := s.find(c.Session); st != nil {
		st.exit(nil)
	}
}

func (s *Service) closed(c *online.Client) {
	s.mu.Lock()
	st := s.streams[c.Session]
	delete(s.streams, c.Session)
	s.mu.Unlock()
	if st != nil {
		st.exit(nil)
		s.permits.Release(st.quotaKey, 1)
	}
}

func (s *Service) grantsChanged(c *online.Client) {
	if st, who := s.find(c.Session), c.Identify(); st != nil && !who.Bot && !who.Grants.Agent {
		st.conn.Close(closeRevoked)
	}
}

// refuseWebRTC keeps an agent out of voice whispers, which have a connection of their own.
func (s *Service) refuseWebRTC(c caller.Caller, method string, _ json.RawMessage) (func(any), error) {
	if (method == "aside" || method == "join_aside") && s.find(c.Session) != nil {
		return nil, wire.Conflict("a connection with open_audio takes no part in voice whispers")
	}
	return nil, nil
}

// participantOf returns a participant of the seat's room, or false if they have left.
func participantOf(seat Seat, id string) (room.Participant, bool) {
	for _, p := range seat.Participants() {
		if p.ID == id {
			return p, true
		}
	}
	return room.Participant{}, false
}
