package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
)

// jsonMessage is one line of --json output.
type jsonMessage struct {
	In   jsonChannel `json:"in"`
	Post any         `json:"post"` // the protocol's Post object
}

type jsonChannel struct {
	ID   string `json:"id"`
	Kind string `json:"kind"` // "room", "direct", "group"
	Name string `json:"name"`
	// Encrypted is set for an end-to-end encrypted room and its whispers.
	Encrypted bool `json:"encrypted,omitempty"`
}

func toJSONMessage(s *session.Session, msg session.Message) jsonMessage {
	p, _ := s.Channel(msg.Channel)
	o := jsonMessage{In: jsonChannel{msg.Channel, string(p.Kind), p.Name, p.Encrypted}, Post: msg.Post.Post}
	if msg.Post.Raw != nil {
		o.Post = msg.Post.Raw
	}
	return o
}

// Follow prints messages until the session ends. Each new message is one tab-separated line: time, channel, name and
// text. With asJSON, each new or changed message is one JSON object. An empty channel means all channels.
func Follow(ctx context.Context, s *session.Session, channel string, asJSON bool, out io.Writer) error {
	filter := filterFrom(s)
	for {
		msg, err := next(ctx, s, channel)
		if err != nil || msg == nil {
			return err
		}
		switch {
		case asJSON:
			var encoded []byte
			if encoded, err = plain.JSON(toJSONMessage(s, *msg)); err == nil {
				_, err = out.Write(encoded)
			}
		case filter.isNew(*msg):
			_, err = io.WriteString(out, formatLine(s, *msg))
		}
		if err != nil {
			return fmt.Errorf("print message: %w", err)
		}
	}
}

// next waits for a message. It returns nil after a clean shutdown.
func next(ctx context.Context, s *session.Session, channel string) (*session.Message, error) {
	for {
		select {
		case e, open := <-s.Events():
			if !open {
				return nil, s.Err()
			}
			if lost, ok := e.(session.Excluded); ok && (lost.Channel == channel || session.IsWhispers(channel)) {
				return nil, errors.New(lost.Text)
			}
			if msg, ok := e.(session.Message); ok && (channel == "" || msg.Channel == channel) && msg.Post.Seq > 0 {
				return &msg, nil
			}
		case <-ctx.Done():
			return nil, nil // cancellation is not an error
		}
	}
}

var escaper = strings.NewReplacer(`\`, `\\`, "\n", `\n`)

// formatLine formats a message as a tab-separated line.
func formatLine(s *session.Session, msg session.Message) string {
	p, _ := s.Channel(msg.Channel)
	return fmt.Sprintf("%s\t%s\t%s\t%s\n", time.UnixMilli(msg.Post.Time).UTC().Format(time.RFC3339),
		plain.Line(p.Name), plain.Line(msg.Post.From.Name), escaper.Replace(msg.Post.Text))
}

// maxSeen limits the messages that newFilter remembers.
const maxSeen = 4096

// newFilter distinguishes new messages from updates.
type newFilter struct {
	since int64 // Unix ms on the server's clock
	seen  map[key]struct{}
	order []key
}

type key struct {
	channel string
	seq     int
	id      string
}

func filterFrom(s *session.Session) *newFilter {
	return &newFilter{since: s.Hello().ServerTime, seen: make(map[key]struct{})}
}

func (f *newFilter) isNew(msg session.Message) bool {
	k := key{msg.Channel, msg.Post.Seq, msg.Post.ID}
	if _, known := f.seen[k]; known || msg.Post.Time < f.since || msg.Post.Deleted {
		return false
	}
	f.seen[k] = struct{}{}
	f.order = append(f.order, k)
	if len(f.order) > maxSeen {
		delete(f.seen, f.order[0])
		f.order = f.order[1:]
	}
	return true
}
