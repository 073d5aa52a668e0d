package replica

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"hubbub/cluster/node"
	"hubbub/room"
)

// Presence is the relation of a node to the owner that merges.
type Presence int

// Presences.
const (
	Absent    Presence = iota
	Arriving           // it follows, but may have a state that the owner lacks
	Contained          // it is the owner, or the owner has its state
)

// Merge returns the state of a room whose two replicas have diverged, as if one had applied the commands of both in the
// order of their stamps, with restrictions winning. own is the owner's. Merging a state that own already contains changes only the version and the
// position, so a merge can be repeated.
//
// If the two were opened separately, the older room prevails: see subordinate.
func Merge(own, other Snapshot, epoch uint64, writer string, presence func(node.Process) Presence) Snapshot {
	m := merger{a: own, b: other, presence: presence}
	if !own.Model.CreatedAt.Equal(other.Model.CreatedAt) {
		// A room without participants has ended, unless one of them has resumed.
		isOlder := other.Model.CreatedAt.Before(own.Model.CreatedAt)
		if len(other.Seats) > 0 && (len(own.Seats) == 0 || isOlder) ||
			isOlder && other.Lineage().isResumedIn(own.Seats) {
			m.a, m.b = other, own
		}
		m.b, m.separate = subordinate(m.b, m.a), true
	}
	m.out = Snapshot{Config: own.Config, Model: m.a.Model, Seats: make(map[string]Seat)}
	m.out.Position = Position{epoch, max(own.Position.Index, other.Position.Index) + 1, writer}
	// Skip a version, so that the clients of both sides see a gap.
	m.out.Model.Version = max(own.Model.Version, other.Model.Version) + 2
	m.stamps()
	m.rules()
	m.broadcast(own.Model)
	m.encryption()
	m.participants()
	m.messages()
	m.out.Model.Merges = max(own.Model.Merges, other.Model.Merges)
	if own.Model.Merges != other.Model.Merges || m.renumbers(own.Model) || m.renumbers(other.Model) {
		m.out.Model.Merges++
	}
	merged := Restore(m.out)
	merged.model.Settle()
	merged.stamps.trim(merged.model.Len())
	return merged.Snapshot()
}

// merger merges b into a.
type merger struct {
	a, b, out Snapshot
	presence  func(node.Process) Presence
	separate  bool   // b was opened without a's state
	key       string // ID of the merged room's encryption key
}

// subordinate reduces a room that was opened without the state of an older one to what newcomers could have brought
// there: themselves, their messages, revocations, and restrictions. Those on users of the older room count only if all
// moderators had their rights there too.
func subordinate(s, older Snapshot) Snapshot {
	if len(s.Seats) == 0 { // its clients are to learn why they have left
		return Snapshot{Stamps: Stamps{Clock: s.Stamps.Clock, Users: withoutRoles(s.Stamps.Users, true)}}
	}
	known := recordsOf(&older)
	var inside []string
	for user, r := range known {
		if r.seated || len(older.Seats) == 0 && r.Gone.Reason == room.TimedOut {
			inside = append(inside, user)
		}
	}
	usurped := older.Config.Guests && isUsurped(recordsOf(&s), known)
	restrictions := func(all []room.Decision) []room.Decision {
		return slices.DeleteFunc(slices.Clone(all), func(d room.Decision) bool {
			return d.State == room.StateUnrestricted || d.State == room.StateUnbanned ||
				usurped && slices.Contains(inside, d.User)
		})
	}
	had := s.Model.Rules
	rules := room.Rules{Decisions: restrictions(had.Decisions), Mutes: restrictions(had.Mutes)}
	if had.Locked && !older.Model.Rules.Locked && !usurped {
		rules.Locked, rules.LockedAt = true, had.LockedAt
		rules.Inside = slices.Compact(slices.Sorted(slices.Values(slices.Concat(inside, had.Inside))))
	}
	members := slices.Clone(s.Model.Members)
	for i, m := range members {
		if older.Config.Guests && m.Granted == "" && m.Participant.Role == room.Host {
			members[i].Participant.Role = room.Speaker
		}
		if usurped && slices.Contains(inside, m.Participant.User) {
			members[i].Participant.ServerMuted = false
		}
	}
	door := doorOf(older.Model.Rules)
	messages := slices.DeleteFunc(slices.Clone(s.Model.Messages), func(m room.MessageSnapshot) bool {
		return !slices.Contains(inside, m.Message.User) &&
			door.Admissible(room.JoinRequest{User: m.Message.User}) != nil
	})
	s.Model = room.Snapshot{
		Members:   members,
		Messages:  messages,
		Rules:     rules,
		Broadcast: room.Broadcast{Streams: s.Model.Broadcast.Streams},
	}
	s.Stamps = s.Stamps.clone()
	maps.DeleteFunc(s.Stamps.Room, func(key string, _ Stamp) bool { return !strings.HasPrefix(key, revokedPrefix) })
	s.Stamps.Users = withoutRoles(s.Stamps.Users, usurped)
	return s
}

