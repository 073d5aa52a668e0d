package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/room"
)

const (
	firstRoom = room.DefaultName // target of the invitation printed at startup
	firstTTL  = 30 * 24 * time.Hour
	maxTTL    = 366 * 24 * time.Hour
)

// inviteCommand creates an invitation link for a room.
type inviteCommand struct {
	Room   string          `arg:"" help:"The room. It does not have to exist yet."`
	TTL    settings.Period `name:"ttl" default:"7d" help:"How long the link is valid, such as 30d, 12h or 45m."`
	Data   string          `placeholder:"FOLDER" unset:"the local server's folder" help:"The server's data folder."`
	APIKey identity.APIKey `name:"api-key" placeholder:"ID:SECRET" unset:"read from the data folder" help:"The server's API key, if it was started with one."`
	URL    string          `name:"url" placeholder:"URL" unset:"read from the data folder" help:"The server's public URL."`
}

// Run prints the link.
func (i *inviteCommand) Run(stdout io.Writer) error {
	if i.TTL <= 0 || time.Duration(i.TTL) > maxTTL {
		return &settings.Error{Setting: "ttl", Problem: "expected 1s to 366d"}
	}
	name := strings.Join(strings.Fields(i.Room), "-") // same normalization as the web app
	if invalid := identity.CheckIdentifier("room", name); invalid != nil {
		return errors.New(invalid.Message)
	}
	key, address := i.APIKey, i.URL
	if key.ID == "" || address == "" {
		data, found, err := findData(i.Data, addressFile)
		if err != nil {
			return err
		}
		if !found {
			return fmt.Errorf(
				"no server address found in %s (saved only with --domain or --public-url): set --data, or --api-key and --url",
				data,
			)
		}
		if key.ID == "" {
			if key, err = readKey(data); err != nil {
				return err
			}
		}
		if address == "" {
			stored, err := data.Load(context.Background(), addressFile)
			if err != nil {
				return fmt.Errorf("read server address: %w", err)
			}
			address = strings.TrimSpace(string(stored))
		}
	}
	link, err := invitation(key, address, name, time.Duration(i.TTL))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(stdout, link)
	return err
}

func readKey(data certs.Folder) (key identity.APIKey, err error) {
	stored, err := data.Load(context.Background(), keyFile)
	if err != nil {
		return key, fmt.Errorf("read invitation key: %w", err)
	}
	if stored == nil {
		return key, &settings.Error{
			Setting: "api-key",
			Problem: "required because the server was started with its own API keys",
		}
	}
	err = key.UnmarshalText(bytes.TrimSpace(stored))
	return key, err
}

// invitation returns a room link that carries an access token.
func invitation(key identity.APIKey, address, name string, ttl time.Duration) (string, error) {
	token := identity.Token{
		Expires: time.Now().Add(ttl),
		Grants:  identity.Grants{Room: name, Role: room.Speaker, Whisper: identity.WhisperRoom},
	}
	signed, err := token.Sign(key)
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix(address, "/") + "/r/" + url.PathEscape(name) + "#token=" + signed, nil
}
