package signaling

import (
	"context"
	"time"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/internal/quota"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/linkpreview"
	"hubbub/service/chat/push"
	"hubbub/service/integration/bots"
	"hubbub/service/user/accounts"
	"hubbub/service/voice/call"
)

// addStored sets up the features that need a database: messages, files, accounts and Web Push.
func (s *Server) addStored() {
	cfg := conversation.Config{
		Groups: s.groups, Privacy: s.privacy,
		Rooms: s.catalog, Notifier: func() conversation.Notifier { return s.notices },
		Storage: s.cfg.Storage, Hub: s.sessions.hub, Whispers: s.whispers, Inbox: s.inbox, Tasks: s.tasks, Log: s.log,
		OnMessage: func(p postdb.Post, room string, users []string) {
			s.bots.Dispatch(bots.Message{
				From: identity.User{ID: p.From.ID, Name: p.From.Name}, Text: p.Text, Room: room, Users: users, Conversation: p.Conversation.String(), Seq: p.Seq,
			})
		},
	}
	if !s.cfg.NoPreviews {
		cfg.FetchPreview = linkpreview.New(s.cfg.AllowRequestsTo).Fetch
	}
	if s.hooks != nil {
		cfg.WebhookQueue, cfg.WebhookOrder = s.hooks, s.hooks
	}
	if s.attached != nil {
		cfg.OnFilesReleased = s.attached.Sweep
	}
	s.posts = conversation.New(s.ctx, cfg)
	s.bots = s.newBots()
	measure(s.metrics, "waiting_posts", "Messages buffered while the database is unavailable.", func() float64 { return float64(s.posts.Buffered()) })
	s.whispers.SetMessageStore(s.posts)
	s.notices = push.New(s.ctx, push.Config{
		DB: s.cfg.Storage, Nodes: s.cfg.Nodes, Conversations: s.posts, Calls: s.calls, Privacy: s.privacy, Address: s.cfg.Address,
		Allowed: s.cfg.AllowRequestsTo, Tasks: s.tasks, Counts: s.metrics.pushes, Log: s.log,
	})
	// Images are resized one at a time, since each takes a lot of memory.
	turns := quota.NewFairQueue(1, maxImageQueue)
	belongings := s.serveFiles(s.attached, turns)
	s.people = accounts.New(s.ctx, accounts.Config{
		ImageQueue: turns, MaxFileSize: s.maxFileSize, MaxRecordingDuration: s.longestRecording, Refused: s.metrics.refusedSignIns,
		DB: s.cfg.Storage, Nodes: s.cfg.Nodes, Sessions: s.sessions, Address: s.cfg.Address, Origins: s.allowedOrigins,
		Guests: s.sessions.tokens.HaveGuests(), Translation: s.cfg.Translator != nil, LinkPreviews: !s.cfg.NoPreviews,
		Network: s.quotaNetworkOf, Invited: s.catalog.Invite, PasswordCost: s.cfg.PasswordCost,
		OIDC: s.cfg.SignInBy, SyncGroups: s.groups.SyncProvider, AllowRequestsTo: s.cfg.AllowRequestsTo, Tasks: s.tasks, Log: s.log,
		UserData: append([]userdata.Provider{
			{Name: "posts", Export: s.posts.Export, Erase: s.forgetPosts},
			{Name: "rooms", Export: s.catalog.Export, Erase: s.catalog.EraseUser},
			{Name: "groups", Export: s.groups.Export, Erase: s.records.EraseUser},
			{Name: "blocks", Export: s.privacy.Export, Erase: s.records.EraseUser},
			{Name: "sounds", Export: s.sounds.Export, Erase: s.sounds.Forget},
		}, belongings...),
		Endpoints: s.notices.Endpoints(), OnFormerKey: s.sessions.tokens.AcceptInvitationsOf,
		ClientAddress: s.clientAddress, AuthenticateKey: s.requireAPIKey, Disconnect: s.sessions.disconnectTokenUser, Audit: s.audit, Hooks: s.hooks,
	})
	s.admin = s.newAdmin()
}

// forgetPosts deletes a user's messages. Recordings go first, since they would become new messages.
func (s *Server) forgetPosts(ctx context.Context, user string) error {
	if err := s.recordings.Forget(ctx, user); err != nil {
		return err
	}
	return s.posts.EraseUser(ctx, user)
}

// newBots creates the bot command router.
func (s *Server) newBots() *bots.Bots {
	return bots.New(s.ctx, bots.Config{
		DB: s.cfg.Storage, Hub: s.sessions.hub, IsPersistent: s.storesMessages, Admit: s.catalog.Admit, Locate: s.posts.Scope, Author: s.posts.Author,
		UsersIn: func(ctx context.Context, room string) []string {
			people, _ := s.rooms.Roster(ctx, room)
			users := make([]string, len(people))
			for i, p := range people {
				users[i] = p.ID
			}
			return users
		},
		Tasks: s.tasks, Log: s.log,
	})
}

// storesMessages reports whether a room's messages are persisted.
func (s *Server) storesMessages(room string) bool {
	return s.posts != nil && s.posts.IsPersistent(room)
}

// callFinished records a finished call in the parties' conversation.
func (s *Server) callFinished(c call.Call, duration time.Duration) {
	if s.posts != nil {
		s.posts.RecordCall(conversation.Call{
			ID: c.ID, From: identity.User{ID: c.From, Name: c.FromName}, To: c.To, Media: c.Media, State: string(c.State), Duration: duration,
		})
	}
}

// callChanged sends webhooks and push notifications for a call's new state.
func (s *Server) callChanged(c call.Call) {
	s.hooks.Called(c)
	if s.notices != nil {
		s.notices.Called(c)
	}
}

// reachable reports whether an offline user can be rung by Web Push, and returns their name.
func (s *Server) reachable(ctx context.Context, user string) (name string, reachable bool) {
	if s.notices == nil {
		return "", false
	}
	return s.notices.Reachable(ctx, user)
}
