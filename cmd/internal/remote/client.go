// Package remote is the client of the remote-control endpoint, for `hubbub remote` and hubbub-ptt. It imports nothing of
// the server, which keeps hubbub-ptt small.
package remote

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"
)

// Action is the last element of the endpoint's path.
type Action string

// The actions. Mute and Deafen toggle, Set takes the wanted state as its query, and Check only verifies the token.
const (
	Press   Action = "press"
	Release Action = "release"
	Mute    Action = "mute"
	Deafen  Action = "deafen"
	Check   Action = "check"

	Set        Action = "set"
	Whisper    Action = "whisper"
	EndWhisper Action = "end_whisper"
)

// PushToTalk is the input mode in which only a press opens the microphone.
const PushToTalk = "push"

// State is that of the user's voice session, before the action.
type State struct {
	Muted, Deafened bool
	InputMode       string // "" if the user's client does not report it
}

// Is returns the value that Mute or Deafen toggles.
func (s *State) Is(action Action) bool {
	if action == Deafen {
		return s.Deafened
	}
	return s.Muted
}

// StateName returns the parameter of Set for what Mute or Deafen toggles.
func StateName(action Action) string {
	if action == Deafen {
		return "deafened"
	}
	return "muted"
}

// requestTimeout limits one request, including its connection.
const requestTimeout = 5 * time.Second

// Client sends the actions of one token.
type Client struct {
	HTTP   *http.Client
	Server *url.URL // only its scheme and host are used
	Token  string
	// Hold is how long a press lasts without a release or another press.
	Hold time.Duration

	// ahead is how far the server's clock was ahead in the last response, in milliseconds.
	ahead atomic.Pointer[int64]
}

// ResponseError is a response other than 204.
type ResponseError struct {
	// Code is the HTTP status of a Hubbub error, and 0 for any other response, such as a proxy's error page.
	Code    int
	Message string
}

func (e *ResponseError) Error() string { return e.Message }

// Send sends one action, and waits for the response.
func (c *Client) Send(ctx context.Context, action Action) error {
	_, err := c.Request(ctx, action, nil)
	return err
}

// Request is Send with a query. The state is nil outside voice and from an older server, and may come with an error.
func (c *Client) Request(ctx context.Context, action Action, query url.Values) (*State, error) {
	endpoint := url.URL{Scheme: c.Server.Scheme, Host: c.Server.Host, Path: "/v1/remote/" + string(action)}
	all := make(url.Values)
	maps.Copy(all, query)
	if action == Press || action == Whisper {
		all.Set("hold", strconv.FormatInt(c.Hold.Milliseconds(), 10))
	}
	// A request that a stall has held up must not undo a later one.
	if ahead := c.ahead.Load(); ahead != nil {
		all.Set("sent", strconv.FormatInt(time.Now().UnixMilli()+*ahead, 10))
	}
	endpoint.RawQuery = all.Encode()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, endpoint.String(), http.NoBody)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+c.Token)
	response, err := c.HTTP.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	if now, err := strconv.ParseInt(response.Header.Get("Hubbub-Time"), 10, 64); err == nil {
		c.ahead.Store(new(now - time.Now().UnixMilli()))
	}
	if response.StatusCode == http.StatusNoContent {
		return stateIn(response.Header), nil
	}
	// Only a body that is read to its end leaves the connection reusable.
	body, _ := io.ReadAll(io.LimitReader(response.Body, 1<<16))
	var refusal struct{ Error ResponseError }
	_ = json.Unmarshal(body, &refusal)
	return stateIn(response.Header), &ResponseError{refusal.Error.Code, cmp.Or(refusal.Error.Message, response.Status)}
}

func stateIn(header http.Header) *State {
	muted := header.Get("Hubbub-Muted")
	if muted == "" {
		return nil
	}
	return &State{
		Muted:     muted == "true",
		Deafened:  header.Get("Hubbub-Deafened") == "true",
		InputMode: header.Get("Hubbub-Input-Mode"),
	}
}
