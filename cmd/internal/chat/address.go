package chat

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"hubbub/cmd/internal/roomlink"
)

// address is a parsed server, room or invitation URL.
type address struct {
	server string // https://example.org
	room   string
	token  string // room invitation token
	secret string // secret of a sign-up link
}

func parseAddress(raw string) (address, error) {
	if !strings.Contains(raw, "://") {
		raw = "https://" + raw
	}
	u, err := url.Parse(raw)
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
		return address{}, fmt.Errorf("expected an address such as https://voice.example.org but got %q", raw)
	}
	token, hasKey := roomlink.Parse(u.Fragment)
	if hasKey {
		return address{}, errors.New(
			"this link is for an end-to-end encrypted room, which the terminal client cannot join: open it in a browser",
		)
	}
	a := address{server: u.Scheme + "://" + u.Host, token: token}
	if room, ok := strings.CutPrefix(u.Path, "/r/"); ok {
		a.room = strings.TrimSuffix(room, "/")
	}
	if u.Path == "/join" {
		a.secret, a.token = a.token, ""
	}
	return a, nil
}
