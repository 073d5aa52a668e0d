package main

import (
	"fmt"
	"time"

	"hubbub/api/identity"
	"hubbub/cmd/internal/settings"
	"hubbub/room"
)

// tokenCommand signs access tokens for testing. Production backends sign their own with any JWT library.
type tokenCommand struct {
	APIKey  identity.APIKey `located:"" name:"api-key" placeholder:"ID:SECRET" unset:"the local server's" help:"The signing key, as ID:SECRET. The server must have the same key."`
	User    string          `required:"" help:"The user ID."`
	Name    string          `help:"The display name. If unset, the client chooses one."`
	Room    string          `default:"*" help:"The room the user may join, or * for any."`
	Role    string          `default:"speaker" enum:"host,speaker,listener" help:"host, speaker or listener."`
	TTL     time.Duration   `name:"ttl" default:"1h" help:"How long the token is valid."`
	Whisper string          `default:"any" enum:"any,room,none" help:"Who the user may whisper to: any (any user), room (users in the same room) or none."`
	Call    bool            `help:"Allow calling users."`
	List    bool            `help:"Allow listing rooms and online users."`
	Admin   bool            `help:"Allow moderating every room."`
	folderFlags
}

// Run prints the token.
func (t *tokenCommand) Run(stdout results) error {
	if t.TTL <= 0 {
		return &settings.Error{Setting: "ttl", Problem: "must be greater than 0"}
	}
	key := t.APIKey
	if key.ID == "" {
		srv, err := t.locate()
		if err != nil {
			return err
		}
		if key, err = readKey(srv); err != nil {
			return err
		}
	}
	token := identity.Token{
		User: t.User, Name: t.Name, Expires: time.Now().Add(t.TTL),
		Grants: identity.Grants{
			Room: t.Room, Role: room.Role(t.Role), Whisper: identity.WhisperScope(t.Whisper),
			Call: t.Call, List: t.List, Admin: t.Admin,
		},
	}
	signed, err := token.Sign(key)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(stdout, signed)
	return err
}
