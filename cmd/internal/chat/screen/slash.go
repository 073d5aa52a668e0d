package screen

import (
	"context"
	"fmt"
	"regexp"

	tea "charm.land/bubbletea/v2"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/cmd/internal/chat/session"
)

// Chinese input methods can produce the full-width slash.
var slashPattern = regexp.MustCompile(`^([/／][\p{L}\p{N}_][^\s\p{Z}/]*)(?:[\s\p{Z}]|$)`)

// slashWord returns the first word of a message that looks like a command, with its slash, or "".
// A path such as /tmp/x is not a command.
func slashWord(text string) string {
	if match := slashPattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// slashMsg reports whether a message that starts with a slash is a bot command.
type slashMsg struct {
	outgoing
	known bool
	err   error
}

// sendIfBotCommand sends a message that starts with a slash only if a bot offers that command, so
// that a mistyped private command such as "/dm Ben …" is not posted to the room.
func (m *Model) sendIfBotCommand(out outgoing) action {
	return m.request(func(ctx context.Context) tea.Msg {
		known, err := m.Session.IsBotCommand(ctx, out.channel, slashWord(out.draft.Text))
		return slashMsg{out, known, err}
	})
}

// slashChecked sends a bot command, and returns any other message to the input line.
func (m *Model) slashChecked(msg slashMsg) action {
	switch {
	case msg.err != nil:
		m.notice = "Not sent: " + session.Explain(msg.err)
	case msg.known:
		return m.send(msg.channel, msg.draft)
	default:
		m.notice = fmt.Sprintf("Not sent: unknown command %s. Put a space before it to send it anyway.",
			plain.Line(slashWord(msg.draft.Text)))
	}
	if m.channel == msg.channel && m.input.Value() == "" {
		m.input.SetValue(msg.draft.Text)
		m.reply = msg.draft.Reply
	}
	return nil
}
