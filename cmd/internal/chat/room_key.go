package chat

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hubbub/cmd/internal/chat/session"
	"hubbub/cmd/internal/roomlink"
)

// target returns the server and the room that the options name, with the room's key if they have one. A key is never
// dropped: the room would then be entered unencrypted.
func target(cfg Config) (roomlink.Link, error) {
	at, err := roomlink.Parse(cfg.URL)
	if err != nil {
		return at, err
	}
	if cfg.Room != "" && !roomlink.IsLink(cfg.Room) {
		if at.Key != "" && cfg.Room != at.Room {
			return at, errors.New("the link's key is for another room than --room")
		}
		at.Room = cfg.Room
	} else if cfg.Room != "" {
		if at, err = withLink(at, cfg.Room); err != nil {
			return at, fmt.Errorf("--room: %w", err)
		}
	}
	if cfg.Key != "" && at.Key == "" {
		if at, err = withKey(at, cfg.Key); err != nil {
			return at, fmt.Errorf("--room-key: %w", err)
		}
	}
	if at.Key != "" {
		at.Key = strings.Clone(at.Key)
		hideArgument(at.Key)
	}
	return at, nil
}

// withKey adds a key, which may be given as the room's link.
func withKey(at roomlink.Link, key string) (roomlink.Link, error) {
	if key = strings.TrimSpace(key); !roomlink.IsLink(key) {
		if at.Room == "" {
			return at, errors.New("a key needs a room: use the room's address, or --room")
		}
		key = roomlink.Link{Server: at.Server, Room: at.Room}.String() + "#k=" + key
	}
	keyed, err := withLink(at, key)
	if err == nil && (keyed.Key == "" || at.Room != "" && keyed.Room != at.Room) {
		err = errors.New("the link has no key for this room")
	}
	return keyed, err
}

func withLink(at roomlink.Link, text string) (roomlink.Link, error) {
	link, err := roomlink.Parse(text)
	if err == nil && (link.Server != at.Server || link.Room == "") {
		err = fmt.Errorf("this is not a link to a room on %s", at.Server)
	}
	if err == nil && at.Key != "" && link.Key == "" {
		err = errors.New("the other link's key is for another room")
	}
	link.Token = cmp.Or(at.Token, link.Token)
	return link, err
}

// unlock gives the session the room's key. If the room list says that the room needs one, it asks on the terminal, so
// that the key need not be in the command line.
func (d *authenticator) unlock(s *session.Session) (err error) {
	at := d.address
	needsKey := slices.ContainsFunc(
		s.Channels(),
		func(c session.Channel) bool { return c.Encrypted && c.Room == at.Room },
	)
	if at.Key == "" && needsKey && d.terminal != nil {
		var typed string
		if typed, err = d.password("This room is end-to-end encrypted. Its link or key: "); err != nil {
			return err
		}
		at, err = withKey(at, typed)
	}
	if err == nil && at.Key != "" {
		s.SetKey(at.Room, at.Key)
	}
	return err
}
