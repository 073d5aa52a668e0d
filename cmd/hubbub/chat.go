package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"hubbub/cmd/internal/chat"
	"hubbub/cmd/internal/settings"
	"hubbub/signaling/client"
)

// chatCommand is the terminal client.
type chatCommand struct {
	URL     string        `arg:"" name:"url" help:"The URL of a server, a room or an invitation."`
	Room    string        `help:"The room to open or post to."`
	RoomKey string        `env:"HUBBUB_ROOM_KEY" placeholder:"KEY" help:"The key or the link of an end-to-end encrypted room. Prefer setting HUBBUB_ROOM_KEY, which keeps it out of the process list."`
	To      string        `placeholder:"NAME" help:"The user to send direct messages to (for scripts)."`
	Login   string        `help:"Sign in to this account and stay signed in on this machine."`
	Name    string        `help:"Join as a guest with this name."`
	Token   string        `env:"HUBBUB_TOKEN" help:"An access token or an account's device token. Prefer setting HUBBUB_TOKEN."`
	SignOut bool          `help:"Sign out on this machine and exit."`
	Follow  bool          `help:"Print incoming messages, even if standard output is a terminal, and post lines from standard input."`
	Lines   bool          `help:"Post each line of standard input as a separate message as it arrives."`
	JSON    bool          `name:"json" help:"Print full messages as JSON, one per line."`
	Exec    string        `placeholder:"COMMAND" help:"Run this command for each message, with the message as JSON on standard input, and post its output as a reply."`
	Timeout time.Duration `default:"10s" help:"Timeout for the --exec command."`

	AllowKeyLinks bool `env:"HUBBUB_ALLOW_KEY_LINKS" help:"Send the links of end-to-end encrypted rooms like any text, although the server then learns their keys."`
}

// Run returns when the user quits or all input has been sent.
func (c *chatCommand) Run(stderr diagnostics) error {
	if c.Timeout <= 0 {
		return &settings.Error{Setting: "timeout", Problem: "must be greater than 0"}
	}
	// As from a file that is missing. Without a key, the room would be entered unencrypted.
	if _, set := os.LookupEnv("HUBBUB_ROOM_KEY"); set && c.RoomKey == "" {
		return &settings.Error{Setting: "room-key", Problem: "HUBBUB_ROOM_KEY is empty: give it the key, or unset it"}
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	return chat.Run(ctx, chat.Config{
		URL:     c.URL,
		Room:    c.Room,
		Key:     c.RoomKey,
		To:      c.To,
		Token:   c.Token,
		Login:   c.Login,
		Name:    c.Name,
		SignOut: c.SignOut,
		Follow:  c.Follow,
		Lines:   c.Lines,
		JSON:    c.JSON,
		Exec:    c.Exec,
		Timeout: c.Timeout,
		Program: client.Agent{Name: "hubbub chat", Version: version()},
		Stdin:   os.Stdin,
		Stdout:  os.Stdout,
		Stderr:  stderr,

		AllowKeyLinks: c.AllowKeyLinks,
	})
}
