package server

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/chat/conversation"
	"hubbub/service/voice/call"
	"hubbub/service/voice/echotest"
	"hubbub/service/voice/remotecontrol"
	"hubbub/service/voice/soundboard"
	"hubbub/service/voice/voicewhisper"
	"hubbub/signaling"
)

// voiceArea has what later areas need of the voice features.
type voiceArea struct {
	ringArea

	calls  *call.Calls
	remote *remotecontrol.Service
}

func newVoice(
	b *base, users userArea, hooks webhooks, rooms roomArea, endpoint *signaling.Server, chat chatArea,
) voiceArea {
	whispers := voicewhisper.New(b.ctx, voicewhisper.Config{
		Hub:        b.hub,
		Join:       rooms.live.Join,
		Observe:    rooms.live.Observe,
		Mode:       rooms.catalog.Asides,
		HasBlocked: users.privacy.HasBlocked,
		Access:     users.access,
		Tasks:      b.tasks,
	})
	b.back.privacyChanged.subscribe(func([]string) { whispers.BlocksChanged() })
	board := soundboard.Config{
		Hub:    b.hub,
		Rooms:  rooms.catalog,
		Access: rooms.decisions,
		Mixes:  rooms.live,
		DB:     b.cfg.Storage,
		Tasks:  b.tasks,
		Log:    b.log,
	}
	if chat.files != nil {
		board.Uploads = chat.files
	}
	sounds := soundboard.New(b.ctx, board)
	echo := echotest.New(b.ctx, echotest.Config{SFU: b.cfg.SFU, Tasks: b.tasks})
	b.add(whispers.Module(), sounds.Module(), echo.Module())
	calls := newCalls(b, users, hooks, endpoint.Sessions(), chat)
	return voiceArea{
		ringArea: newRings(b, users, calls, voiceRooms{rooms, endpoint.Sessions()}, chat),
		calls:    calls,
		remote:   newRemoteControl(b, users, endpoint.Auth()),
	}
}

func newCalls(b *base, users userArea, hooks webhooks, sessions *signaling.Sessions, chat chatArea) *call.Calls {
	cfg := call.Config{
		Hub:        b.hub,
		Store:      b.cfg.Calls,
		Grace:      b.cfg.Grace,
		ClockSkew:  b.cfg.Nodes.ClockSkew,
		Privacy:    users.privacy,
		Access:     users.access,
		Clear:      sessions.Clear,
		ClaimVoice: sessions.ClaimVoice,
		Changed:    b.back.callChanged.emit,
		Reachable: func(ctx context.Context, user string) (name string, reachable bool) {
			return b.back.reachable.get()(ctx, user)
		},
		Tasks: b.tasks,
		Counts: b.metrics.counters("signaling_calls_total",
			"Call state transitions made by this node, by new state.", "state"),
		Log: b.log,
	}
	if b.hasDatabase() {
		records := chat.conversations.Calls
		cfg.Finished = func(c call.Call, duration time.Duration) { records.RecordCall(callRecord(c, duration)) }
		cfg.Refused = func(by caller.Caller, c call.Call) { records.RecordRefusedCall(by, callRecord(c, 0)) }
	}
	if hooks.Hooks != nil {
		cfg.WentOffline = hooks.WentOffline
		cfg.BackendRings = func(ctx context.Context, user string) (name string, rings bool) {
			if !hooks.RingsOffline() || !users.mayConnectLater(user) {
				return "", false
			}
			name, _ = b.storedName(ctx, user) // the call must not depend on the database
			return cmp.Or(name, user), true
		}
	}
	calls := call.New(b.ctx, cfg)
	if hooks.Hooks != nil {
		b.back.callChanged.subscribe(hooks.Called)
	}
	b.back.userLeft.subscribe(func(d departure) {
		_, isOfGroupChat := room.GroupChatOf(d.room)
		if room.IsCall(d.room) && !voicewhisper.IsRoom(d.room) && !isOfGroupChat {
			calls.Left(d.room, d.user)
		}
	})
	b.back.privacyChanged.subscribe(func(changed []string) {
		for _, user := range changed {
			calls.ApplyPrivacy(user)
		}
	})
	b.metrics.count("ringing_calls", "Ringing calls of this node's users.",
		func() int { return calls.Count(call.Ringing) })
	b.metrics.count("accepted_calls", "Accepted calls of this node's users.",
		func() int { return calls.Count(call.Accepted) })
	b.add(calls.Module())
	return calls
}

// mayConnectLater reports whether an ID can be that of an account or token user who is not banned.
func (users userArea) mayConnectLater(user string) bool {
	foreign := identity.IsGuestID(user) || identity.IsKeyUser(user) || identity.IsGatewayID(user)
	return (!foreign || users.access.HasAccount(user)) && users.access.RestrictionsOf(user, "")&policy.ServerBan == 0
}

// callRecord returns the entry for a finished call or ring in its parties' conversation.
func callRecord(c call.Call, duration time.Duration) conversation.Call {
	record := conversation.Call{
		ID:       c.ID,
		From:     identity.User{ID: c.From, Name: c.FromName},
		To:       c.To,
		Media:    c.Media,
		State:    string(c.State),
		Duration: duration,
		Grown:    c.Grown,
		Ring:     c.Invitation != nil,
	}
	if record.Ring && !room.IsCall(c.Room) {
		record.Room = c.Room
	}
	return record
}

func newRemoteControl(b *base, users userArea, auth *signaling.Auth) *remotecontrol.Service {
	remote := remotecontrol.New(b.ctx, remotecontrol.Config{
		SeatOf:  func(s caller.Seat) remotecontrol.Seat { return signaling.LiveSeat(s) },
		Records: users.records,
		Hub:     b.hub,
		Access:  users.access,
		Account: func(user string) (access.Account, bool) {
			if !b.sources.account.isSet() {
				return access.Account{}, false
			}
			return b.sources.account.get()(user)
		},
		Network: auth.QuotaNetwork,
		Changed: b.back.remoteChanged.emit,
		Guard:   b.guard,
		Log:     b.log,
	})
	if b.hasDatabase() {
		b.add(remote.Module())
	} else {
		b.add(module.Module{Mount: remote.Module().Mount}) // no token can be made, and the route refuses any
	}
	return remote
}
