package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// HTTP is a client for the server's HTTP API. Client and Token are optional.
type HTTP struct {
	URL    string // https://example.org
	Client *http.Client
	Token  string // a device token, an access token or, for files, a resume token; not needed if Client has a cookie jar
	Key    string // an API key (ID:SECRET) to use for Call instead of Token
	Header http.Header
	// AllowKeyLinks permits requests that give the server a room's key. Otherwise they fail with [ErrKeyLink].
	AllowKeyLinks bool
}

// SignIn signs in with a password and returns a new device token.
func (h HTTP) SignIn(ctx context.Context, login, password string) (in SignedIn, err error) {
	err = h.Post(ctx, "/v1/account/sign_in", object{"login": login, "password": password}, &in)
	return in, err
}

// SignUp creates an account. If the response has no Token, the account awaits approval.
func (h HTTP) SignUp(ctx context.Context, a NewAccount) (in SignedIn, err error) {
	err = h.Post(ctx, "/v1/account/sign_up", a, &in)
	return in, err
}

// SignInByProvider returns the provider's authorization URL. The browser that opens it must have the cookie set by this
// response.
func (h HTTP) SignInByProvider(ctx context.Context, by ByProvider) (address string, err error) {
	var to struct{ Address string }
	err = h.Post(ctx, "/v1/account/provider", by, &to)
	return to.Address, err
}

// SignOut revokes the device token and ends its sessions.
func (h HTTP) SignOut(ctx context.Context) error {
	return h.Post(ctx, "/v1/account/sign_out", struct{}{}, nil)
}

// Home returns the server's public description.
func (h HTTP) Home(ctx context.Context) (home Home, err error) {
	err = h.Do(ctx, http.MethodGet, "/v1/home", "", nil, &home)
	return home, err
}

// Post sends params as JSON to a path such as "/v1/account/sign_in" and decodes the response into result, unless that
// is nil. An error response is returned as an [*Error].
func (h HTTP) Post(ctx context.Context, path string, params, result any) error {
	body, err := json.Marshal(params)
	if err != nil {
		return fmt.Errorf("encoding the params of %s: %w", path, err)
	}
	return h.Do(ctx, http.MethodPost, path, "application/json", body, result)
}

// Do is like Post for any method and content type.
func (h HTTP) Do(ctx context.Context, method, path, contentType string, body []byte, result any) error {
	if !h.AllowKeyLinks {
		if err := checkJSON(body); err != nil {
			return fmt.Errorf("%s request: %w", method, err)
		}
	}
	header := make(http.Header)
	if contentType != "" {
		header.Set("Content-Type", contentType)
	}
	resp, err := h.Request(ctx, method, path, bytes.NewReader(body), header)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(resp.Body, maxFrame))
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	if result == nil {
		return nil
	}
	if err := json.Unmarshal(data, result); err != nil {
		return fmt.Errorf("%s %s: decoding the response: %w", method, path, err)
	}
	return nil
}

// FindPeople searches accounts by name or login prefix.
func (c *Client) FindPeople(ctx context.Context, search string) ([]Person, error) {
	return invokeField[[]Person](ctx, c, "people", "people", object{"search": search})
}

// PauseNewcomers stops or allows posting by guests and new accounts. It requires a server moderator.
func (c *Client) PauseNewcomers(ctx context.Context, paused bool) (Home, error) {
	return invokeField[Home](ctx, c, "home", "pause_newcomers", map[string]bool{"paused": paused})
}
