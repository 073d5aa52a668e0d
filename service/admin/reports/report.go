package reports

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/admin/reports/reportdb"
)

const maxReason = 500 // code points

// Seat is what the service needs of a [caller.Seat] in addition.
type Seat interface {
	// History returns the room's retained messages, oldest first. A bound of 0 is open. It does not block.
	History(before, after, limit int) ([]room.Message, error)
}

type reportParams struct {
	// The conversation that the message is in, or in which the user was met. Defaults to the current room.
	Conversation string `json:"conversation,omitempty"`
	// The message to report.
	Seq int `json:"seq,omitempty"`
	// The ID of the user to report. With `seq`, it must be the message's author.
	User string `json:"user,omitempty"`
	// 1 to 500 characters.
	Reason string `json:"reason"`
}

func (in reportParams) check() error {
	switch n := utf8.RuneCountInString(in.Reason); {
	case in.Seq == 0 && in.User == "":
		return wire.InvalidParams("one of seq and user is required")
	case in.Seq < 0:
		return wire.Invalid("seq is %d, must be at least 1", in.Seq)
	case strings.TrimSpace(in.Reason) == "" || n > maxReason:
		return wire.Invalid("reason must have 1 to %d characters", maxReason)
	case strings.ContainsRune(in.Reason, 0):
		return wire.Invalid("reason contains a NUL character")
	case in.User == "":
		return nil
	}
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return err
	}
	return nil
}

// reportResult is a ReportReceipt of the protocol: the acknowledgment of a report.
type reportResult struct {
	// The report's ID. Reporting the same again returns the same ID.
	ID string `json:"id"`
}

// report reports a message or a user to the moderators. It stores a copy of the message. The reported user learns
// nothing of it.
func (s *Service) report(ctx context.Context, c caller.Caller, in reportParams) (caller.Continuation, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if err := s.admit(c); err != nil {
		return nil, err
	}
	return func() (any, error) {
		r, err := s.subjectOf(ctx, c, in)
		switch {
		case err != nil:
			return nil, err
		case r.Target.ID == c.User.ID:
			return nil, wire.Invalid("you cannot report yourself")
		case in.User != "" && in.User != r.Target.ID:
			return nil, wire.Invalid("user is not the message's author")
		}
		// Whoever created a stream's key answers for it, and must not review the report.
		if issuer := s.cfg.IssuerOf(ctx, r.Target.ID); issuer != "" {
			if names, err := s.cfg.Names(ctx, c, issuer); err == nil {
				r.Target = reportdb.User{ID: issuer, Name: names[issuer]}
			}
		}
		r.At, r.Reporter, r.Reason = c.Received.UnixMilli(), reportdb.User(c.User), strings.TrimSpace(in.Reason)
		r.Queue = s.queueOf(r.Room)
		network := ""
		if c.QuotaKey.Network.IsValid() {
			network = c.QuotaKey.Network.String()
		}
		id, added, err := s.store.Add(ctx, r, network)
		if err == nil && !added && s.wasDismissedByHost(ctx, id) {
			r.Queue = 0 // an appeal to the server moderators
			id, added, err = s.store.Add(ctx, r, network)
		}
		if errors.Is(err, reportdb.ErrQuota) {
			return nil, wire.Conflict("too many open reports (at most %d per user): wait until moderators resolve some",
				reportdb.MaxOpenPerUser)
		}
		result := reportResult{strconv.FormatInt(id, 10)}
		if r.ID = id; added {
			s.publish(r)
			if s.cfg.OnReport != nil {
				s.cfg.OnReport(result.ID, r.Room)
			}
		}
		return result, err
	}, nil
}

func (s *Service) wasDismissedByHost(ctx context.Context, id int64) bool {
	r, err := s.store.Get(ctx, id)
	return err == nil && r.Queue != 0 && r.Outcome == outcomeDismissed &&
		s.cfg.Ranks(ctx, r.Resolver.ID)[r.Resolver.ID] < policy.Moderator
}

func (s *Service) admit(c caller.Caller) error {
	user := c.QuotaKey.User // empty without rate limits
	if user != "" {
		if wait := s.userLimit.Admit(c.Received, user); wait > 0 {
			return wire.RateLimited(wait)
		}
	}
	if wait := s.networkLimit.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		s.userLimit.Refund(user, 1)
		return wire.RateLimited(wait)
	}
	return nil
}

// subjectOf returns a report with its target, room and message.
func (s *Service) subjectOf(ctx context.Context, c caller.Caller, in reportParams) (r reportdb.Report, err error) {
	conversation := in.Conversation
	switch {
	case conversation != "":
		if r.Room, _, err = s.cfg.Conversations.Scope(ctx, c, conversation); err != nil {
			return r, err
		}
	case in.Seq == 0:
		r.Room = c.Seat.RoomWith(in.User)
	default:
		r.Room = c.Seat.Room()
		if stored, persistent := s.cfg.Rooms.ConversationOf(r.Room); persistent {
			conversation = stored.ID.String()
		}
	}
	if room.IsCall(r.Room) {
		r.Room = ""
	}
	switch {
	case in.Seq == 0:
		names, err := s.cfg.Names(ctx, c, in.User)
		r.Target = reportdb.User{ID: in.User, Name: names[in.User]}
		return r, err
	case conversation == "":
		r.Target, r.Message, err = s.copyChat(c, in.Seq)
	default:
		r.Target, r.Message, err = s.copyPost(ctx, conversation, in.Seq)
	}
	return r, err
}

func (s *Service) copyPost(ctx context.Context, conversation string, seq int) (reportdb.User, string, error) {
	post, err := s.cfg.Conversations.Message(ctx, conversation, seq)
	if err != nil {
		return reportdb.User{}, "", err
	}
	copied := messageObject{Conversation: conversation, Seq: seq, Time: post.Time.UnixMilli(), Text: post.Text}
	for _, f := range post.Files {
		copied.Files = append(copied.Files, f.Name)
	}
	return reportdb.User{ID: post.From.ID, Name: post.From.Name}, string(wire.Encode(copied)), nil
}

// copyChat copies a message of the caller's ephemeral room.
func (s *Service) copyChat(c caller.Caller, seq int) (reportdb.User, string, error) {
	switch {
	case c.Seat.Room() == "":
		return reportdb.User{}, "", wire.Conflict("not in a room: name the message's conversation")
	case c.Seat.Encrypted():
		return reportdb.User{}, "", caller.NeedsPlaintext("reporting a message")
	}
	found, err := s.cfg.SeatOf(c.Seat).History(seq+1, 0, 1)
	if err != nil {
		return reportdb.User{}, "", err
	}
	if len(found) == 0 || found[0].Seq != seq {
		return reportdb.User{}, "", wire.NotFound("message not found")
	}
	m := found[0]
	copied := messageObject{Seq: seq, Time: m.Time.UnixMilli(), Text: m.Text}
	return reportdb.User{ID: m.User, Name: m.Name}, string(wire.Encode(copied)), nil
}
