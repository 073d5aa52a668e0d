package server

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/call"
	"hubbub/service/voice/groupcall"
	"hubbub/signaling"
)

// ringArea has rings and the calls of group chats, which are nil without a database.
type ringArea struct {
	rings      *call.Rings
	groupCalls *groupcall.Service
}

func newRings(b *base, users userArea, calls *call.Calls, rooms voiceRooms, chat chatArea) ringArea {
	var area ringArea
	cfg := call.RingConfig{Config: calls.Config, Calls: calls, Rooms: rooms, Account: b.sources.identityOf}
	cfg.Store = b.cfg.Rings
	cfg.Changed = b.back.ringChanged.emit
	cfg.Counts = b.metrics.counters("signaling_rings_total",
		"Rings that this node has finished, by state. An accepted one counts as ended.", "state")
	cfg.BackendRings = nil
	if b.hasDatabase() {
		cfg.GroupChat = func(ctx context.Context, conversation, user string) (string, error) {
			found, err := area.groupCalls.ChatOf(ctx, conversation, user)
			return found.Name, err
		}
	}
	area.rings = call.NewRings(b.ctx, cfg)
	b.back.userLeft.subscribe(func(d departure) { area.rings.Left(d.room, d.user) })
	b.back.privacyChanged.subscribe(func(changed []string) {
		for _, user := range changed {
			area.rings.ApplyPrivacy(user)
		}
	})
	b.add(area.rings.Module())
	if !b.hasDatabase() {
		return area
	}
	area.groupCalls = groupcall.New(b.ctx, groupcall.Config{
		Hub:    b.hub,
		Chats:  chat.conversations.Calls,
		Rooms:  rooms,
		Rings:  area.rings,
		Access: users.access,
		Tasks:  b.tasks,
		Log:    b.log,
	})
	b.back.userLeft.subscribe(func(d departure) { area.groupCalls.Left(d.room) })
	b.back.membersDeparted.subscribe(func(d formerMembers) { area.groupCalls.Departed(d.conversation, d.users) })
	b.add(area.groupCalls.Module())
	return area
}

// admitToCall implements [signaling.Features.AdmitToCall].
func (area ringArea) admitToCall(ctx context.Context, who *online.Client, name string, how signaling.CallJoin) error {
	conversation, isOfGroupChat := room.GroupChatOf(name)
	switch {
	case !isOfGroupChat:
		return area.rings.AdmitToCall(ctx, who, name, how.TakeOver)
	case area.groupCalls == nil:
		return wire.NotFound("no such call")
	}
	return area.groupCalls.Admit(ctx, who, conversation, how.Rejoin)
}

// identityOf implements [call.RingConfig.Account].
func (from *sources) identityOf(user string) (identity.Identity, bool) {
	account, _ := from.accountOf(user)
	const anyDevice = "*"
	return identity.Member(identity.User{ID: user, Name: user}, anyDevice, account.Rank >= policy.Moderator),
		account.Active
}

// voiceRooms implements [call.Rooms] and [groupcall.Rooms].
type voiceRooms struct {
	roomArea

	sessions *signaling.Sessions
}

func (rooms voiceRooms) Participants(ctx context.Context, name string) ([]identity.User, error) {
	inside, _, err := rooms.live.Roster(ctx, name)
	users := make([]identity.User, len(inside))
	for i, p := range inside {
		users[i] = identity.User{ID: p.ID, Name: p.Name}
	}
	return users, err
}

func (rooms voiceRooms) Describe(name string) (title string, textOnly bool) {
	found, _ := rooms.catalog.Find(name)
	return found.Title, found.TextOnly
}

func (rooms voiceRooms) Admit(ctx context.Context, who caller.Viewer, name string) error {
	if err := rooms.catalog.Admit(name, who.Identity, who.Network); err != nil {
		return err
	}
	join := rooms.sessions.JoinRequest(name, who.Identity, who.Network)
	if _, err := rooms.live.Preview(ctx, name, join); err != nil {
		return objects.ErrorOf(err)
	}
	return nil
}

func (rooms voiceRooms) CreatedAt(ctx context.Context, name string) int64 {
	return rooms.live.CreatedAt(ctx, name)
}

func (rooms voiceRooms) Occupied(ctx context.Context, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	occupied := rooms.live.Occupancy(ctx, time.Second)
	return slices.DeleteFunc(names, func(name string) bool { return occupied[name] == nil })
}

func (rooms voiceRooms) Remove(ctx context.Context, name, user string) error {
	_, _, err := rooms.live.Moderate(ctx, name, user, room.ModerationRequest{Action: room.Remove})
	if errors.Is(err, live.ErrEmptyRoom) {
		return nil
	}
	return err
}
