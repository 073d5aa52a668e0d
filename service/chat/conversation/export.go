package conversation

import (
	"context"
	"slices"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
)

func (s *Reading) userData() []userdata.Provider {
	reactions := func(ctx context.Context, who identity.Identity, write func(any) error) error {
		return s.store.ExportReactions(ctx, who.User.ID, write)
	}
	return []userdata.Provider{
		{Name: "posts", Export: s.Export, Erase: s.EraseUser},
		{Name: "reactions", Export: reactions}, // erased with the posts
	}
}

// Export calls write with every message that the user has written, including those in rooms they can no longer enter. A
// recording belongs to the room, so it requires read access.
func (s *Reading) Export(ctx context.Context, who identity.Identity, write func(any) error) error {
	own := s.readerOf(who.User.ID)
	return s.store.Export(ctx, who.User.ID, func(post postdb.Post) error {
		if slices.ContainsFunc(post.Files, func(f filedb.File) bool { return f.Recording != nil }) {
			if _, readable, err := s.View(ctx, who, post.Conversation); !readable {
				return err
			}
		}
		return write(own.post(post))
	})
}
