package roomsim

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/room"
)

// anything is the value of a write whose result the simulation does not predict.
const anything = "*"

// clockSkew exceeds the difference between the clocks of any two nodes. Writes closer than that have no order.
const clockSkew = 50 * time.Millisecond

// write is a request's attempt to give a fact about the room a value. Facts are named as in facts.
type write struct {
	value        string
	by           *Session
	began, ended time.Time // ended is zero while it may still take effect
	acknowledged bool
	created      time.Time // of the room that acknowledged it
	unsaved      bool
	void         bool // it turned out to change nothing

	crashes int  // since a second node was certain to have it
	exposed bool // the nodes that had it may all be gone
}

// ledger records all writes.
type ledger struct{ writes map[string][]*write }

func (w *world) begin(by *Session, facts []string, value string) (writes []*write) {
	for _, fact := range facts {
		added := &write{value: value, by: by, began: w.Now()}
		w.writes[fact], writes = append(w.writes[fact], added), append(writes, added)
	}
	return writes
}

// endanger accounts for a crash. An unsaved write may die with its node, and any write with two nodes.
func (l *ledger) endanger(node int) {
	for _, writes := range l.writes {
		for _, w := range writes {
			w.crashes++
			w.exposed = w.exposed || w.crashes > 1 || w.by.Node == node && (w.unsaved || !w.acknowledged)
		}
	}
}

// endAllBut accounts for the rooms that no node has any longer. A user who resumes may bring only part of one back.
func (l *ledger) endAllBut(open []time.Time) {
	for _, writes := range l.writes {
		for _, w := range writes {
			w.exposed = w.exposed || w.acknowledged && !slices.ContainsFunc(open, w.created.Equal)
		}
	}
}

// secure records that a second node has everything that was acknowledged before a moment.
func (l *ledger) secure(before time.Time) {
	for _, writes := range l.writes {
		for _, w := range writes {
			if w.acknowledged && w.ended.Before(before) {
				w.crashes, w.unsaved = 0, false
			}
		}
	}
}

// binds reports whether a write must hold in the room that was created at the given time.
func (w *write) binds(created time.Time) bool {
	return w.acknowledged && !w.exposed && w.created.Equal(created)
}

// check returns an error unless each fact has the value of a write that no acknowledged write has replaced.
func (l *ledger) check(model *room.Room) error {
	found, created := facts(model), model.Info().CreatedAt
	for _, fact := range slices.Sorted(maps.Keys(l.writes)) {
		user, field, isField := strings.Cut(fact, ".")
		if isField && found[user] == "" || field == "muted" && found["server mute of "+user] == "on" {
			continue
		}
		var last *write
		for _, w := range l.writes[fact] {
			if w.binds(created) {
				last = w
			}
		}
		if last != nil && !slices.ContainsFunc(l.writes[fact], func(w *write) bool {
			mayBeLater := w.ended.IsZero() || !w.ended.Add(clockSkew).Before(last.began)
			return !w.void && matches(w.value, found[fact]) && (mayBeLater || wins(fact, w, last))
		}) {
			return fmt.Errorf("%s is %q, although %s has set it to %q at %s", fact, found[fact], last.by.ID, last.value,
				last.began.UTC().Format("04:05.000"))
		}
	}
	return nil
}

func matches(written, found string) bool {
	return written == anything || written == found || written == string(room.Speaker) && found == string(room.Host)
}

// wins reports whether a write also beats a later one that did not know of it: a demotion, or a newer device's mute.
func wins(fact string, w, later *write) bool {
	isNewerDevice := w.by.User == later.by.User && w.by.began.After(later.by.began)
	return strings.HasSuffix(fact, ".role") && w.value == string(room.Listener) ||
		strings.HasSuffix(fact, ".muted") && w.value == "on" && isNewerDevice
}

// fieldsOf returns the facts that are reset with each new participant of a user.
func fieldsOf(user string) (facts []string) {
	for _, field := range []string{"role", "muted", "hand", "screen", "name", "attributes"} {
		facts = append(facts, user+"."+field)
	}
	return facts
}

// facts returns what users can observe of a room. What is absent or false is "".
func facts(model *room.Room) map[string]string {
	s := model.Export()
	found := map[string]string{
		"locked": flag(s.Rules.Locked), "inviting": flag(s.Rules.Inviting), "quality": strconv.Itoa(s.Rules.Quality),
		"language": s.Rules.Speech.Language, "recording " + s.Recording.ID: "on",
	}
	for _, m := range s.Members {
		p := m.Participant
		found[p.User], found["participant "+p.ID] = p.ID, "on"
		for field, value := range map[string]string{
			"role": string(p.Role), "muted": flag(p.Muted), "hand": flag(p.Hand), "screen": flag(p.Screen),
			"name": p.Name, "attributes": p.Attributes["a"], "restriction": string(p.Restriction),
		} {
			found[p.User+"."+field] = value
		}
	}
	for _, d := range s.Rules.Decisions {
		found["ban of "+d.User] = flag(d.State == room.StateBanned)
	}
	for _, d := range s.Rules.Mutes {
		found["server mute of "+d.User] = flag(d.State == room.StateServerMuted)
	}
	for _, m := range s.Messages {
		found["message "+m.Message.Text] += "on"
	}
	for _, k := range s.Broadcast.Keys {
		found["secret "+k.Secret], found["key "+k.ID] = "on", "on"
	}
	if len(s.Members) > 0 {
		found["encryption key "+s.Members[0].KeyID] = "on"
	}
	return found
}

func flag(set bool) string {
	if set {
		return "on"
	}
	return ""
}
