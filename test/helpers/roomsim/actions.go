package roomsim

import (
	"fmt"
	"strconv"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
)

// action is a command that a session is about to submit, and what it promises once it is acknowledged.
type action struct {
	replica.Command

	by      *Session
	model   *room.Room       // as the session's node has it
	target  room.Participant // of the step's object, if it has one
	choice  int
	on      bool
	unique  string
	promise map[string]string // by fact
	may     map[string]string // what it may also cause
}

// act runs a user's step.
func (w *world) act(user int, step Step) {
	if step.Verb == joins || step.Verb == opensDevice {
		if node := nodeNumber(step.Object); !w.down[node] {
			w.join(user, node, step.Verb == joins)
		}
		return
	}
	w.actOn(w.current[user], step)
}

// otherDeviceOf returns a live session of a user that is not their newest, or nil. A partition hides one from the other.
func (w *world) otherDeviceOf(user string) *Session {
	for _, s := range w.sessions {
		if s.Who.User == user && s.isLive() && w.current[s.User] != s {
			return s
		}
	}
	return nil
}

func (w *world) actOn(s *Session, step Step) {
	v, known := variants()[step.Verb]
	switch {
	case !known:
		w.fail("unknown step %q", step)
	case s == nil || !s.isLive() || w.Inspect(s.Node).Replica == nil:
	case v.kind == replica.Leave:
		s.ended, s.endedAt = true, w.Now()
		w.Leave(s)
	case v.kind == replica.Disconnect:
		s.disconnected = true
		w.Disconnect(s)
	default:
		w.command(s, v, step.Object)
	}
}

func (w *world) command(s *Session, v variant, object string) {
	model := w.Inspect(s.Node).Replica.Room()
	target, isSeated := model.ByUser(object)
	if model.Len() == 0 || v.hasTarget() && !isSeated {
		return
	}
	target.User = object
	w.serial++
	a := &action{
		Command: replica.Command{Kind: v.kind}, by: s, model: model, target: target,
		choice: v.choice, on: v.on, unique: strconv.Itoa(w.serial),
		promise: make(map[string]string), may: make(map[string]string),
	}
	if err := a.fill(w.Now()); err != nil {
		w.fail("%w", err)
		return
	}
	w.submit(a)
}

func (w *world) submit(a *action) {
	w.log("%s submits %s %s: %v", a.by.ID, a.Kind, a.unique, a.promise)
	var promised, possible []*write
	for fact, value := range a.promise {
		promised = append(promised, w.begin(a.by, []string{fact}, value)...)
	}
	for fact, value := range a.may {
		possible = append(possible, w.begin(a.by, []string{fact}, value)...)
	}
	w.Execute(a.by, a.Command, func(state *replica.Replica, o replica.Outcome, err error) {
		w.log("%s %s is done, unsaved %t: %v", a.Kind, a.unique, o.Unsaved, err)
		if err != nil {
			return
		}
		for _, m := range o.Messages {
			a.by.Message(m)
		}
		for _, p := range promised {
			p.ended, p.acknowledged, p.unsaved, p.created = w.Now(), true, o.Unsaved, state.Room().Info().CreatedAt
		}
		for _, p := range possible {
			p.ended = w.Now()
		}
	})
}

