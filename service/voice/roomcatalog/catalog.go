package roomcatalog

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"hubbub/api/identity"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/voicewhisper"
)

// catalog is an immutable snapshot of all persistent rooms. Successive snapshots share unchanged entries.
type catalog struct {
	byName map[string]*entry
	byKey  map[int64]*entry
	loaded bool    // false until loaded from the database or a peer
	cfg    *Config // for its entries
}

// entry is a persistent room with its role and ban decisions.
type entry struct {
	roomdb.Room
	cfg    *Config                    // has the facts about accounts and grants
	people map[string]roomdb.Decision // by user ID; Role is "" if revoked
	groups []groupRole
	// suspended lists the suspended hosts for display. It follows [Catalog.isSuspended] after a moment.
	suspended []string
	// networkBans holds the newest guest ban per network. It is built lazily.
	networkBans atomic.Pointer[map[string]room.Decision]
}

func emptyCatalog(cfg *Config, read bool) *catalog {
	return &catalog{byName: make(map[string]*entry), byKey: make(map[int64]*entry), loaded: read, cfg: cfg}
}

func (c *catalog) sorted() []*entry {
	return slices.SortedFunc(maps.Values(c.byName), func(a, b *entry) int { return cmp.Compare(a.Name, b.Name) })
}

// role returns the role assigned to the user, or else to their groups, or "".
func (e *entry) role(user string) string { return cmp.Or(e.people[user].Role, e.roleByGroups(user)) }

const (
	roleBanned   = "banned"
	roleHost     = string(room.Host)
	roleSpeaker  = string(room.Speaker)
	roleListener = string(room.Listener)
)

// isModeratedBy reports whether a user is a server moderator, or a host by assignment or token.
func (e *entry) isModeratedBy(who identity.Identity) bool {
	return who.Grants.Admin || who.Grants.MayEnter(e.Name) &&
		(e.role(who.User.ID) == roleHost ||
			!who.Guest && who.Grants.Hosts(e.Enter == EnterInvited) && e.role(who.User.ID) == "")
}

// bans reports whether a user is banned by ID or, for a guest, by network.
func (e *entry) bans(who identity.Identity, network netip.Prefix) bool {
	if role := e.role(who.User.ID); role != "" || !who.Guest || !network.IsValid() {
		return role == roleBanned
	}
	barred := e.networkBans.Load()
	if barred == nil {
		found := make(map[string]room.Decision)
		for _, d := range e.people {
			if d.Role == roleBanned && !found[d.Network].Time.After(d.At) {
				found[d.Network] = room.Decision{Origin: d.Network, State: room.StateBanned, Time: d.At}
			}
		}
		barred = &found
		e.networkBans.Store(barred)
	}
	ban, banned := (*barred)[network.String()]
	return banned && ban.AppliesTo(who.Since)
}

// joinsAs returns the role that a user joins with.
func (e *entry) joinsAs(who identity.Identity) room.Role {
	switch role := e.role(who.User.ID); {
	case role != "" && role != roleBanned:
		return room.Role(role)
	case e.isModeratedBy(who) && who.Grants.Role == room.Host:
		return room.Host
	case who.Grants.Role == room.Listener:
		return room.Listener
	case who.Grants.Admin, e.Speak == SpeakAll, e.Speak == SpeakMembers && !who.Guest:
		return room.Speaker
	}
	return room.Listener
}

// RoleFor returns the role that a user joins a persistent room with, or false for an ephemeral room.
func (r *Catalog) RoleFor(name string, who identity.Identity) (room.Role, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return "", false
	}
	if role := e.joinsAs(who); role != room.Host || !r.isSuspended(e, who.User.ID) {
		return role, true
	}
	return room.Speaker, true
}

// DefaultSince returns when a room's `speak` setting last changed, if that is what gives a user their role. It does not
// block.
func (r *Catalog) DefaultSince(name string, who identity.Identity) time.Time {
	e := r.current.Load().byName[name]
	if e == nil {
		return time.Time{}
	}
	isAssigned := e.role(who.User.ID) != "" || e.people[who.User.ID].At.After(e.SpeakAt)
	if isAssigned || who.Grants.Role == room.Listener {
		return time.Time{}
	}
	return e.SpeakAt
}

// Policy returns a room's policy for [live.Config]. It is the zero value for an ephemeral room.
func (r *Catalog) Policy(name string) live.Policy {
	e := r.current.Load().byName[name]
	if e == nil {
		return live.Policy{}
	}
	rules := e.rules()
	rules.Mutes = r.serverMutes(e)
	return live.Policy{Persistent: true, Limit: e.Limit, Rules: rules}
}

// Asides returns a room's voice whisper setting. Ephemeral rooms hide voice whispers.
func (r *Catalog) Asides(name string) string {
	if e := r.current.Load().byName[name]; e != nil {
		if e.TextOnly {
			return voicewhisper.Off
		}
		return e.Asides
	}
	return voicewhisper.Hidden
}

// rules returns the stored moderation state for the live room. Plain roles are omitted, except for guests, whose ID
// changes with each visit.
func (e *entry) rules() room.Rules {
	rules := room.Rules{Locked: e.Locked, LockedAt: e.LockedAt, Inviting: e.Inviting, InvitingAt: e.InvitingAt}
	if e.Quality != 0 {
		rules.Quality, rules.QualityAt = e.Quality, e.CreatedAt
	}
	if rules.Speech = speechOf(e.Settings); rules.Speech != (room.Speech{}) {
		rules.SpeechAt = e.CreatedAt
	}
	people := slices.SortedFunc(maps.Values(e.people), func(a, b roomdb.Decision) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.User, b.User))
	})
	for _, p := range people {
		d := room.Decision{User: p.User, State: moderationState(p.Role), Time: p.At, Rank: p.Rank}
		if d.State == room.StateUnrestricted {
			d.Rank = 0
		}
		if p.Role == "" || d.State == room.StateUnrestricted && p.Network == "" {
			continue
		}
		rules.Decisions = append(rules.Decisions, d)
		if p.Network != "" {
			d.User, d.Origin = "", p.Network
			rules.Decisions = append(rules.Decisions, d)
		}
	}
	return rules
}

// moderationState maps a stored role to a moderation state.
func moderationState(role string) room.ModerationState {
	switch role {
	case roleBanned:
		return room.StateBanned
	case roleListener:
		return room.StateListenOnly
	}
	return room.StateUnrestricted
}
