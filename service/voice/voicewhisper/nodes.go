package voicewhisper

import (
	"slices"

	"hubbub/api/identity"
	"hubbub/api/wire"
)

// Inter-node event kinds.
const (
	kindAside      = "aside"       // about one whisper
	kindWhispering = "whispering"  // who is whispering, in a room that shows it
	kindRetry      = "aside retry" // a recipient has become reachable
)

// whisperEvent is exchanged by the nodes of a whisper's users. Exactly one of Ended, User and Invited is set.
type whisperEvent struct {
	Aside string `json:"aside"`
	Ended bool   `json:"ended,omitempty"`
	// User started or stopped speaking.
	User     string `json:"user,omitempty"`
	Speaking bool   `json:"speaking,omitempty"`
	// Invited lists the users to invite. The remaining fields describe the whisper to their nodes.
	Invited []string      `json:"asked,omitempty"`
	From    identity.User `json:"from,omitzero"`
	To      []string      `json:"to,omitempty"`
	Opener  string        `json:"opener,omitempty"`
	Within  string        `json:"within,omitempty"`
	Commit  string        `json:"commit,omitempty"`
}

// onEvent handles a local or remote event.
func (a *Service) onEvent(n whisperEvent) {
	if len(n.Invited) > 0 {
		a.deliverInvitation(n)
		return
	}
	s := a.find(n.Aside)
	switch {
	case s == nil:
	case n.Ended:
		a.close(s)
	default:
		a.mu.Lock()
		s.speaking[n.User] = n.Speaking
		a.mu.Unlock()
		a.changed(s)
	}
}

// indicator signals that a participant started or stopped whispering.
type indicator struct {
	Room        string `json:"room"`
	Participant string `json:"participant"`
	Whispering  bool   `json:"whispering"`
	// For is the only user to notify; "" means everyone in the room.
	For string `json:"for,omitempty"`
}

// Whispering is a WhisperingEvent of the protocol.
type Whispering struct {
	// The participant's ID.
	Participant string `json:"participant"`
	// True when they start whispering, false when they stop.
	Whispering bool `json:"whispering"`
}

// A participant started or stopped a voice whisper. Only sent in rooms with `asides: shown`.
const noticeWhispering wire.Notice[Whispering] = "whispering"

// Notifications lists the voice whisper notifications.
func Notifications() []wire.NotificationSpec {
	return []wire.NotificationSpec{noticeAside.Spec(), noticeWhispering.Spec()}
}

func (a *Service) onIndicator(s indicator) {
	frame := noticeWhispering.Frame(Whispering{Participant: s.Participant, Whispering: s.Whispering})
	for _, c := range a.Hub.In(s.Room) {
		if s.For == "" || s.For == c.User {
			c.Send(frame)
		}
	}
}

// announce publishes a change in whether a member speaks: to the whisper, and to the session's room if that shows
// whispers. a.mu is held.
func (a *Service) announce(p *member, speaking bool) {
	if speaking != p.announced {
		p.announced = speaking
		a.publishSpeaking(p)
	}
	switch shown := speaking && a.Mode(p.room) == Shown; {
	case shown && p.whispering == nil:
		p.whispering = &indicator{Room: p.room, Participant: p.own.ID, Whispering: true}
		a.indicators.Publish(nil, *p.whispering)
	case !shown && p.whispering != nil:
		stopped := *p.whispering
		stopped.Whispering, p.whispering = false, nil
		// The indicator is per participant, who may be speaking in another whisper too.
		if !slices.ContainsFunc(a.bySeat[p.client.Seat], func(other *member) bool { return other.whispering != nil }) {
			a.indicators.Publish(nil, stopped)
		}
	}
}

func (a *Service) publishSpeaking(p *member) {
	a.events.Publish(p.whisper.users(), whisperEvent{Aside: p.whisper.id, User: p.client.User, Speaking: p.announced})
}
