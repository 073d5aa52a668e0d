// Command hubbub-ptt sends a global push-to-talk key, and keys for mute, deafen and voice whispers, to the user's voice
// session. It runs on the user's computer, with Windows or Linux. See docs/use/push-to-talk.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sync/errgroup"

	"hubbub/cmd/hubbub-ptt/internal/keys"
	"hubbub/cmd/hubbub-ptt/internal/pairing"
	"hubbub/cmd/hubbub-ptt/internal/sender"
	"hubbub/cmd/internal/remote"
)

// version is set by scripts/package-ptt.
var version = "dev"

func main() {
	flag.Usage = func() {
		fmt.Fprintln(
			os.Stderr,
			"hubbub-ptt",
			version,
			"sends your push-to-talk key to Hubbub while other apps have the focus."+
				"\nIt takes no arguments, and asks for a pairing link and the keys at its first start.",
		)
	}
	if flag.Parse(); flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	// On Windows, closing the console arrives as SIGTERM (os/signal).
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	context.AfterFunc(ctx, stop) // a second signal ends the process even if the display hangs
	terminal := newConsole(os.Stdin, os.Stdout)
	err := run(ctx, terminal)
	if ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, "hubbub-ptt:", err)
		if closesWithProgram() {
			_, _ = terminal.ask(ctx, "Press Enter to close this window.")
		}
		os.Exit(1)
	}
}

// program is what setup and operation share.
type program struct {
	*console

	device   keys.Device // nil on Wayland
	store    *pairing.Store
	settings pairing.Settings
}

// errSetup means that the user wants to change the link or the keys.
var errSetup = errors.New("setup requested")

// run returns when ctx ends, or after an error that the user cannot correct in this window.
func run(ctx context.Context, terminal *console) error {
	folder, err := os.UserConfigDir()
	if err != nil {
		return err
	}
	p := &program{console: terminal}
	if p.store, err = pairing.Open(filepath.Join(folder, "hubbub-ptt")); err != nil {
		return err
	}
	defer p.store.Close()
	if p.device, err = keys.Open(); err != nil {
		return err
	}
	if p.settings, err = p.store.Load(); err != nil {
		p.sayError(err)
	}
	for again := false; ; {
		if err := p.setUp(ctx, again); err != nil {
			return err
		}
		err := p.operate(ctx)
		if again = errors.Is(err, errSetup); errors.Is(err, sender.ErrRevoked) {
			p.sayError(err)
			p.settings.Link = nil
		} else if !again {
			return err
		}
	}
}

// operate sends the keys to the server. It always returns an error.
func (p *program) operate(ctx context.Context) error {
	// Output can block, as while text is selected in a Windows console, and the keys must not wait for it.
	messages := make(chan string, 16)
	report := func(message string) {
		select {
		case messages <- message:
		default:
		}
	}
	send := sender.New(p.settings.Link.Server, p.settings.Link.Token, report)
	ready := func(names map[remote.Action]string) { report(summary(names, p.device == nil)) }
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return send.Run(ctx) })
	group.Go(func() error {
		if p.device == nil {
			return keys.WatchPortal(ctx, send, ready)
		}
		names := make(map[remote.Action]string)
		for action, binding := range p.settings.Keys {
			names[action] = binding.Name(p.device)
		}
		ready(names)
		return keys.Watch(ctx, p.device, p.settings.Keys, send)
	})
	group.Go(func() error {
		for lines := p.lines; ; {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case message := <-messages:
				p.say(message)
			case line, open := <-lines:
				if !open {
					lines = nil // started without a terminal
				} else if strings.HasSuffix(strings.ToLower(line), "setup") { // after keys pressed in this window
					return errSetup
				}
			}
		}
	})
	return group.Wait()
}
