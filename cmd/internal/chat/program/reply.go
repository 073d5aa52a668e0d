package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"time"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
	"hubbub/internal/quota"
)

const (
	maxConcurrentCommands = 4         // concurrent commands
	maxQueued             = 64        // messages waiting for a command
	maxOutput             = 256 << 10 // bytes of output read per command; only the first message is sent
	// Replies are rate limited per user, because bots that do not identify themselves could reply to each other
	// forever.
	replyBurst    = 10
	replyInterval = 10 * time.Second
)

// Exec configures the command that produces replies.
type Exec struct {
	Command string // run by the shell
	Timeout time.Duration
	Errors  io.Writer // receives the command's standard error and our own errors
}

// Reply runs the command for each new message, passing it as JSON on standard input. If the command exits with 0 before
// the timeout, its output is posted as a reply. Messages from this user and from bots are ignored. An empty channel
// means all channels.
func Reply(ctx context.Context, s *session.Session, channel string, e Exec) error {
	e.Errors = &syncWriter{to: e.Errors}
	queue := make(chan session.Message, maxQueued)
	var running sync.WaitGroup
	for range maxConcurrentCommands {
		running.Go(func() {
			for msg := range queue {
				if err := e.reply(ctx, s, msg); err != nil {
					fmt.Fprintf(e.Errors, "hubbub: %v\n", err)
				}
			}
		})
	}
	defer running.Wait()
	defer close(queue)
	fresh, replies := filterFrom(s), quota.NewLimiter[string](replyInterval, replyBurst)
	for {
		msg, err := next(ctx, s, channel)
		if err != nil || msg == nil {
			return err
		}
		from := msg.Post.From.ID
		if !fresh.isNew(*msg) || msg.Post.FromBot || msg.Post.Kind != "text" || from == s.Hello().User.ID {
			continue
		}
		if replies.Admit(time.Now(), from) > 0 {
			fmt.Fprintf(e.Errors, "hubbub: not replying to %s: rate limit exceeded\n", plain.Line(msg.Post.From.Name))
			continue
		}
		select {
		case queue <- *msg:
		default:
			fmt.Fprintln(e.Errors, "hubbub: reply queue full, skipping a message")
		}
	}
}

func (e Exec) reply(ctx context.Context, s *session.Session, msg session.Message) error {
	input, err := plain.JSON(toJSONMessage(s, msg))
	if err != nil {
		return fmt.Errorf("encode message: %w", err)
	}
	running, cancel := context.WithTimeout(ctx, e.Timeout)
	defer cancel()
	cmd := exec.CommandContext(running, "sh", "-c", e.Command) //nolint:gosec // the user chose the command
	setProcessGroup(cmd)
	cmd.WaitDelay = time.Second
	output := &limitedBuffer{limit: maxOutput}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(input), output, e.Errors
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return nil // shutting down
	case running.Err() != nil:
		return fmt.Errorf("%s timed out after %s", e.Command, e.Timeout)
	case err != nil:
		return fmt.Errorf("%s: %w", e.Command, err)
	}
	parts := split(plain.Text(decode(output.text())), textLimit(s))
	if len(parts) == 0 {
		return nil
	}
	draft := session.Draft{Text: parts[0]}
	if msg.Post.Conversation != "" {
		draft.Reply = msg.Post.Seq
	}
	sending, stop := context.WithTimeout(ctx, sendTimeout)
	defer stop()
	if _, err := s.Send(sending, msg.Channel, draft); err != nil {
		return errors.New("reply not sent: " + session.Explain(err))
	}
	return nil
}

// limitedBuffer discards writes beyond its limit.
type limitedBuffer struct {
	kept  []byte
	limit int
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	b.kept = append(b.kept, p[:min(len(p), b.limit-len(b.kept))]...)
	return len(p), nil
}

func (b *limitedBuffer) text() []byte {
	if len(b.kept) < b.limit {
		return b.kept
	}
	return trimPartialRune(b.kept)
}

// syncWriter serializes concurrent writes.
type syncWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (l *syncWriter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.to.Write(p)
}
