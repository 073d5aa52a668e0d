package conversation

import (
	"context"
	"errors"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

// Call is a finished one-to-one call, or a ring.
type Call struct {
	ID       string
	From     identity.User
	To       string // user ID
	Media    string
	State    string
	Duration time.Duration // since it was accepted, if known
	Grown    bool          // it went on as a group call
	Ring     bool          // it was an invitation to a room or a group call
	Room     string        // of a ring, unless that is a group call
}

// RecordCall adds a missed or ended call to the two users' conversation.
func (s *Calls) RecordCall(c Call) { s.recordCall(c, false) }

func (s *Calls) recordCall(c Call, onlyIfKnown bool) {
	s.unsavedCalls.Add(1)
	s.Tasks.Go(func() {
		defer s.unsavedCalls.Add(-1)
		s.storingCalls.RLock()
		defer s.storingCalls.RUnlock()
		// An erasure ends the user's calls, so their records follow it.
		recently := time.Now().Add(-behind.ErasureMemory)
		if s.Queues.ErasedSince(c.From.ID, recently) || s.Queues.ErasedSince(c.To, recently) {
			return
		}
		ctx, cancel := context.WithTimeout(s.ctx, callTimeout)
		defer cancel()
		p := &pendingPost{service: s.core, to: c.To}
		p.draft = postdb.Draft{
			From: person.Person{ID: c.From.ID, Name: c.From.Name, Guest: strings.HasPrefix(c.From.ID, guestPrefix)},
			Kind: postdb.KindCall, Nonce: "\x01" + c.ID, Time: time.Now(), Tag: p,
			Call: &postdb.Call{
				Media: c.Media, State: c.State, Duration: c.Duration, Grown: c.Grown, Ring: c.Ring, Room: c.Room,
			},
		}
		if onlyIfKnown {
			if _, known, err := s.lookUp(ctx, c.To); err == nil && !known {
				return
			}
		}
		if s.outage.active() { // must not overtake buffered messages
			s.outage.bufferUnresolved(p, c.To)
			return
		}
		if erased, _ := s.store.AnyErased(ctx, c.From.ID, c.To); erased { // by another node; an error recurs below
			return
		}
		from, known, err := s.lookUp(ctx, c.From.ID)
		if known {
			p.draft.From.Guest = from.Guest
		}
		persisted := false
		if err == nil {
			persisted, err = p.resolve(ctx)
		}
		if persisted {
			_, _, err = s.store.Append(p.draft).Wait(ctx)
		}
		if errors.Is(err, storage.ErrUnavailable) {
			s.outage.bufferUnresolved(p, c.To)
		} else if err != nil {
			s.Log.Warn("failed to store call record", "call", c.ID, "err", err)
		}
	})
}

// RecordRefusedCall is like RecordCall, within the caller's rate limit for messages. A call to an ID that the server does
// not know starts no conversation.
func (s *Calls) RecordRefusedCall(by caller.Caller, c Call) {
	if s.admit(by, "") == nil {
		s.recordCall(c, true)
	}
}

// callTimeout limits storing a call record.
const callTimeout = 10 * time.Second
