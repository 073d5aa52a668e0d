package conversation

import (
	"context"
	"errors"

	"hubbub/api/online"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
)

// Recording is a room recording whose file is stored.
type Recording struct {
	ID           string // file ID
	From         person.Person
	Conversation int64
	Room         string
}

// PostRecording posts a recording to its room's conversation. It is idempotent.
func (s *RoomChat) PostRecording(ctx context.Context, r Recording) error {
	s.syncWebhooks(ctx, r.Room)
	p := &pendingPost{service: s.core, scope: scope{kind: postdb.Room, room: r.Room}}
	_, _, err := s.store.Append(postdb.Draft{
		Conversation: postdb.ID(r.Conversation),
		From:         r.From,
		Files:        []string{r.ID},
		Recording:    true,
		Nonce:        "\x01recorded " + r.ID,
		Tag:          p,
	}).Wait(ctx)
	return err
}

// FinishTranscript sets the state of a recording's transcript, makes it searchable, and publishes the changed message.
// It does nothing if that was deleted.
func (s *RoomChat) FinishTranscript(ctx context.Context, file, state string) error {
	post, room, err := s.store.FinishTranscript(ctx, file, state)
	if errors.Is(err, postdb.ErrNotFound) || errors.Is(err, filedb.ErrNotFound) {
		return nil
	}
	if err == nil {
		s.publish(online.NoSender, postEvent(sharedPost(post), post.Conversation, scope{kind: postdb.Room, room: room}))
	}
	return err
}
