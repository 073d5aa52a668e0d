package session

import (
	"context"
	"slices"
	"strings"

	"hubbub/signaling/client"
)

// IsBotCommand reports whether a bot offers a command such as "/roll" in a channel. The server lists commands only for
// persistent conversations, so the result is false elsewhere.
func (s *Session) IsBotCommand(ctx context.Context, channel, command string) (bool, error) {
	if !(Channel{ID: channel}).Persistent() {
		return false, nil
	}
	var offered []client.BotCommand
	err := s.do(ctx, func(conn *client.Client) (err error) {
		offered, err = conn.Commands(ctx, channel)
		return err
	})
	return slices.ContainsFunc(
		offered,
		func(c client.BotCommand) bool { return strings.EqualFold("/"+c.Name, command) },
	), err
}