// fill completes the command. It fails for a kind that it does not know, so that no new kind is left out.
func (a *action) fill(now time.Time) error {
	self := a.by.Who.User
	switch a.Kind {
	case replica.Chat, replica.Announce:
		a.Text, a.Nonce = room.CiphertextPrefix+a.unique, a.unique
		a.Join = &replica.JoinParams{Request: room.JoinRequest{User: "bot"}}
		a.promise["message "+a.Text] = "on"
	case replica.Update:
		a.update(self)
	case replica.Moderate:
		a.moderate()
	case replica.Override:
		user := a.target.User
		state := map[bool]room.ModerationState{true: room.StateBanned, false: room.StateUnbanned}[a.on]
		a.Override = &room.RoleOverride{Decision: room.Decision{User: user, State: state, Time: now}}
		a.may["ban of "+user] = flag(a.on) // it is void if the room has a decision with a later time
	case replica.Restrict:
		a.Restriction = map[bool]room.Restriction{true: room.InTimeout}[a.on]
		a.promise[self+".restriction"] = string(a.Restriction)
		a.may[self+".muted"], a.may[self+".screen"] = "on", ""
	case replica.SetQuality:
		a.Quality = 32 + 32*(a.choice%2)
		a.promise["quality"] = strconv.Itoa(a.Quality)
	case replica.SetSpeech:
		a.Speech.Language = []string{"en", "zh"}[a.choice%2]
		a.promise["language"] = a.Speech.Language
	case replica.Record:
		a.Recording = &room.Recording{ID: a.unique}
	case replica.StopRecording:
		a.Recording = &room.Recording{ID: a.model.Recording().ID}
		if a.Recording.ID != "" {
			a.promise["recording "+a.Recording.ID] = ""
		}
	case replica.Broadcast:
		a.broadcast(now)
	case replica.RotateKeys:
		a.Keys = &room.Keys{Epoch: a.model.Info().Keys.Epoch + 1, Commit: a.unique}
	case replica.ChangeKey:
		old := a.model.Export().Members[0].KeyID
		a.KeyChange = &room.KeyChangeRequest{Admin: true, KeyID: old, NewKeyID: a.unique, Commit: a.unique}
		for _, p := range a.model.Participants() {
			if a.on || p.ID != a.target.ID {
				a.KeyChange.Recipients = append(a.KeyChange.Recipients, p.ID)
			}
		}
		a.promise["encryption key "+old], a.may["removals"] = "", anything
	case replica.Renew:
		a.Join = &replica.JoinParams{Request: a.by.Who}
	case replica.Publish:
		a.Sources = []string{"microphone"}
	case replica.Trim:
		a.Keep = 1 << 20
	case replica.Captions:
		a.Captions = &room.CaptionDemand{Node: "gone", Wanted: a.on}
	case replica.Stall:
		a.Stalls = map[string]bool{a.by.Participant: a.on}
	case replica.Configure:
		a.Settings = &replica.Settings{Guests: true}
	case replica.Adopt:
		a.Adoption = &replica.Adoption{Version: a.model.Info().Version}
	case replica.Expire, replica.Return:
	default:
		return fmt.Errorf("the simulation cannot generate the command %q", a.Kind)
	}
	return nil
}

func (a *action) update(self string) {
	a.Change = &room.Change{}
	switch a.choice % 6 {
	case 0:
		a.Change.Muted, a.promise[self+".muted"] = &a.on, flag(a.on)
		a.by.askedToUnmute = a.by.askedToUnmute || !a.on
	case 1:
		a.Change.Hand, a.promise[self+".hand"] = &a.on, flag(a.on)
	case 2:
		a.Change.Screen, a.promise[self+".screen"] = &a.on, flag(a.on)
		if len(a.by.world.writes[self+".restriction"]) > 1 {
			a.may[self+".screen"] = ""
		}
	case 3:
		a.Change.Name, a.promise[self+".name"] = &a.unique, a.unique
	case 4:
		a.Change.Attributes, a.promise[self+".attributes"] = &map[string]string{"a": a.unique}, a.unique
	default:
		a.Change.KeyPackage = &a.unique
	}
}

func (a *action) moderate() {
	o, user := &room.ModerationRequest{Admin: true, Target: a.target.ID}, a.target.User
	a.Moderation = o
	either := func(on, off room.Action) room.Action { return map[bool]room.Action{true: on, false: off}[a.on] }
	switch a.choice % 10 {
	case 0, 1:
		a.on = a.on || a.choice%10 == 0
		o.Action, a.promise["locked"], a.may["removals"] = either(room.Lock, room.Unlock), flag(a.on), anything
	case 2:
		o.Action, a.promise["inviting"] = either(room.OpenInvites, room.CloseInvites), flag(a.on)
	case 3:
		o.Action, a.promise["participant "+a.target.ID], a.may["removals"] = room.Remove, "", anything
	case 4:
		o.Action, a.promise["ban of "+user] = room.Ban, "on"
	case 5:
		o.Action, a.promise["server mute of "+user] = either(room.ServerMute, room.ServerUnmute), flag(a.on)
		a.may[user+".muted"] = "on"
	case 6:
		o.Action, a.promise[user+".muted"] = room.Mute, "on"
	case 7:
		if o.Action = either(room.LowerHand, room.MuteEveryone); a.on {
			a.promise[user+".hand"] = ""
		}
		for other := range users {
			a.may[userName(other)+".muted"] = "on"
		}
	default:
		o.Action, o.Role = room.SetRole, []room.Role{room.Host, room.Speaker, room.Listener}[a.choice/10]
		a.promise[user+".role"] = string(o.Role)
	}
}

func (a *action) broadcast(now time.Time) {
	id := []string{room.ListenLinkID, "stream"}[a.choice%2]
	if a.on {
		a.Broadcast = &room.BroadcastChange{AddKey: &room.BroadcastKey{ID: id, Secret: a.unique, CreatedAt: now}}
		a.may["key "+id] = "on"
		return
	}
	a.Broadcast, a.promise["key "+id] = &room.BroadcastChange{RemoveKey: id}, ""
	for _, k := range a.model.Broadcast().Keys {
		if k.ID == id {
			a.promise["secret "+k.Secret] = ""
		}
	}
}
