package conversation

import (
	"context"
	"net/http"
	"net/netip"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of conversations and the images of link previews. network returns the network that an
// HTTP request is charged to.
func (s *Service) Module(network func(*http.Request) netip.Prefix) module.Module {
	return module.Module{
		Topic: "Conversations",
		Methods: []caller.Method{
			caller.Serve[conversationsResult](
				"conversations",
				policy.Read,
				s.Reading.list,
				wire.UsesDatabase,
				wire.LargeResponse,
			),
			caller.Serve[conversationResult]("open_conversation", policy.Read, s.membership.open, wire.UsesDatabase),
			caller.Serve[conversationResult](
				"change_conversation",
				policy.Read,
				s.membership.change,
				wire.UsesDatabase,
			),
			caller.Serve[postsResult]("posts", policy.Read, s.Reading.read, wire.UsesDatabase, wire.LargeResponse),
			// post waits for the connection's earlier messages and has its own rate limit.
			caller.Serve[postedObject]("post", policy.Write, s.Sending.post),
			caller.Serve[editResult]("edit", policy.Write, s.editor.edit, wire.UsesDatabase),
			caller.Serve[postResult]("delete", policy.RemoveOwn, s.editor.remove, wire.UsesDatabase),
			caller.Serve[purgeResult]("purge_messages", policy.Write, s.editor.purgeMessages, wire.UsesDatabase),
			caller.Serve[purgeResult]("purge_users", policy.Write, s.editor.purgeUsers, wire.UsesDatabase),
			caller.Serve[postResult]("react", policy.Write, s.editor.react, wire.UsesDatabase),
			caller.Serve[postResult]("remove_reactions", policy.Write, s.editor.removeReactions, wire.UsesDatabase),
			caller.Serve[postResult]("remove_preview", policy.RemoveOwn, s.editor.removePreview, wire.UsesDatabase),
			caller.Serve[postResult]("pin", policy.Write, s.editor.pin, wire.UsesDatabase),
			caller.Serve[pinsResult]("pins", policy.Read, s.editor.pins, wire.UsesDatabase, wire.LargeResponse),
			caller.Serve[struct{}]("read", policy.Read, s.Reading.markRead, wire.UsesDatabase),
			caller.Serve[struct{}]("read_all", policy.Read, s.Reading.readAll, wire.UsesDatabase),
			caller.Serve[conversationResult]("mark_unread", policy.Read, s.Reading.markUnread, wire.UsesDatabase),
			caller.Serve[mentionsResult](
				"mentions",
				policy.Read,
				s.Reading.mentions,
				wire.UsesDatabase,
				wire.LargeResponse,
			),
			caller.Serve[struct{}]("typing", policy.Write, s.editor.typing, wire.UsesDatabase),
			caller.Serve[struct{}]("looking", policy.Read, s.Reading.looking, wire.UsesDatabase, wire.NeedsConnection),
			caller.Serve[postsResult]("search", policy.Read, s.Reading.search, wire.UsesDatabase, wire.LargeResponse),
		},
		Notifications: []wire.NotificationSpec{
			noticePost.Spec(),
			noticeConversation.Spec(),
			noticeGone.Spec(),
			noticeActivity.Spec(),
			noticeRead.Spec(),
			noticeTyping.Spec(),
			noticeErased.Spec(),
			noticePurged.Spec(),
		},
		Mount: func(mux *caller.Mux) {
			// The key in the path is the credential.
			mux.Handle(
				wire.PublicRoute("GET "+LinkPath+"{conversation}/{seq}/{key}"),
				func(w http.ResponseWriter, r *http.Request) {
					s.ServeLink(w, r, network(r))
				},
			)
		},
		Rooms: module.RoomHooks{
			Removed:        func(context.Context, string) { s.store.Sweep() },
			ReadersChanged: s.roomReadersChanged,
		},
		UserData: s.Reading.userData(),
		Hooks: module.Hooks{
			Connecting: func(ctx context.Context, c *online.Client) { s.RegisterUser(ctx, c.Identify(), c.Network) },
			Opened:     s.Begin,
			Closed:     s.End,
			Leaving:    func(c *online.Client) { s.AwaitStored(c.Session) },
		},
	}
}
