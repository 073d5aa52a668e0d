package client

import (
	"context"
	"crypto/rand"
	"fmt"
)

// MakeBot creates a bot account. It requires a moderator or owner.
func (c *Client) MakeBot(ctx context.Context, name, about string) (MadeBot, error) {
	return invoke[MadeBot](ctx, c, "make_bot", object{"name": name, "about": about})
}

// ChangeBot updates a bot. It requires a moderator or owner.
func (c *Client) ChangeBot(ctx context.Context, change BotChange) (MadeBot, error) {
	return invoke[MadeBot](ctx, c, "change_bot", change)
}

// Bots lists the server's bots. It requires a moderator or owner.
func (c *Client) Bots(ctx context.Context) ([]Bot, error) {
	return invokeField[[]Bot](ctx, c, "bots", "bots", nil)
}

// RemoveBot deletes a bot. Its messages remain.
func (c *Client) RemoveBot(ctx context.Context, user string) error {
	return c.Call(ctx, "remove_bot", object{"user": user}, nil)
}

// SetCommands registers this bot's slash commands, mapping each name to a description. A command without a description
// is only for buttons.
func (c *Client) SetCommands(ctx context.Context, commands map[string]string) error {
	return c.Call(ctx, "set_commands", object{"commands": commands}, nil)
}

// Commands lists the slash commands available in a conversation.
func (c *Client) Commands(ctx context.Context, conversation string) ([]BotCommand, error) {
	return invokeField[[]BotCommand](ctx, c, "commands", "commands", object{"conversation": conversation})
}

// Press presses a button in a bot's message. command is the button's command, such as "/vote tea".
func (c *Client) Press(ctx context.Context, conversation string, seq int, command string) error {
	return c.Call(ctx, "press", object{"conversation": conversation, "seq": seq, "command": command}, nil)
}

// Respond posts where a command was given: as a reply to it, unless it was a button. In an ephemeral
// room the bot must be in that room. With [RunBot], a response that a reconnect interrupts is retried,
// and posted once.
func (c *Client) Respond(ctx context.Context, to CommandEvent, text string) error {
	nonce := rand.Text()
	if c.session == nil {
		return c.respond(ctx, to, text, nonce)
	}
	return c.session.repeat(ctx, func(conn *Client) error {
		if to.Conversation == "" && c.session.isOutside(to.Room) {
			return fmt.Errorf("the bot is no longer in %s", to.Room)
		}
		return conn.respond(ctx, to, text, nonce)
	})
}

func (c *Client) respond(ctx context.Context, to CommandEvent, text, nonce string) error {
	if to.Conversation == "" {
		_, err := c.Chat(ctx, text, nonce)
		return err
	}
	p := PostParams{Conversation: to.Conversation, Text: text, Reply: to.Seq, Nonce: nonce}
	if to.Pressed {
		p.Reply = 0
	}
	_, err := c.Post(ctx, p)
	return err
}
