package call

import "hubbub/api/identity"

// Object is a Call of the protocol: a call from one user to another.
type Object struct {
	ID    string        `json:"id"`
	From  identity.User `json:"from"`
	To    identity.User `json:"to"`
	Media string        `json:"media" enum:"audio,video"`
	// The room to `join` once the call is accepted.
	Room string `json:"room"`
	// Starts as `ringing`, may become `accepted`, and ends in one of the other states.
	State State `json:"state"`
	// When it stops ringing, in Unix milliseconds.
	ExpiresAt int64 `json:"expiresAt"`
	// Another of the user's sessions has placed or answered the call. This one should not join its room.
	Elsewhere bool `json:"elsewhere,omitempty"`
	// `from` is a bot. Do not expect end-to-end encryption.
	FromBot bool `json:"fromBot,omitempty"`
	// `to` is a bot. Do not expect end-to-end encryption.
	ToBot bool `json:"toBot,omitempty"`
	// Started with `create_call`. Each party gets it as a call from the other.
	Backend bool `json:"backend,omitempty"`
	// With `ended`: the two have agreed to add somebody, and stay in `room`, which is now a group call.
	Grown bool `json:"grown,omitempty"`
}

// Result is a CallResult of the protocol: a response or notification about one call.
type Result struct {
	Call Object `json:"call"`
}

func toObject(c Call) Object {
	return Object{
		ID: c.ID, From: identity.User{ID: c.From, Name: c.FromName}, To: identity.User{ID: c.To, Name: c.ToName},
		Media: c.Media, Room: c.Room, State: c.State, ExpiresAt: c.Expires.UnixMilli(), Backend: c.Backend,
		Grown: c.Grown,
	}
}

// resultFor returns a call as a party sees it, or for "" as the backend does. The backend's call is an incoming one
// for both parties, so every client asks its user before it opens the microphone.
func (cs *Calls) resultFor(user string, c Call) Result {
	o := toObject(c)
	if o.State = c.stateFor(user); c.Backend && user == c.From {
		o.From, o.To = o.To, o.From
	}
	o.FromBot, o.ToBot = cs.Access.IsBot(o.From.ID), cs.Access.IsBot(o.To.ID)
	return Result{o}
}

// stateFor returns a call's state as a party sees it. The caller of the backend's call has accepted it by placing it.
func (c Call) stateFor(user string) State {
	switch {
	case !c.Backend || user != c.From || c.Pending():
		return c.State
	case c.State.Finished():
		return Ended
	}
	return Accepted
}

// isShownTo reports whether a user may know of the call.
func (c Call) isShownTo(user string) bool {
	return c.Involves(user) && (user == c.From || !c.Pending())
}
