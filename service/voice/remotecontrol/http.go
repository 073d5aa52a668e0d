package remotecontrol

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Pattern is the route of [Service.ServeHTTP].
const Pattern = "POST /v1/remote/{action}"

// The range of a press's duration.
const (
	MinHold = 100 * time.Millisecond
	MaxHold = time.Minute
)

const (
	defaultHold = 2 * time.Second
	// maxPressAge exceeds a round trip, and is less than the time after which a program gives a request up.
	maxPressAge = time.Second

	// Per-network rate limit. A LAN party shares one address.
	requestsPerSecond = 50
	requestBurst      = 200
)

type controlQuery struct {
	// For `press` and `whisper`: the milliseconds until it ends by itself, 100 to 60,000. Defaults to 2,000.
	Hold int `json:"hold,omitempty"`
	// When it was sent, in Unix milliseconds of the server's clock, which each response has in `Hubbub-Time`. An action that
	// could open the microphone is ignored with 409 if it arrives over a second later.
	Sent int64 `json:"sent,omitempty"`
	// For `set`: the mute state that is wanted.
	Muted *bool `json:"muted,omitempty"`
	// For `set`: the deafen state that is wanted.
	Deafened *bool `json:"deafened,omitempty"`
}

// Routes returns the HTTP endpoints.
func (s *Service) Routes() []wire.Route {
	return []wire.Route{wire.RouteOf[controlQuery, struct{}, struct{}](Pattern, policy.ControlRemotely, s.ServeHTTP)}
}

// ServeHTTP controls the voice session of a remote-control token's user. The action is `press` or `release` for
// push-to-talk, `whisper` or `end_whisper` for a voice whisper, `mute` or `deafen`, which toggle, or `set`, which can be
// repeated. The response is 409 if the user is not in voice or presses while deafened, and 403 if they may not speak. The
// action `check` changes nothing. The headers `Hubbub-Muted`, `Hubbub-Deafened` and `Hubbub-Input-Mode` have the state
// before the action.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Hubbub-Time", strconv.FormatInt(time.Now().UnixMilli(), 10))
	if err := s.control(r, w.Header()); err != nil {
		wire.WriteError(w, err)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (s *Service) control(r *http.Request, header http.Header) error {
	if wait := s.rate.Admit(time.Now(), s.cfg.Network(r)); wait > 0 {
		return wire.RateLimited(wait)
	}
	token, _ := wire.Bearer(r)
	user, valid := s.userOf(token)
	if !valid && !s.cfg.Records.Loaded() {
		return wire.Unavailable("database unavailable, remote-control tokens are not loaded yet")
	} else if !valid {
		return wire.Unauthorized("the remote-control token is missing or revoked")
	}
	if err := caller.AdmitBy(r, func(_ caller.Guard, action policy.Action) error {
		return s.cfg.Access.CheckIssuer(s.issuerOf(user), action, caller.Target{})
	}); err != nil {
		return err
	}
	c, query := command{User: user, Action: r.PathValue("action")}, r.URL.Query()
	if mayOpenMicrophone(c.Action, query) && isLate(query) {
		return wire.Conflict("the press took over a second to arrive")
	}
	switch c.Action {
	case release:
		return s.release(r.Context(), user).err()
	case press, whisper:
		var err error
		if c.Hold, err = holdOf(query); err != nil {
			return err
		}
	case mute, deafen, set, endWhisper, check:
	default:
		return wire.NotFound("no action %.20q: use press, release, whisper, end_whisper, mute, deafen, set or check",
			c.Action)
	}
	at := s.find(r.Context(), user)
	if !at.Away { // a program that receives no state repeats its request, until the client has it too
		at.State.write(header)
	}
	isWhisper := c.Action == whisper || c.Action == endWhisper
	switch {
	case c.Action == check:
		return nil
	case c.Action == set:
		return s.set(r.Context(), at, user, query)
	case isWhisper && at.JoinedAt == 0:
		return outcome{}.err()
	case isWhisper && (at.State == nil || at.State.InputMode == ""):
		return wire.Conflict("your client does not support a remote key for voice whispers: reload it")
	}
	return s.route(r.Context(), at, c).err()
}

func mayOpenMicrophone(action string, query url.Values) bool {
	if action == set {
		return query.Get("muted") == "false" || query.Get("deafened") == "false"
	}
	return action != release && action != check
}

func isLate(query url.Values) bool {
	sent, err := strconv.ParseInt(query.Get("sent"), 10, 64)
	return err == nil && time.Since(time.UnixMilli(sent)) > maxPressAge
}

// holdOf returns the duration of a press.
func holdOf(query url.Values) (time.Duration, error) {
	given := query.Get("hold")
	if given == "" {
		return defaultHold, nil
	}
	ms, err := strconv.ParseInt(given, 10, 32)
	hold := time.Duration(ms) * time.Millisecond
	if err != nil || hold < MinHold || hold > MaxHold {
		return 0, wire.Invalid("hold is %.20q, must be %d to %d ms", given, MinHold.Milliseconds(),
			MaxHold.Milliseconds())
	}
	return hold, nil
}

// set toggles what differs from the wanted state, so clients of every release can obey it.
func (s *Service) set(ctx context.Context, at location, user string, query url.Values) error {
	deafened, err := wantedIn(query, "deafened")
	if err != nil {
		return err
	}
	muted, err := wantedIn(query, "muted")
	switch {
	case err != nil:
		return err
	case muted == nil && deafened == nil:
		return wire.Invalid("set needs muted or deafened")
	case at.JoinedAt == 0:
		return outcome{}.err()
	case at.State == nil:
		return wire.NotFound("the node of your voice session is too old for the action set")
	case deafened != nil && *deafened != at.State.Deafened:
		// Deafening changes the mute state too, so that is left to a repetition.
		return s.route(ctx, at, command{User: user, Action: deafen, On: deafened}).err()
	case muted != nil && *muted != at.State.Muted:
		return s.route(ctx, at, command{User: user, Action: mute, On: muted}).err()
	case at.Away:
		return errAway()
	}
	return nil
}

// wantedIn returns nil for a parameter that is absent.
func wantedIn(query url.Values, name string) (*bool, error) {
	switch given := query.Get(name); given {
	case "":
		return nil, nil
	case "true", "false":
		return new(given == "true"), nil
	default:
		return nil, wire.Invalid("%s is %.20q, must be true or false", name, given)
	}
}

func errAway() *wire.Error {
	return wire.Conflict("your client is reconnecting, and can only be muted")
}

func (o outcome) err() error {
	switch {
	case o.Refusal != nil:
		return o.Refusal
	case !o.Found:
		return wire.Conflict("you are not in a voice room or call, or your client does not support remote control")
	}
	return nil
}
