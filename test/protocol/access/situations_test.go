package access

import (
	"fmt"
	"slices"
)

// kind is how an actor is authenticated, and their rank on the server.
type kind string

const (
	guest        kind = "guest"
	invitedGuest kind = "invited_guest" // to the room, or as an outsider to another one
	bareToken    kind = "bare_token"    // may not whisper, call or list
	tokenUser    kind = "token_user"
	adminToken   kind = "admin_token"
	account      kind = "account"
	bot          kind = "bot"
	moderator    kind = "moderator"
	owner        kind = "owner"
	apiKey       kind = "API_key"
)

// role is an actor's stored role in the room, which is by invitation. With a role, their session is in the room.
type role string

const (
	outsider role = "outsider"
	listener role = "listener"
	speaker  role = "speaker"
	host     role = "host"
)

// restriction is a set.
type restriction uint8

const (
	timeout restriction = 1 << iota
	serverMute
	textOnly
	roomBan
	serverBan // of a token user, or a disabled account
	block     // by the peer, at whom the probes are aimed
	suspension

	unrestricted restriction = 0
)

func (r restriction) String() string {
	return map[restriction]string{
		unrestricted: "unrestricted", timeout: "timeout", serverMute: "server_mute", textOnly: "text_only",
		roomBan: "room_ban", serverBan: "server_ban", block: "block", suspension: "suspension",
	}[r]
}

// situation is one column of the matrix.
type situation struct {
	kind        kind
	role        role
	restriction restriction
	overHTTP    bool
}

func (s situation) String() string { return fmt.Sprintf("%s,%s,%s", s.kind, s.role, s.restriction) }

// exists reports whether a server can be brought into the situation. TestModeratorsAreImmune covers the refusals.
func (s situation) exists() bool {
	switch {
	case s.kind == apiKey:
		return s.role == outsider && s.restriction&^(textOnly|block) == 0
	case s.restriction == timeout:
		return !moderators(s)
	case s.restriction == serverMute:
		return !moderators(s) && s.role != outsider
	case s.restriction == serverBan:
		return !guests(s) // they have no lasting ID
	case s.restriction == suspension:
		return s.role == host
	}
	return true
}

// allSituations returns every one that exists.
func allSituations() (all []situation) {
	for _, k := range []kind{guest, invitedGuest, bareToken, tokenUser, adminToken, account, bot, moderator, owner, apiKey} {
		for _, as := range []role{outsider, listener, speaker, host} {
			for _, r := range []restriction{unrestricted, timeout, serverMute, textOnly, roomBan, serverBan, block, suspension} {
				if s := (situation{kind: k, role: as, restriction: r}); s.exists() {
					all = append(all, s)
				}
			}
		}
	}
	return all
}

// sampleSituations has every kind, role and restriction. Most are hosts, from whom a restriction takes the most.
func sampleSituations() []situation {
	return []situation{
		{kind: guest, role: outsider},
		{kind: invitedGuest, role: listener},
		{kind: bareToken, role: speaker},
		{kind: apiKey, role: outsider},
		{kind: account, role: host, restriction: timeout},
		{kind: tokenUser, role: host, restriction: serverMute},
		{kind: bot, role: host, restriction: textOnly},
		{kind: moderator, role: speaker, restriction: roomBan},
		{kind: adminToken, role: host, restriction: serverBan},
		{kind: owner, role: speaker, restriction: block},
		{kind: account, role: host, restriction: suspension},
	}
}

// audience is who may do something, unless a restriction stops them.
type audience func(situation) bool

func (a audience) and(b audience) audience { return func(s situation) bool { return a(s) && b(s) } }
func (a audience) or(b audience) audience  { return func(s situation) bool { return a(s) || b(s) } }
func not(a audience) audience              { return func(s situation) bool { return !a(s) } }

func kinds(these ...kind) audience {
	return func(s situation) bool { return slices.Contains(these, s.kind) }
}

func roles(these ...role) audience {
	return func(s situation) bool { return slices.Contains(these, s.role) }
}

func under(these restriction) audience {
	return func(s situation) bool { return s.restriction&these != 0 }
}

// The audiences of docs/protocol/access.md and http.md.
var (
	nobody         = kinds()
	everyone       = not(nobody)
	guests         = kinds(guest, invitedGuest)
	members        = not(guests)
	accounts       = kinds(account, bot, moderator, owner)
	people         = kinds(account, moderator, owner)
	moderators     = kinds(adminToken, moderator, owner, apiKey)
	administrators = kinds(moderator, owner, apiKey)
	owners         = kinds(owner)
	backends       = kinds(adminToken, apiKey)
	// granted may whisper to anyone, call and list.
	granted = not(kinds(invitedGuest, bareToken))

	admitted = moderators.or(not(roles(outsider)))
	speakers = moderators.or(roles(speaker, host))
	hosts    = moderators.or(roles(host).and(not(under(suspension))))
	present  = audience(func(s situation) bool { return !s.overHTTP && s.role != outsider && s.restriction != roomBan })
	// whisperers may whisper to the peer, who is in the room.
	whisperers = granted.or(kinds(invitedGuest).and(present))
)

// right is who may do something, and which restrictions take that away. A ban from the server takes all but public
// ones.
type right struct {
	who       audience
	stoppedBy restriction
	public    bool
	// hosting means that hosts do it from outside, which a ban from the room leaves to a backend.
	hosting bool
}

func may(who audience, stoppedBy restriction) right { return right{who: who, stoppedBy: stoppedBy} }

func asHost(who audience, stoppedBy restriction) right {
	return right{who: who, stoppedBy: stoppedBy, hosting: true}
}

// Rights that many probes share.
var (
	public    = right{who: everyone, public: true}
	always    = may(everyone, 0)
	never     = may(nobody, 0)
	attending = may(present, 0)
	reading   = may(admitted, roomBan)
	writing   = may(admitted, timeout|roomBan)
	speaking  = may(present.and(speakers), timeout|serverMute|textOnly)
	// The ban from the room is an owner's, so only owners and backends go on moderating it.
	hostsAfterBan = owners.or(backends).or(hosts.and(not(under(roomBan))))
	moderating    = may(hostsAfterBan, timeout)
	// admitting gives others access or a voice, which a server-muted host could use to get around the mute.
	admitting     = may(hostsAfterBan, timeout|serverMute)
	inviting      = asHost(hosts, timeout|serverMute|roomBan)
	ownAccount    = may(accounts, 0)
	administering = may(administrators, timeout)
)
