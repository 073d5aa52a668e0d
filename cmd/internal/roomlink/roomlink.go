// Package roomlink reads the links that the web app makes.
package roomlink

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"hubbub/internal/keylink"
)

// keyLength is the number of characters in a room key.
const keyLength = 22

var errDamaged = errors.New(
	"this link is for an end-to-end encrypted room, but it is damaged or incomplete: ask for the link again",
)

// Link is the address of a server or a room, or an invitation.
type Link struct {
	Server string // such as https://example.org
	Room   string
	Key    string // of an end-to-end encrypted room; never sent to the server
	Token  string // of an invitation to a room
	Secret string // of a link to sign up
}

// IsLink reports whether text is meant as a link, and not as a room's name.
func IsLink(text string) bool {
	link, _ := keylink.Parse(text)
	return link.Encrypted || strings.Contains(text, "://")
}

// Parse reads a link, whose scheme defaults to https. It repairs a link with a key that a mail program has re-encoded,
// and refuses it if that fails. Errors never contain a key or a credential.
func Parse(text string) (Link, error) {
	if found, _ := keylink.Parse(withScheme(text)); found.Encrypted {
		return parseEncrypted(text, found)
	}
	u, err := url.Parse(withScheme(text))
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
		shown, _, _ := strings.Cut(withScheme(text), "#")
		return Link{}, fmt.Errorf("expected an address such as https://voice.example.org but got %q", shown)
	}
	link := Link{Server: u.Scheme + "://" + u.Host}
	for part := range strings.SplitSeq(u.Fragment, "&") {
		link.Token = strings.TrimPrefix(part, "token=")
	}
	if room, ok := strings.CutPrefix(u.Path, "/r/"); ok {
		link.Room = strings.TrimSuffix(room, "/")
	}
	if u.Path == "/join" {
		link.Secret, link.Token = link.Token, ""
	}
	return link, nil
}

func parseEncrypted(text string, found keylink.Link) (Link, error) {
	if found.Host == "" || found.Room == "" || len(found.Key) != keyLength {
		return Link{}, errDamaged
	}
	scheme := "https://"
	if strings.HasPrefix(strings.ToLower(text), "http://"+found.Host+"/") {
		scheme = "http://"
	}
	return Link{Server: scheme + found.Host, Room: found.Room, Key: found.Key, Token: found.Token}, nil
}

func withScheme(text string) string {
	if strings.Contains(text, "://") {
		return text
	}
	return "https://" + text
}

// String returns the link to the room, with its key and without a credential.
func (l Link) String() string {
	link := l.Server + "/r/" + url.PathEscape(l.Room)
	if l.Key != "" {
		link += "#k=" + l.Key
	}
	return link
}
