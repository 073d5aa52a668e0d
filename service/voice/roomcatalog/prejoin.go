package roomcatalog

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/room"
)

const (
	// maxOccupied limits the rooms shown to a user who has not joined one.
	maxOccupied = 50
	// occupancyMaxAge is how stale occupancy may be in pre-join info.
	occupancyMaxAge = time.Second
)

// View is a Door of the protocol: a room's pre-join info.
type View struct {
	// The name to pass to `join`. It differs from the requested name if an occupied room matches it except for case.
	Room string `json:"room"`
	// The display name. Absent if it equals `room`.
	Title        string `json:"title,omitempty"`
	Topic        string `json:"topic,omitempty"`
	Participants int    `json:"participants"`
	// The room has no voice or video.
	TextOnly bool `json:"textOnly,omitempty"`
	// The first 12 participants.
	People []ViewPerson `json:"people"`
	// Whether the room is being recorded.
	Recorded bool `json:"recorded,omitempty"`
	// Whether speech in the room is transcribed, for live captions or for a recording.
	Transcribing bool `json:"transcribing,omitempty"`
	// Present while the room is being broadcast.
	Broadcast *room.BroadcastStatus `json:"broadcast,omitempty"`
	// Whether the room is end-to-end encrypted, so that joining needs its key.
	Encrypted bool `json:"encrypted,omitempty"`
}

// ViewPerson is a DoorPerson of the protocol: a participant in pre-join info.
type ViewPerson struct {
	// The user ID.
	ID   string `json:"id"`
	Name string `json:"name"`
	// The user's color, as an OKLCH hue from 0 to 359.
	Hue *int `json:"hue,omitempty"`
	// A bot account, or a voice agent.
	Bot bool `json:"bot,omitempty"`
}

// ViewOf returns the pre-join info of a room with the given participants.
func (r *List) ViewOf(name string, participants int, people []identity.User) View {
	v := View{Room: name, Participants: participants, People: make([]ViewPerson, len(people))}
	for i, user := range people {
		v.People[i] = ViewPerson{ID: user.ID, Name: user.Name}
	}
	if e := r.current.Load().byName[name]; e != nil {
		v.Title, v.Topic, v.TextOnly = e.Title, e.Topic, e.TextOnly
	}
	return v
}

// Occupied returns the occupied persistent rooms that a user can join now, fullest first.
func (r *List) Occupied(ctx context.Context, who identity.Identity, network netip.Prefix) []View {
	known := r.current.Load()
	open := []View{}
	for name, occupancy := range r.cfg.Occupancy.Occupancy(ctx, occupancyMaxAge) {
		e := known.byName[name]
		if e == nil || e.TextOnly || occupancy.Participants == 0 ||
			!e.isShownTo(Viewer{Identity: who, Network: network}) ||
			!e.canJoin(who, occupancy.Participants, r.cfg.Occupancy.Limit()) {
			continue
		}
		people := make([]identity.User, len(occupancy.People))
		for i, p := range occupancy.People {
			people[i] = identity.User{ID: p.ID, Name: p.Name}
		}
		seen := r.ViewOf(name, occupancy.Participants, people)
		seen.Recorded, seen.Transcribing, seen.Broadcast = occupancy.Recorded, occupancy.Transcribing,
			occupancy.Broadcast.OrNil()
		open = append(open, seen)
	}
	slices.SortFunc(open, func(a, b View) int {
		return cmp.Or(cmp.Compare(b.Participants, a.Participants), cmp.Compare(a.Room, b.Room))
	})
	return open[:min(len(open), maxOccupied)]
}

// isShownTo reports whether a user may know that the room exists: they can list rooms, or their token names it.
func (e *entry) isShownTo(who Viewer) bool {
	return e.admits(who) && (who.Grants.List || who.Grants.Room == e.Name)
}

// canJoin reports whether the room's lock and capacity admit a user. serverLimit applies to all rooms.
func (e *entry) canJoin(who identity.Identity, participants, serverLimit int) bool {
	if e.Limit > 0 && (serverLimit == 0 || e.Limit < serverLimit) {
		serverLimit = e.Limit
	}
	opens := who.Grants.Admin || !who.Guest && e.joinsAs(who) == room.Host
	return (serverLimit == 0 || participants < serverLimit) && (!e.Locked || opens)
}

// NameVariants returns up to n persistent or occupied rooms whose names differ from name only in case or width, fullest
// first.
func (r *List) NameVariants(ctx context.Context, name string, n int) []string {
	occupancy := r.cfg.Occupancy.Occupancy(ctx, occupancyMaxAge)
	found := r.nameIndex.find(name, func(each func(string)) {
		for other := range occupancy {
			if !room.IsCall(other) {
				each(other)
			}
		}
		for other := range r.current.Load().byName {
			each(other)
		}
	})
	participants := func(name string) int {
		if o := occupancy[name]; o != nil {
			return o.Participants
		}
		return 0
	}
	slices.SortFunc(found,
		func(a, b string) int { return cmp.Or(cmp.Compare(participants(b), participants(a)), cmp.Compare(a, b)) })
	return found[:min(len(found), n)]
}
