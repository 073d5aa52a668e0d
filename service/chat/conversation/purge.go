package conversation

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
)

const (
	maxPurgeAge    = 7 * 24 * time.Hour
	maxPurgedUsers = 100
	// maxPurged and maxPurgedInBulk limit the messages that one purge_messages or purge_users changes.
	maxPurged       = 1000
	maxPurgedInBulk = 20_000
	// bulkPurgeTime is when a purge_users stops, well before its request would time out.
	bulkPurgeTime = 5 * time.Second
	// maxAnnounced is how many of a bulk purge's messages clients get one by one: the newest, which they are likely to
	// show. That is all that older clients understand.
	maxAnnounced = 300
	// purgePause separates the batches of a purge, whose notifications would otherwise overflow the queues of clients.
	purgePause = 100 * time.Millisecond
	// maxLogged limits a purge's entries in rooms' logs, which share their queue with bans.
	maxLogged = 200
)

type purgeRange struct {
	// A persistent room. Without it, all rooms that the caller may moderate, which is for server moderators.
	Room string `json:"room,omitempty"`
	// Unix time in milliseconds. A time more than 7 days ago counts as 7 days ago.
	Since int `json:"since"`
}

// Escalation implements [caller.Escalating].
func (in purgeRange) Escalation(caller.Caller) policy.Action {
	if in.Room == "" {
		return policy.PurgeEverywhere
	}
	return policy.ModerateMessages
}

type purgeParams struct {
	// The author's user ID.
	User string `json:"user"`

	purgeRange
}

type purgeUsersParams struct {
	// Up to 100 user IDs.
	Users []string `json:"users"`

	purgeRange
}

type purgeResult struct {
	// The number of deleted messages, without those of withdrawn conversations.
	Deleted int `json:"deleted"`
	// The limit per request was reached. Repeat the request for the rest.
	More bool `json:"more,omitempty"`
}

// purgeMessages deletes a user's recent messages in rooms with their files, and the user's reactions to messages of
// that period. It is for a room's hosts and server moderators, unless the user ranks above them.
func (s *editor) purgeMessages(ctx context.Context, c caller.Caller, in purgeParams) (caller.Continuation, error) {
	return s.purge(ctx, c, in.purgeRange, postdb.Purge{Users: []string{in.User}, Limit: maxPurged}, maxPurged)
}

// purgeUsers deletes the recent messages of several users, and their reactions of any age. Without `room` it also
// covers group chats, and withdraws the conversations that they have begun and nobody else has written in.
func (s *editor) purgeUsers(ctx context.Context, c caller.Caller, in purgeUsersParams) (caller.Continuation, error) {
	if n := len(in.Users); n < 1 || n > maxPurgedUsers {
		return nil, wire.Invalid("users has %d users, must have 1 to %d", n, maxPurgedUsers)
	}
	purge := postdb.Purge{Users: in.Users, Thorough: true, Limit: maxPurgedInBulk, Until: c.Received.Add(bulkPurgeTime)}
	return s.purge(ctx, c, in.purgeRange, purge, maxAnnounced)
}

// purge checks and runs a purge. Clients get the first `announced` messages one by one.
func (s *editor) purge(
	ctx context.Context, c caller.Caller, in purgeRange, purge postdb.Purge, announced int,
) (caller.Continuation, error) {
	for _, user := range purge.Users {
		if err := identity.CheckIdentifier("user", user); err != nil {
			return nil, err
		}
	}
	if in.Since < 0 {
		return nil, wire.Invalid("since is %d, must be a Unix time in milliseconds", in.Since)
	}
	purge.By, purge.Since = c.User.ID, time.UnixMilli(max(int64(in.Since), c.Received.Add(-maxPurgeAge).UnixMilli()))
	if in.Room != "" {
		room, persistent := s.Rooms.ConversationOf(in.Room)
		if !persistent {
			return nil, wire.NotFound("persistent room not found: the chat of an ephemeral room cannot be deleted")
		}
		purge.Room = room.ID
	} else {
		purge.Except = s.closedTo(c)
	}
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if err := c.May(
			in.Escalation(c),
			caller.Target{Room: in.Room, Rank: s.RankOf(ctx, purge.Users...)},
		); err != nil {
			return nil, err
		}
		if s.OnFilesReleased != nil {
			defer s.OnFilesReleased()
		}
		run := purgeRun{
			service: s.core, by: c.Identity, toAnnounce: announced,
			in: make(map[postdb.ID]*purgedIn), logged: make(map[[2]string]bool),
		}
		defer run.finish()
		var err error
		if purge.Thorough && purge.Room == 0 {
			run.More, err = s.store.Withdraw(ctx, purge, s.publishWithdrawn)
		}
		if err == nil && !run.More {
			run.More, err = s.store.Purge(ctx, purge, func(changed []postdb.Purged) { run.publish(ctx, changed) })
		}
		return run.purgeResult, err
	}, nil
}

