// Package access applies the access policy to the server's present state. A [Checker] gathers the facts about a user
// from in-memory sources, asks package policy, and turns a denial into a protocol error. No check waits for the
// database or another node.
package access

import (
	"cmp"
	"strings"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

// Facts are the sources of a Checker. All are required, and none may block. Room may take a room's lock.
type Facts struct {
	// Timeout returns a user's timeout, or the zero value.
	Timeout func(who caller.Viewer) Timeout
	// HasBlocked reports whether a user has blocked another.
	HasBlocked func(user, other string) bool
	// Refusals reports whether a user refuses new direct messages, and being added to group chats.
	Refusals func(user string) (direct, groups bool)
	// Room returns what a user is in a room.
	Room func(name string, who caller.Viewer) Standing
	// Level returns a setting's value. room is "" for a setting of the server.
	Level func(setting policy.Setting, room string) policy.Level
	// Account returns the state of an account. known is false while the accounts are not loaded.
	Account func(user string) (account Account, known bool)
	// Loaded reports whether this node knows the stored accounts, bans and timeouts.
	Loaded func() bool
	// IsKey reports whether a user ID is that of an API key.
	IsKey func(user string) bool
	// IsBanned reports whether a user without an account is banned from the server.
	IsBanned func(user string) bool
	// IsAddressBanned reports whether another user's ban from the server covers a guest.
	IsAddressBanned func(guest caller.Viewer) bool
	// Newcomers returns the server's rules for newcomers.
	Newcomers func() Newcomers
}

// Timeout is a server moderator's restriction of a user.
type Timeout struct {
	Until  int64 // Unix milliseconds
	Reason string
	// Name is the user's when it was imposed. It is empty for a guest whom another user's timeout covers.
	Name string
}

// Account is what the policy needs to know of an account while it has no session.
type Account struct {
	Rank policy.Rank // 0 if the user has no account
	// Active is false for a disabled, pending or deleted account, and for a user who has none.
	Active          bool
	PasswordChanged time.Time
	Creator         string // of a bot
	Created         int64  // Unix milliseconds
}

// Standing is what a user is in a room, whichever session is in it.
type Standing struct {
	Persistent bool
	// Role is what the user joins as, by their token and the room's stored rules.
	Role         policy.Role
	Restrictions policy.Restriction
	// KeptLinks means that a persistent room honors the links that its hosts created while it was ephemeral.
	KeptLinks bool
	// Demoted means that the room has given the user another role than the host's.
	Demoted bool
	// InvitesClosed means that a host of an ephemeral room has taken back the right of all participants to invite.
	InvitesClosed bool
	// BannedBy is the rank behind a ban from the room.
	BannedBy policy.Rank
	// Capped means that the user's host role is suspended, as whoever gave it is restricted.
	Capped bool
	// ExcludesModerators means that server moderators have no rank in the room, and Excluded that the user has none.
	ExcludesModerators, Excluded bool
	// Refusal is why the user may not enter, if Role is Outsider.
	Refusal error
}

// Checker implements [caller.Guard]. It is safe for concurrent use.
type Checker struct {
	facts Facts
	rate  postingRate

	mu       sync.Mutex
	watchers []func()
}

// New returns a Checker.
func New(facts Facts) *Checker { return &Checker{facts: facts, rate: newPostingRate()} }

// Watch has f called whenever a fact may have changed on this node, so that whatever lasts can be checked again. f must
// not block, and may be called with locks held, so it should only wake a goroutine.
func (c *Checker) Watch(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watchers = append(c.watchers, f)
}

// Changed is called by the sources of the facts. It does not block.
func (c *Checker) Changed() {
	c.mu.Lock()
	watchers := c.watchers
	c.mu.Unlock()
	for _, f := range watchers {
		f()
	}
}

// question is one check with the facts gathered for it.
type question struct {
	rule       policy.Rule
	actor      policy.Actor
	target     policy.Target
	timeout    Timeout
	standing   Standing
	hasBlocked bool // the actor has blocked the recipient, and not only the reverse
	// unseated is why the session's own room cannot name its participant at present.
	unseated error
}

// Check implements [caller.Guard].
func (c *Checker) Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error {
	if action == policy.Discover {
		return nil
	}
	q := c.ask(who, action, on)
	if q.rule.Contacts && identity.IsGatewayID(on.Recipient) {
		return wire.Invalid("phone callers and streams cannot receive private messages, whispers or calls")
	}
	if on.Recipient != "" {
		q.target.Recipient = c.recipientOf(who, seat, q.rule, on)
	}
	if q.rule.Role == policy.Outsider {
		return q.answer()
	}
	name, err := roomOf(seat, on)
	if err != nil {
		return q.answerUnplaced(err)
	}
	c.place(&q, who, seat, name)
	denial := q.answer()
	if denial != nil && q.unseated != nil {
		// Clients treat 403 as final, and this state ends with the failover or the session's move.
		return q.answerUnplaced(objects.ErrorOf(q.unseated))
	}
	return denial
}

// answerUnplaced returns the reason why the actor's role in the room is unknown. A denial that needs no role comes
// first.
func (q *question) answerUnplaced(reason error) error {
	q.actor.Role, q.actor.Present = policy.Host, true
	return cmp.Or(q.answer(), reason)
}

// recipientOf gathers the facts about a user whom an action reaches.
func (c *Checker) recipientOf(
	who caller.Viewer,
	seat caller.Seat,
	rule policy.Rule,
	on caller.Target,
) policy.Recipient {
	to := policy.Recipient{Approach: on.Approach}
	if rule.Grant&policy.Whispering != 0 || on.Approach == policy.OwnGroupChat { // it takes the room's lock
		to.Distant = seat == nil || seat.RoomWith(on.Recipient) == ""
	}
	if on.Recipient != who.User.ID {
		to.Unlisted = !who.Grants.MayContact(on.Recipient)
		to.RefusesDirect, to.RefusesGroups = c.facts.Refusals(on.Recipient)
	}
	return to
}

// ask gathers the facts that need no room.
func (c *Checker) ask(who caller.Viewer, action policy.Action, on caller.Target) question {
	q := question{actor: c.actorOf(who.Identity)}
	q.target = policy.Target{Rank: on.Rank, DecidedBy: on.DecidedBy, Staff: on.Staff}
	q.rule, _ = policy.RuleOf(action)
	if after := c.facts.Newcomers().PausedAfter; after != 0 {
		q.actor.Paused = c.isNewcomer(who.Identity, after)
	}
	if q.timeout = c.facts.Timeout(who); q.timeout.Until != 0 && !who.Key {
		q.actor.Restrictions |= policy.Timeout
	}
	if who.Guest && c.facts.IsAddressBanned(who) {
		q.actor.Restrictions |= policy.ServerBan
	}
	if on.Recipient != "" {
		q.hasBlocked = c.facts.HasBlocked(who.User.ID, on.Recipient)
		if q.hasBlocked || c.facts.HasBlocked(on.Recipient, who.User.ID) {
			q.actor.Restrictions |= policy.Block
		}
	}
	if q.rule.Setting != "" && q.rule.Role == policy.Outsider {
		q.target.Level = c.facts.Level(q.rule.Setting, "")
	}
	return q
}

// roomOf returns the room that an action applies to.
func roomOf(seat caller.Seat, on caller.Target) (string, error) {
	own := ""
	if seat != nil {
		own = seat.Room()
	}
	switch {
	case on.Room == "" && own == "":
		return "", wire.Conflict("not in a room: join one, or name it")
	case on.Room == "" || on.Room == own:
		return own, nil
	case room.IsCall(on.Room):
		return "", caller.ErrRoomEmpty
	}
	if err := identity.CheckIdentifier("room", on.Room); err != nil {
		return "", err
	}
	return on.Room, nil
}

// place adds the facts about a room. A participant has the role that the room shows, even if it would not admit them
// again.
func (c *Checker) place(q *question, who caller.Viewer, seat caller.Seat, name string) {
	q.standing = c.facts.Room(name, who)
	if q.actor.BannedBy = q.standing.BannedBy; q.standing.Excluded {
		q.actor.Rank = policy.Member
	}
	if q.standing.ExcludesModerators && q.target.Rank == policy.Moderator {
		q.target.Rank = policy.Member
	}
	if q.actor.Role = q.standing.Role; q.standing.Capped {
		q.actor.Role = min(q.actor.Role, policy.Speaker)
	}
	q.actor.Restrictions |= q.standing.Restrictions
	if q.rule.Setting != "" {
		q.target.Level = c.facts.Level(q.rule.Setting, name)
	}
	if seat == nil || seat.Room() != name {
		return
	}
	own, err := seat.Participant()
	if err != nil {
		q.unseated = err
		return
	}
	q.actor.Unadmitted = q.standing.Persistent && q.standing.Role == policy.Outsider
	if q.actor.Present = true; q.standing.Persistent && q.actor.Role == policy.Host {
		q.actor.Visiting = RoleOf(own.Role)
	} else {
		q.actor.Role = RoleOf(own.Role)
	}
	if q.standing.Capped {
		q.actor.Role = min(q.actor.Role, policy.Speaker)
	}
	if q.actor.Restrictions &^= policy.RoomBan | policy.ServerMute; own.ServerMuted {
		q.actor.Restrictions |= policy.ServerMute
	}
}

// RestrictionsOf returns the restrictions of a user who is known only by ID, on the server and in a room, which may be
// "". It is for what they have set going, and lasts without their session.
func (c *Checker) RestrictionsOf(user, name string) (restrictions policy.Restriction) {
	who := caller.Viewer{Identity: identity.Identity{User: identity.User{ID: user}}}
	if account, _ := c.facts.Account(user); account.Rank != 0 && !account.Active || c.facts.IsBanned(user) {
		restrictions |= policy.ServerBan
	}
	if c.facts.Timeout(who).Until != 0 {
		restrictions |= policy.Timeout
	}
	if name != "" {
		restrictions |= c.facts.Room(name, who).Restrictions
	}
	return restrictions
}

// IsRestricted reports whether a user is timed out, banned from the server or disabled.
func (c *Checker) IsRestricted(user string) bool { return c.RestrictionsOf(user, "") != 0 }

// NameFor returns the name that a user connects with. One who chooses it keeps their former name during a timeout.
func (c *Checker) NameFor(who identity.Identity) string {
	if who.Named {
		return who.User.Name
	}
	return cmp.Or(c.facts.Timeout(caller.Viewer{Identity: who}).Name, who.User.Name)
}

// HasAccount reports whether a user has an account, active or not.
func (c *Checker) HasAccount(user string) bool {
	account, _ := c.facts.Account(user)
	return account.Rank != 0
}

// IsBot reports whether a user has a bot account, or the ID of a voice agent.
func (c *Checker) IsBot(user string) bool {
	account, _ := c.facts.Account(user)
	return account.Creator != "" || strings.HasPrefix(user, identity.AgentPrefix)
}

// RoleOf converts a participant's role.
func RoleOf(role room.Role) policy.Role {
	switch role {
	case room.Host:
		return policy.Host
	case room.Listener:
		return policy.Listener
	case room.Speaker:
	}
	return policy.Speaker
}

// RankIn implements [caller.Guard].
func (c *Checker) RankIn(who caller.Viewer, seat caller.Seat, name string) policy.Rank {
	return c.actorIn(who, seat, name).RankInRoom()
}

// ReachIn implements [caller.Guard].
func (c *Checker) ReachIn(who caller.Viewer, seat caller.Seat, name string) policy.Rank {
	return c.actorIn(who, seat, name).Reach()
}

func (c *Checker) actorIn(who caller.Viewer, seat caller.Seat, name string) policy.Actor {
	q := c.ask(who, policy.Moderate, caller.Target{})
	if name != "" {
		c.place(&q, who, seat, name)
	}
	return q.actor
}

// RankOf returns a user's rank on the server. admin is whether one of their sessions has that grant.
func (c *Checker) RankOf(user string, admin bool) policy.Rank {
	rank := policy.Member
	if admin || c.facts.IsKey(user) {
		rank = policy.Moderator
	}
	if account, _ := c.facts.Account(user); account.Active {
		rank = max(rank, account.Rank)
	}
	return rank
}

func (c *Checker) actorOf(who identity.Identity) policy.Actor {
	a := policy.Actor{Kind: kindOf(who), Rank: policy.Member, Grants: grantsOf(who)}
	if who.Grants.Admin {
		a.Rank = policy.Moderator
	}
	if a.Kind&policy.Accounts != 0 {
		// A session's grants follow a change of role a moment later.
		if account, _ := c.facts.Account(who.User.ID); account.Active {
			a.Rank = account.Rank
		} else if account.Rank != 0 {
			a.Restrictions |= policy.ServerBan
		}
	}
	return a
}

func kindOf(who identity.Identity) policy.Kind {
	switch {
	case who.User.ID == "":
		return policy.Visitor
	case who.Key:
		return policy.APIKey
	case who.Bot:
		return policy.Bot
	case who.Device != "":
		return policy.Account
	case who.Guest:
		return policy.Guest
	}
	return policy.TokenUser
}

func grantsOf(who identity.Identity) (grants policy.Grant) {
	add := func(grant policy.Grant, given bool) {
		if given {
			grants |= grant
		}
	}
	g := who.Grants
	add(policy.ListingRooms, g.List || who.Guest && g.Room != "*")
	add(policy.ListingUsers, g.List)
	add(policy.Calling, g.Call)
	add(policy.Whispering, g.Whisper == identity.WhisperAny || g.Whisper == identity.WhisperRoom)
	add(policy.WhisperingAnywhere, g.Whisper == identity.WhisperAny)
	add(policy.Renaming, !who.Named)
	add(policy.PlainAudio, g.Agent || who.Bot)
	return grants
}
