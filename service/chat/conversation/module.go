package conversation

import (
	"context"
	"net/http"
	"net/netip"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
)

// Module returns the methods of conversations and the images of link previews. network returns the network that an
// HTTP request is charged to.
func (s *Service) Module(network func(*http.Request) netip.Prefix) module.Module {
	return module.Module{
		Topic: "Conversations",
		Methods: []caller.Method{
			caller.Serve[conversationsResult]("conversations", s.list, wire.UsesDatabase, wire.LargeResponse),
			caller.Serve[conversationResult]("open_conversation", s.open, wire.UsesDatabase),
			caller.Serve[conversationResult]("change_conversation", s.change, wire.UsesDatabase),
			caller.Serve[postsResult]("posts", s.read, wire.UsesDatabase, wire.LargeResponse),
			// post waits for the connection's earlier messages and has its own rate limit.
			caller.Serve[postedObject]("post", s.post),
			caller.Serve[postResult]("edit", s.edit, wire.UsesDatabase),
			caller.Serve[postResult]("delete", s.remove, wire.UsesDatabase),
			caller.Serve[postResult]("react", s.react, wire.UsesDatabase),
			caller.Serve[postResult]("remove_preview", s.removePreview, wire.UsesDatabase),
			caller.Serve[postResult]("pin", s.pin, wire.UsesDatabase),
			caller.Serve[pinsResult]("pins", s.pins, wire.UsesDatabase, wire.LargeResponse),
			caller.Serve[struct{}]("read", s.markRead, wire.UsesDatabase),
			caller.Serve[struct{}]("typing", s.typing, wire.UsesDatabase),
			caller.Serve[struct{}]("looking", s.looking, wire.UsesDatabase, wire.NeedsConnection),
			caller.Serve[postsResult]("search", s.search, wire.UsesDatabase, wire.LargeResponse),
		},
		Notifications: []wire.NotificationSpec{
			noticePost.Spec(),
			noticeConversation.Spec(),
			noticeGone.Spec(),
			noticeActivity.Spec(),
			noticeRead.Spec(),
			noticeTyping.Spec(),
		},
		Mount: func(mux *http.ServeMux) {
			mux.HandleFunc("GET "+LinkPath+"{conversation}/{seq}/{key}", func(w http.ResponseWriter, r *http.Request) {
				s.ServeLink(w, r, network(r))
			})
		},
		Hooks: module.Hooks{
			Connecting: func(ctx context.Context, c *online.Client) { s.RegisterUser(ctx, c.Identify(), c.Network) },
			Opened:     s.Begin,
			Closed:     s.End,
			Leaving:    func(c *online.Client) { s.AwaitStored(c.Session) },
		},
	}
}