// closedTo returns the conversations of the rooms whose messages the caller may not moderate.
func (s *editor) closedTo(c caller.Caller) (closed []postdb.ID) {
	for _, name := range s.Rooms.Names() {
		room, persistent := s.Rooms.ConversationOf(name)
		if persistent && c.May(policy.ModerateMessages, caller.Target{Room: name}) != nil {
			closed = append(closed, room.ID)
		}
	}
	return closed
}

// publishWithdrawn takes deleted conversations from their members' lists and devices.
func (s *editor) publishWithdrawn(gone []postdb.Conversation) {
	for _, c := range gone {
		users := scopeOf(c).users
		s.reportDeparted(c, users)
		s.publish(online.NoSender, event{Conversation: c.ID, Users: users, People: []string{}, Frame: leftFrame(c.ID)})
		for _, user := range users {
			s.Notifier().Read(user, "", c.ID, c.Last)
		}
	}
}

// purgeRun reports the changes of one purge.
type purgeRun struct {
	purgeResult

	service    *core
	by         identity.Identity
	toAnnounce int // messages that may still be sent one by one
	in         map[postdb.ID]*purgedIn
	logged     map[[2]string]bool // by room and author
}

// purgedIn is a conversation that a purge has changed.
type purgedIn struct {
	postdb.Conversation

	oldest      int  // the lowest seq that was deleted, or 0
	unannounced bool // not all changes were sent
}

// publish reports the changes of one transaction.
func (r *purgeRun) publish(ctx context.Context, changed []postdb.Purged) {
	s := r.service
	s.wakeWebhooks()
	if len(r.in) > 0 && r.toAnnounce > 0 {
		_ = task.Sleep(ctx, purgePause) // the next transaction fails if ctx has ended
	}
	for _, p := range changed {
		in := r.in[p.Conversation]
		if in == nil {
			// After an error, clients catch up when they reconnect.
			found, _, _ := s.store.Get(ctx, p.Conversation, "")
			in = &purgedIn{Conversation: found}
			r.in[p.Conversation] = in
		}
		if r.toAnnounce--; r.toAnnounce < 0 {
			in.unannounced = true
		} else if sc := scopeOf(in.Conversation); sc.room != "" {
			sc.users = p.Mentioned
			s.publish(online.NoSender, revisionEvent(p.Post, in.Conversation, sc))
		} else if len(sc.users) > 0 {
			s.publish(online.NoSender, revisionEvent(p.Post, in.Conversation, sc))
		}
		if !p.HadContent {
			continue
		}
		r.Deleted++
		in.oldest = min(cmp.Or(in.oldest, p.Seq), p.Seq)
		if key := [2]string{in.Room, p.From.ID}; !r.logged[key] && len(r.logged) < maxLogged {
			r.logged[key] = true
			s.Modules().Purged(in.Room, r.by, p.From.ID)
		}
	}
}

// finish corrects push notifications, and has clients reload what they were not sent.
func (r *purgeRun) finish() {
	for id, in := range r.in {
		if in.oldest > 0 {
			r.service.Notifier().Changed(id, in.oldest) // covers the later ones
		}
		if in.unannounced && in.ID != 0 {
			e := revisionEvent(postdb.Post{Conversation: id, Deleted: true}, in.Conversation, scopeOf(in.Conversation))
			e.Frame = noticePurged.Frame(purgedEvent{id.String()})
			r.service.publish(online.NoSender, e)
		}
	}
}