// withoutRoles returns trails whose roles lose every merge, and with pardon also their expulsions.
func withoutRoles(trails map[string]Trail, pardon bool) map[string]Trail {
	trails = maps.Clone(trails)
	for user, t := range trails {
		if t.Written[fieldRole], t.Written[fieldMadeHost] = -1, 0; pardon {
			t.Written[fieldExpelled] = 0
		}
		trails[user] = t
	}
	return trails
}

// isUsurped reports whether somebody has moderated a room as its automatic host, and is no host of the older one.
func isUsurped(here, older map[string]record) bool {
	for user, r := range here {
		if r.Written[fieldModerated] > 0 && r.Granted != room.Host && older[user].Participant.Role != room.Host {
			return true
		}
	}
	return false
}

// doorOf returns an empty room that decides who may join under some rules.
func doorOf(rules room.Rules) *room.Room {
	return room.Restore(room.Snapshot{Rules: rules}, room.Config{})
}

func (m *merger) stamps() {
	s := Stamps{
		Clock: max(m.a.Stamps.Clock, m.b.Stamps.Clock) + 1, Users: make(map[string]Trail), Room: make(map[string]Stamp),
	}
	for _, side := range []Stamps{m.a.Stamps, m.b.Stamps} {
		for key, at := range side.Room {
			s.Room[key] = max(s.Room[key], at)
		}
	}
	s.Room[severedKey] = s.Clock // a third node may have yet another state
	m.out.Stamps = s
}

// written returns when a side last set a value that has last changed at the given time.
func written(s *Snapshot, key string, changed time.Time) Stamp {
	return max(s.Stamps.Room[key], stampOf(changed))
}

func (m *merger) rules() {
	a, b, out := m.a.Model.Rules, m.b.Model.Rules, &m.out.Model.Rules
	if written(&m.b, invitingKey, b.InvitingAt) > written(&m.a, invitingKey, a.InvitingAt) {
		out.Inviting, out.InvitingAt = b.Inviting, b.InvitingAt
	}
	if written(&m.b, qualityKey, b.QualityAt) > written(&m.a, qualityKey, a.QualityAt) {
		out.Quality, out.QualityAt = b.Quality, b.QualityAt
	}
	if written(&m.b, speechKey, b.SpeechAt) > written(&m.a, speechKey, a.SpeechAt) {
		out.Speech, out.SpeechAt = b.Speech, b.SpeechAt
	}
	out.Decisions = room.MergeDecisions(withoutLifted(a.Decisions, &m.b), withoutLifted(b.Decisions, &m.a))
	out.Mutes = room.MergeDecisions(a.Mutes, b.Mutes)
	m.lock(out)
}

// withoutLifted omits the bans that another side has lifted since, whatever it has decided afterwards.
func withoutLifted(decisions []room.Decision, other *Snapshot) []room.Decision {
	return slices.DeleteFunc(slices.Clone(decisions), func(d room.Decision) bool {
		isSame := func(o room.Decision) bool { return o.User == d.User && o.Origin == d.Origin && o.Time.After(d.Time) }
		return d.State == room.StateBanned && other.Stamps.Room[unbannedPrefix+d.User+d.Origin] > stampOf(d.Time) &&
			slices.ContainsFunc(other.Model.Rules.Decisions, isSame)
	})
}

// lock takes the earliest lock that the other side has not lifted afterwards.
func (m *merger) lock(out *room.Rules) {
	a, b := &m.a, &m.b
	if b.Model.Rules.LockedAt.Before(a.Model.Rules.LockedAt) {
		a, b = b, a
	}
	holds := func(s, other *Snapshot) bool {
		unlocked := other.Stamps.Room[unlockKey]
		if rules := other.Model.Rules; !rules.Locked {
			unlocked = max(unlocked, stampOf(rules.LockedAt))
		}
		return s.Model.Rules.Locked && written(s, lockKey, s.Model.Rules.LockedAt) >= unlocked
	}
	from, inside := b.Model.Rules, cutOff(a, b)
	switch {
	case holds(a, b):
		from, inside = a.Model.Rules, cutOff(b, a)
	case !holds(b, a) && !a.Model.Rules.Locked:
		from.Locked, from.Inside = false, nil
	}
	out.Locked, out.LockedAt = from.Locked, from.LockedAt
	if from.Locked && len(inside) > 0 {
		from.Inside = slices.Compact(slices.Sorted(slices.Values(slices.Concat(from.Inside, inside))))
	}
	out.Inside = slices.DeleteFunc(slices.Clone(from.Inside), func(user string) bool {
		expelled := max(a.Stamps.Users[user].Written[fieldExpelled], b.Stamps.Users[user].Written[fieldExpelled])
		return expelled >= stampOf(from.LockedAt) && !isAdmittedAgain(a, b, user, expelled, from.LockedAt)
	})
}

// cutOff returns the users who have timed out on the other side, although they were in the room on theirs all along.
func cutOff(s, other *Snapshot) (users []string) {
	for _, m := range s.Model.Members {
		p, t := m.Participant, other.Stamps.Users[m.Participant.User]
		if t.Gone != nil && t.Gone.Reason == room.TimedOut && t.Gone.Participant.ID == p.ID &&
			p.State == room.Active && s.Stamps.Users[p.User].Written[fieldConnection] >= t.Written[fieldConnection] {
			users = append(users, p.User)
		}
	}
	return users
}

