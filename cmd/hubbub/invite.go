package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	firstRoom = room.DefaultName // target of the invitation printed at startup
	firstTTL  = 30 * 24 * time.Hour
	maxTTL    = 366 * 24 * time.Hour

	catalogTimeout = 3 * time.Second
)

// inviteCommand creates an invitation link for a room.
type inviteCommand struct {
	Room   string          `arg:"" help:"The room. It does not have to exist yet."`
	TTL    settings.Period `name:"ttl" default:"7d" help:"How long the link is valid, such as 30d, 12h or 45m."`
	APIKey identity.APIKey `located:"" name:"api-key" placeholder:"ID:SECRET" unset:"the local server's" help:"The server's API key."`
	URL    string          `name:"url" placeholder:"URL" unset:"the local server's" help:"The server's public URL."`
	folderFlags
}

// Run prints the link.
func (i *inviteCommand) Run(stdout results, stderr diagnostics) error {
	if i.TTL <= 0 || time.Duration(i.TTL) > maxTTL {
		return &settings.Error{Setting: "ttl", Problem: "expected 1s to 366d"}
	}
	name := roomName(i.Room)
	if invalid := identity.CheckIdentifier("room", name); invalid != nil {
		return errors.New(invalid.Message)
	}
	srv, err := i.locate()
	if err != nil {
		return err
	}
	key, address := i.APIKey, i.URL
	if address == "" {
		if address, err = readAddress(srv); err != nil {
			return err
		}
	}
	if key.ID == "" {
		if key, err = readKey(srv); err != nil {
			return err
		}
	}
	link, err := invitation(key, address, guestOf(name), time.Duration(i.TTL))
	if err != nil {
		return err
	}
	if i.URL == "" {
		if meant := similarRoom(srv, name); meant != "" {
			fmt.Fprintf(
				stderr,
				"This link leads to a new, empty room. For the existing one, run: hubbub invite %s\n",
				meant,
			)
		}
	}
	_, err = fmt.Fprintln(stdout, link)
	return err
}

// similarRoom returns the permanent room that a name of none resembles in all but case, by its name or its title. It
// returns "" if the database cannot be read, which an invitation does not need.
func similarRoom(srv *locate.Server, name string) (similar string) {
	ctx, cancel := context.WithTimeout(context.Background(), catalogTimeout)
	defer cancel()
	at, err := srv.ExistingDatabase()
	if err != nil {
		return ""
	}
	db, err := storage.OpenShared(ctx, at)
	if err != nil {
		return ""
	}
	defer db.Close() //nolint:errcheck // nothing was written
	catalog, _ := storage.ReadValue(ctx, db, func(q storage.Querier) (roomdb.Changes, error) {
		return roomdb.Since(ctx, q, 0)
	})
	for _, r := range catalog.Rooms {
		switch {
		case r.Removed:
		case r.Name == name:
			return ""
		case strings.EqualFold(r.Name, name), strings.EqualFold(roomName(r.Title), name):
			similar = r.Name
		}
	}
	return similar
}

// roomName normalizes a name as the web app does.
func roomName(typed string) string { return strings.Join(strings.Fields(typed), "-") }

func readAddress(srv *locate.Server) (string, error) {
	if err := srv.Unclear(); err != nil {
		return "", err
	}
	stored, err := certs.Folder(srv.Folder).Load(context.Background(), addressFile)
	switch {
	case err != nil:
		return "", fmt.Errorf("read server address: %w", err)
	case stored != nil:
		return strings.TrimSpace(string(stored)), nil
	case srv.Settings.PublicURL != "":
		return string(srv.Settings.PublicURL), nil
	}
	return "", fmt.Errorf(
		"no server address found in %s (saved only with --domain or --public-url): set --data, or --api-key and --url",
		srv.Folder,
	)
}

// readKey returns the server's first API key, or else the one that it has generated.
func readKey(srv *locate.Server) (key identity.APIKey, err error) {
	if err := srv.Require("api-key"); err != nil {
		return key, err
	}
	if keys := srv.Settings.APIKey; len(keys) > 0 {
		return keys[0], nil
	}
	stored, err := certs.Folder(srv.Folder).Load(context.Background(), keyFile)
	if err != nil {
		return key, fmt.Errorf("read invitation key: %w", err)
	}
	if stored == nil {
		return key, &settings.Error{
			Setting: "api-key",
			Problem: "required because no key was found for the server in " + srv.Folder,
		}
	}
	err = key.UnmarshalText(bytes.TrimSpace(stored))
	return key, err
}

// invitation returns a room link that carries an access token.
func invitation(key identity.APIKey, address string, claims identity.Grants, ttl time.Duration) (string, error) {
	token := identity.Token{Expires: time.Now().Add(ttl), Grants: claims}
	signed, err := token.Sign(key)
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix(address, "/") + "/r/" + url.PathEscape(claims.Room) + "#token=" + signed, nil
}

// guestOf returns the claims of an invitation to a room.
func guestOf(name string) identity.Grants {
	return identity.Grants{Room: name, Role: room.Speaker, Whisper: identity.WhisperRoom}
}
