package roomcatalog

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"

	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/occupancy"
)

// maxListed limits a room list.
const maxListed = 5000

// List shows users the rooms that they may know of and who is in them, ephemeral rooms too. It is safe for concurrent
// use.
type List struct {
	*Catalog

	watch     watch
	nameIndex nameIndex
}

// roomObject is a LastingRoom of the protocol: a persistent room, which exists even when empty.
type roomObject struct {
	// The room's identifier in URLs. It never changes.
	Name string `json:"name"`
	// The display name. Absent if it equals `name`.
	Title string `json:"title,omitempty"`
	Topic string `json:"topic"`
	// Who may enter.
	Enter string `json:"enter" enum:"link,members,invited"`
	// With `enter: invited`, server moderators need a role of their own, like members. Owners and API keys do not.
	ExcludeModerators bool `json:"excludeModerators,omitempty"`
	// Participants whom `enter` does not admit are removed. Otherwise those who were present before it changed stay.
	RemoveUnadmitted bool `json:"removeUnadmitted,omitempty"`
	// A change of who can read the room adds a system message to its chat.
	AnnounceReaders bool `json:"announceReaders,omitempty"`
	// Who joins as a speaker.
	Speak string `json:"speak" enum:"all,members,hosts"`
	// Message retention in days. -1 is forever, and 0 stores nothing.
	Keep int `json:"keep"`
	// The maximum number of participants. 0 means the server's limit.
	Limit int `json:"limit"`
	// Voice whispers: hidden from other participants, shown to all, or disabled.
	Asides string `json:"asides" enum:"hidden,shown,off"`
	// Who may play and add soundboard sounds.
	Sounds string `json:"sounds" enum:"all,members,hosts,off"`
	// Who may record the room.
	Record string `json:"record" enum:"all,members,hosts"`
	// The audio bitrate cap per participant, in kbit/s. 0 means the default for ephemeral rooms.
	Quality int `json:"quality"`
	// Minutes of inactivity after which clients move a participant out. Absent if disabled.
	Idle int `json:"idle,omitempty"`
	// The room that idle participants are moved to, if any.
	IdleRoom string `json:"idleRoom,omitempty"`
	// The heading under which the room list shows it.
	Category string `json:"category,omitempty"`
	// The room has no voice or video. Participants are `serverMuted`.
	TextOnly bool `json:"textOnly,omitempty"`
	// Only hosts and server moderators may post.
	Announcement bool `json:"announcement,omitempty"`
	// Slow mode: the seconds that a user must wait between messages, unless they are a host. Absent if disabled.
	SlowMode int `json:"slowMode,omitempty"`
	// The language that is spoken, as a BCP 47 tag. A participant's attribute `captionLanguage` overrides it.
	Language string `json:"language,omitempty"`
	// Terms that the speech-to-text service should know, separated by commas.
	Vocabulary string `json:"vocabulary,omitempty"`
	// Its place in the room list, from 1. Rooms without one come last. See `arrange_rooms`.
	Position int `json:"position,omitempty"`
	// The ID of the room's conversation.
	Conversation string `json:"conversation"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// The caller's assigned role, if any. A suspended host's is `speaker`.
	Role string `json:"role,omitempty" enum:"host,speaker,listener"`
}

func roomOnWire(e *entry, role string) roomObject {
	return roomObject{
		Name:         e.Name,
		Title:        e.Title,
		Topic:        e.Topic,
		Enter:        e.Enter,
		Speak:        e.Speak,
		Keep:         e.Keep,
		Limit:        e.Limit,
		Asides:       e.Asides,
		Quality:      e.Quality,
		Sounds:       e.Sounds,
		Record:       e.Record,
		Idle:         e.IdleAfter,
		IdleRoom:     e.IdleRoom,
		Category:     e.Category,
		Position:     e.Position,
		TextOnly:     e.TextOnly,
		Announcement: e.Announcement,
		SlowMode:     e.SlowMode,
		Language:     e.Language,
		Vocabulary:   e.Vocabulary,
		Conversation: e.Conversation.String(),
		CreatedAt:    e.CreatedAt.UnixMilli(),
		Role:         role,

		ExcludeModerators: e.ExcludeModerators,
		RemoveUnadmitted:  e.RemoveUnadmitted,
		AnnounceReaders:   e.AnnounceReaders,
	}
}

// row is a room in the room list. It is immutable except for encoded.
type row struct {
	name      string
	occupancy *occupancy.Occupancy // nil if empty
	entry     *entry               // nil if ephemeral
	waiting   room.BroadcastStatus // of an empty room
	// encoded lazily caches the JSON for each viewer role.
	encoded map[string][]byte
}

// summaryObject is a RoomSummary of the protocol: an entry in the room list.
type summaryObject struct {
	Name         string `json:"name"`
	Participants int    `json:"participants"`
	// The first 12 participants.
	People []occupancy.Occupant `json:"people,omitempty"`
	// Whether the room is being recorded.
	Recorded bool `json:"recorded,omitempty"`
	// Whether speech in the room is transcribed, for live captions or for a recording.
	Transcribing bool `json:"transcribing,omitempty"`
	// Whether the room is end-to-end encrypted, so that joining needs its key.
	Encrypted bool `json:"encrypted,omitempty"`
	// Present while the room is being broadcast.
	Broadcast *room.BroadcastStatus `json:"broadcast,omitempty"`
	// The settings of a persistent room. Absent for an ephemeral room.
	Lasting *roomObject `json:"lasting,omitempty"`
}

// ListResult is a RoomsResult of the protocol: the rooms visible to the caller, ordered by name.
//
// It is encoded room by room.
type ListResult struct {
	Rooms []summaryObject `json:"rooms"`
}

// json encodes the room for viewers with a role. It is not safe for concurrent use.
func (l *row) json(role string) []byte {
	if encoded := l.encoded[role]; encoded != nil {
		return encoded
	}
	o := summaryObject{Name: l.name, Broadcast: l.waiting.OrNil()}
	if l.occupancy != nil {
		o.Participants, o.People, o.Recorded = l.occupancy.Participants, l.occupancy.People, l.occupancy.Recorded
		o.Broadcast, o.Transcribing = l.occupancy.Broadcast.OrNil(), l.occupancy.Transcribing
		o.Encrypted = l.occupancy.Encrypted
	}
	if l.entry != nil {
		persistent := roomOnWire(l.entry, role)
		o.Lasting = &persistent
	}
	if l.encoded == nil {
		l.encoded = make(map[string][]byte, 1)
	}
	l.encoded[role] = wire.Encode(o)
	return l.encoded[role]
}

// visible returns the viewer's role in the room, and false if the room must not be listed for them.
func (l *row) visible(who Viewer) (role string, ok bool) {
	if ok = isListedFor(l.name, l.entry, who); ok && l.entry != nil {
		if role = l.entry.role(who.User.ID); slices.Contains(l.entry.suspended, who.User.ID) {
			role = roleSpeaker
		}
	}
	return role, ok
}

// rows returns all persistent or occupied rooms.
func rows(
	c *catalog,
	occupancy map[string]*occupancy.Occupancy,
	waiting func(string) room.BroadcastStatus,
) map[string]*row {
	all := make(map[string]*row, len(occupancy)+len(c.byName))
	if !c.loaded { // any of the occupied rooms may be private
		return all
	}
	for name, o := range occupancy {
		if !room.IsCall(name) {
			all[name] = &row{name: name, occupancy: o, entry: c.byName[name]}
		}
	}
	for name, e := range c.byName {
		if all[name] == nil {
			all[name] = &row{name: name, entry: e, waiting: waiting(name)}
		}
	}
	return all
}

// List returns the rooms visible to a viewer, as an encoded [ListResult].
func (r *List) List(ctx context.Context, who Viewer) wire.Encoded {
	return listed(rows(r.current.Load(), r.cfg.Occupancy.Occupancy(ctx, 0), r.cfg.WaitingBroadcast), who)
}

func listed(all map[string]*row, who Viewer) wire.Encoded {
	var visible [][]byte
	for _, l := range slices.SortedFunc(maps.Values(all), func(a, b *row) int { return cmp.Compare(a.name, b.name) }) {
		if role, ok := l.visible(who); ok && len(visible) < maxListed {
			visible = append(visible, l.json(role))
		}
	}
	return wire.Encoded{[]byte(`{"rooms":[`), bytes.Join(visible, []byte(",")), []byte("]}")}
}

func parseNetwork(s string) netip.Prefix {
	network, err := netip.ParsePrefix(s)
	if err != nil {
		return netip.Prefix{} // the creator's network was unknown
	}
	return network
}