// isAdmittedAgain reports whether a user who was expelled has come back before the lock, within the same millisecond.
func isAdmittedAgain(a, b *Snapshot, user string, expelled Stamp, lockedAt time.Time) bool {
	return slices.ContainsFunc([]*Snapshot{a, b}, func(s *Snapshot) bool {
		return s.Stamps.Users[user].Written[fieldExpelled] == expelled && s.Model.Rules.LockedAt.Equal(lockedAt) &&
			slices.Contains(s.Model.Rules.Inside, user)
	})
}

// broadcast keeps the keys and the recording that neither side has ended. Nodes announce their listeners and caption
// viewers to the owner, whose state is own.
func (m *merger) broadcast(own room.Snapshot) {
	stamps, out := m.out.Stamps.Room, &m.out.Model
	out.Broadcast, out.CaptionDemands, out.Recording = own.Broadcast, own.CaptionDemands, room.Recording{}
	out.Broadcast.Keys, out.Broadcast.Streams = nil, nil
	for _, side := range []*Snapshot{&m.a, &m.b} {
		if r := side.Model.Recording; out.Recording.ID == "" && stamps[stoppedPrefix+r.ID] == 0 {
			out.Recording = r
		}
		for _, k := range side.Model.Broadcast.Keys {
			keys := out.Broadcast.Keys
			switch i := slices.IndexFunc(keys, func(known room.BroadcastKey) bool { return known.ID == k.ID }); {
			case stamps[revokedPrefix+k.ID] > side.Stamps.Room[addedPrefix+k.ID] || stamps[revokedPrefix+k.Secret] > 0:
			case i < 0:
				out.Broadcast.Keys = append(out.Broadcast.Keys, k)
			default:
				m.link(&keys[i], k)
			}
		}
		for _, s := range side.Model.Broadcast.Streams {
			if !slices.Contains(out.Broadcast.Streams, s) {
				out.Broadcast.Streams = append(out.Broadcast.Streams, s)
			}
		}
	}
}

// link merges the settings of b's listen link into a's. If the two differ, a pause of either holds.
func (m *merger) link(a *room.BroadcastKey, b room.BroadcastKey) {
	if m.b.Stamps.Room[speakersKey] > m.a.Stamps.Room[speakersKey] {
		a.ShowSpeakers = b.ShowSpeakers
	}
	if a.Secret != b.Secret {
		a.Paused = a.Paused || b.Paused
	} else if m.b.Stamps.Room[pausedKey] > m.a.Stamps.Room[pausedKey] {
		a.Paused = b.Paused
	}
}

func keyOf(s room.Snapshot) string {
	if len(s.Members) == 0 {
		return ""
	}
	return s.Members[0].KeyID
}

// encryption keeps a's key, unless b has replaced it.
func (m *merger) encryption() {
	a, b, out := m.a.Model, m.b.Model, &m.out.Model
	if len(a.Members) == 0 {
		a, b = b, a
	}
	model := room.Restore(room.Snapshot{Members: a.Members, KeyChange: a.KeyChange}, room.Config{})
	model.AdoptKeyChange(b.KeyChange)
	m.key, out.KeyChange, out.Keys = keyOf(a), model.Info().KeyChange, a.Keys
	if c := out.KeyChange; c != nil && slices.Contains(c.Retired, m.key) {
		m.key = c.KeyID
	}
	if keyOf(b) == m.key && (b.Keys.Epoch > a.Keys.Epoch || keyOf(a) != m.key) {
		out.Keys = b.Keys
	}
	if m.key != "" {
		out.Recording, out.Broadcast.Keys = room.Recording{}, nil
	}
}

// messages keeps the numbers of the longer history, and appends what only the other one has.
func (m *merger) messages() {
	a, b := m.a.Model, m.b.Model
	if b.Seq > a.Seq {
		a, b = b, a
	}
	model := room.Restore(room.Snapshot{Members: m.out.Model.Members, Messages: a.Messages, Seq: a.Seq},
		room.Config{History: m.out.Config.History, HistoryBytes: m.out.Config.HistoryBytes})
	for _, message := range b.Messages {
		evicted := len(a.Messages) > 0 && a.Messages[0].Message.Seq > 1 &&
			!message.Message.Time.After(a.Messages[0].Message.Time)
		if !evicted && (!m.separate || keyOf(b) == m.key) {
			model.AdoptMessage(message)
		}
	}
	merged := model.Export()
	m.out.Model.Messages, m.out.Model.Seq = merged.Messages, merged.Seq
}

// renumbers reports whether the merged history does not continue that of one side.
func (m *merger) renumbers(side room.Snapshot) bool {
	merged := m.out.Model.Messages
	return slices.ContainsFunc(side.Messages, func(s room.MessageSnapshot) bool {
		i, found := slices.BinarySearchFunc(merged, s.Message.Seq,
			func(m room.MessageSnapshot, seq int) int { return cmp.Compare(m.Message.Seq, seq) })
		return !found || merged[i].Message.ID != s.Message.ID
	})
}
