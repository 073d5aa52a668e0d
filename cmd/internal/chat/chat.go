// Package chat is the terminal client, with a full-screen UI for users and a line mode for scripts.
//
// Package session manages the connection, screen and program implement the two modes, and plain sanitizes untrusted
// text.
package chat

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/charmbracelet/x/term"

	"hubbub/cmd/internal/chat/program"
	"hubbub/cmd/internal/chat/screen"
	"hubbub/cmd/internal/chat/session"
	"hubbub/internal/edge/certs"
	"hubbub/signaling/client"
)

// Config holds the options of `hubbub chat`.
type Config struct {
	URL     string
	Room    string
	Key     string // of an end-to-end encrypted room, or its link
	To      string // recipient of direct messages, by name
	Token   string
	Login   string
	Name    string
	SignOut bool

	Follow  bool
	Lines   bool
	JSON    bool
	Exec    string // command that produces replies
	Timeout time.Duration

	// AllowKeyLinks permits messages that give the server a room's key.
	AllowKeyLinks bool

	Program       client.Agent
	Stdin, Stdout *os.File
	Stderr        io.Writer
}

// Run returns when the user quits or all input has been sent.
func Run(ctx context.Context, cfg Config) error {
	at, err := target(cfg)
	if err != nil {
		return err
	}
	cfg.Room = at.Room
	folder, err := os.UserConfigDir()
	if err != nil {
		return fmt.Errorf("find user config directory: %w", err)
	}
	d := &authenticator{
		Config:  cfg,
		address: at,
		tokens:  tokenStore{certs.Folder(filepath.Join(folder, "hubbub", "chat"))},
		http:    client.HTTP{URL: at.Server},
	}
	if cfg.SignOut {
		return d.signOut(ctx)
	}
	stdinTTY, stdoutTTY := term.IsTerminal(cfg.Stdin.Fd()), term.IsTerminal(cfg.Stdout.Fd())
	if stdinTTY {
		d.terminal = bufio.NewReader(cfg.Stdin)
	}
	s, err := d.open(ctx)
	if err != nil {
		return errors.New(session.Explain(err))
	}
	defer s.Close()
	if err := d.unlock(s); err != nil {
		return err
	}
	if stdinTTY && stdoutTTY && !cfg.Follow && !cfg.JSON && cfg.Exec == "" {
		home := s.Hello().Home
		guest := home == nil || home.Account == nil
		return userError(screen.Run(ctx, screen.Config{Session: s, Room: cfg.Room, Visibly: guest}))
	}
	channel, err := find(ctx, s, cfg)
	if err != nil {
		return err
	}
	return userError(runScript(ctx, s, channel, !stdinTTY && !isNull(cfg.Stdin), cfg))
}

// isNull reports whether a non-terminal file is /dev/null, as standard input is in services, containers and background
// jobs.
func isNull(file *os.File) bool {
	info, err := file.Stat()
	return err != nil || info.Mode()&os.ModeCharDevice != 0
}

func userError(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(session.Explain(err))
}

// errInputReady signals that there is input to post.
var errInputReady = errors.New("standard input has data")

// runScript runs the non-interactive modes. hasInput is true if standard input may have data.
func runScript(ctx context.Context, s *session.Session, channel string, hasInput bool, cfg Config) error {
	if cfg.Exec != "" {
		return program.Reply(ctx, s, channel, program.Exec{Command: cfg.Exec, Timeout: cfg.Timeout, Errors: cfg.Stderr})
	}
	in := bufio.NewReader(cfg.Stdin)
	switch {
	case !hasInput:
		return program.Follow(ctx, s, channel, cfg.JSON, cfg.Stdout)
	case cfg.Follow:
		return followAndPost(ctx, s, channel, in, cfg)
	case cfg.JSON: // meant for reading, but input must not be lost
		reading, stop := context.WithCancelCause(ctx)
		defer stop(nil)
		go func() {
			if _, err := in.Peek(1); err == nil {
				stop(errInputReady)
			}
		}()
		if err := program.Follow(reading, s, channel, true, cfg.Stdout); err != nil ||
			!errors.Is(context.Cause(reading), errInputReady) {
			return err
		}
	case channel == "":
		if _, err := in.Peek(1); errors.Is(err, io.EOF) { // as under cron
			return program.Follow(ctx, s, channel, false, cfg.Stdout)
		}
	}
	return post(ctx, s, channel, in, cfg)
}

// followAndPost prints incoming messages while posting each line of input.
func followAndPost(ctx context.Context, s *session.Session, channel string, in io.Reader, cfg Config) error {
	if channel == "" {
		return program.Follow(ctx, s, channel, cfg.JSON, cfg.Stdout)
	}
	sent := make(chan error, 1)
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go func() {
		err := program.SendLines(ctx, s, channel, in)
		if err != nil {
			stop(err)
		}
		sent <- err
	}()
	err := program.Follow(ctx, s, channel, cfg.JSON, cfg.Stdout)
	select {
	case failed := <-sent:
		return errors.Join(err, failed)
	default: // still blocked on input, which may never come
		return err
	}
}

func post(ctx context.Context, s *session.Session, channel string, in io.Reader, cfg Config) error {
	if channel == "" {
		return errors.New("no destination: set --room or --to")
	}
	if p, _ := s.Channel(channel); p.Kind == session.Room && !p.Persistent() && p.Count <= 1 {
		if p.Encrypted {
			return fmt.Errorf(
				"nobody else is in the end-to-end encrypted room %s, so the message would be lost",
				p.Name,
			)
		}
		return fmt.Errorf(
			"%s is an empty temporary room, so the message would be lost. Create it first with \"New room\" in the web app",
			p.Name,
		)
	}
	if cfg.Lines {
		return program.SendLines(ctx, s, channel, in)
	}
	return program.Send(ctx, s, channel, in)
}

// findTimeout limits opening a room or conversation.
const findTimeout = 30 * time.Second

// find opens the channel selected by --room or --to and returns its ID, or "" for all channels.
func find(ctx context.Context, s *session.Session, cfg Config) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	var channel session.Channel
	var err error
	switch {
	case cfg.To != "":
		if s.HasKey(cfg.Room) { // the message is then a whisper within that room
			if _, err := s.Enter(ctx, cfg.Room, false); err != nil {
				return "", userError(err)
			}
		}
		var to client.User
		if to, err = s.FindUser(ctx, cfg.To); err == nil {
			channel, err = s.OpenDirect(ctx, to)
		}
	case cfg.Room != "":
		channel, err = s.Enter(ctx, cfg.Room, false)
	}
	return channel.ID, userError(err)
}

func (d *authenticator) signOut(ctx context.Context) error {
	token, err := d.tokens.load(ctx, d.address.Server)
	if err != nil || token == "" {
		return err
	}
	d.http.Token = token
	if err := d.http.SignOut(ctx); err != nil && client.Code(err) != client.CodeUnauthorized {
		return fmt.Errorf("sign out: %s", session.Explain(err))
	}
	return d.tokens.remove(d.address.Server)
}
