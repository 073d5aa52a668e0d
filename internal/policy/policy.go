// Package policy decides whether an actor may do an action to a target. It is a pure function of the facts that it is
// given, and its rules are the tables in the rules_*.go files. Package api/access gathers the facts.
//
// Whatever a rule does not allow is denied: an action without a rule, and any action under a restriction that its rule
// does not list in Despite.
package policy

import "slices"

// Action is something that an actor asks to do. Each method and route declares one. The values appear in the docs.
type Action string

// Rule says who may do an action. All its conditions must hold.
type Rule struct {
	Action Action
	// Verb completes "may …", for the docs and for error messages.
	Verb string

	Kinds Kind  // who may ask at all
	Rank  Rank  // the lowest rank on the server
	Grant Grant // what a token must allow
	// Keys lets API keys pass Rank, although they rank as moderators.
	Keys bool

	// Contacts means that the action starts something private with its recipient, who needs a client for it.
	Contacts bool

	// Role is the lowest role in the target's room, or Outsider if the action has no room. Server moderators have
	// every role.
	Role Role
	// Present requires being in the room. Its hosts may also act from outside.
	Present bool
	// Voiced denies a participant who is a listener, whatever their rank, since the room does not forward their audio.
	Voiced bool
	// Admits means that the action gives the actor a way into the room, so the room must still admit them.
	Admits bool
	// Conceals denies that the room exists to those who may not enter it, and applies to persistent rooms only.
	Conceals bool
	// Setting names the setting that narrows the rule further, if any.
	Setting Setting

	// Immune is the rank from which a target is exempt from the action, whoever asks. 0 exempts only higher ranks.
	Immune Rank
	// Despite lists the restrictions under which the action stays allowed.
	Despite Restriction
}

// Target is what an action applies to. Its zero value adds no condition.
type Target struct {
	// Level is the value of the rule's Setting.
	Level Level
	// Rank is that of the user whom the action restricts.
	Rank Rank
	// DecidedBy is the rank behind the decision that the action lifts.
	DecidedBy Rank
	// Staff means that the action changes or exports the account of a moderator or owner. Only owners, who appoint them,
	// may do that, and no backend.
	Staff bool
	// Recipient is a user whom the action reaches.
	Recipient Recipient
}

// Verdict is Allowed, or the first reason for a denial.
type Verdict uint8

// Verdicts. The zero value denies.
const (
	Undeclared Verdict = iota
	Allowed
	WrongKind
	RankTooLow
	NotGranted
	OutOfReach
	NotAdmitted
	NotPresent
	RoleTooLow
	BelowLevel
	TargetOutranks
	DecisionOutranks
	BannedFromServer
	BannedFromRoom
	InTimeout
	Muted
	InTextRoom
	BlockedByEither
	NewcomerPaused
	NotAContact
	Refused
)

// moderatorsWork is what a ban from a room leaves to server moderators who may lift it. None of it lets them hear the room or be heard.
var moderatorsWork = []Action{
	Moderate,
	MuteInRoom,
	Promote,
	ManageRoom,
	RevokeGrants,
	RemoveRoom,
	AssignRoles,
	ModerateMessages,
	ReviewRoomReports,
	EndBroadcast,
}

// Decide returns whether an actor may do an action to a target.
func Decide(actor Actor, action Action, target Target) Verdict {
	rule, declared := RuleOf(action)
	if !declared {
		return Undeclared
	}
	return decide(actor, &rule, target)
}

func decide(actor Actor, rule *Rule, target Target) Verdict {
	if rule.Role == Speaker && actor.Visiting != Outsider {
		actor.Role = actor.Visiting
	}
	restrictions := actor.Restrictions &^ rule.Despite
	if actor.Rank >= max(Moderator, actor.BannedBy) && slices.Contains(moderatorsWork, rule.Action) ||
		actor.IsBackend() && (rule.Role == Host || rule.Present) { // all that hosts do from outside
		restrictions &^= RoomBan
	}
	switch {
	case restrictions&ServerBan != 0:
		return BannedFromServer
	case restrictions&Timeout != 0:
		return InTimeout
	case rule.Kinds&actor.Kind == 0:
		return WrongKind
	case actor.Rank < rule.Rank && (!rule.Keys || actor.Kind != APIKey):
		return RankTooLow
	case actor.Grants&rule.Grant != rule.Grant:
		return NotGranted
	}
	if verdict := decideReach(actor, rule, target.Recipient, restrictions&Block != 0); verdict != Allowed {
		return verdict
	}
	if verdict := rule.decideInRoom(actor, restrictions); verdict != Allowed {
		return verdict
	}
	switch reach := actor.Reach(); {
	case !target.Level.includes(actor):
		return BelowLevel
	case target.Rank > reach, target.Staff && actor.Rank < Owner, rule.Immune != 0 && target.Rank >= rule.Immune:
		return TargetOutranks
	case target.DecidedBy > reach:
		return DecisionOutranks
	case actor.Paused && rule.IsPaused():
		return NewcomerPaused
	}
	return Allowed
}

func (r Rule) decideInRoom(actor Actor, restrictions Restriction) Verdict {
	hosts := actor.RankInRoom() >= RoomHost
	switch {
	case r.Role == Outsider:
		return Allowed
	case restrictions&RoomBan != 0:
		return BannedFromRoom
	case (actor.Role == Outsider || r.Admits && actor.Unadmitted) && !hosts:
		return NotAdmitted
	case r.Present && !actor.Present && !hosts:
		return NotPresent
	case restrictions&TextOnly != 0:
		return InTextRoom
	case restrictions&ServerMute != 0:
		return Muted
	case actor.Role < r.Role && !hosts, r.Voiced && actor.Present && actor.Role == Listener:
		return RoleTooLow
	}
	return Allowed
}

var rules = slices.Concat(sessionRules, roomRules, chatRules, mediaRules, accountRules)

// Rules returns every rule, in the order of the docs.
func Rules() []Rule { return slices.Clone(rules) }

// RuleOf returns an action's rule.
func RuleOf(action Action) (Rule, bool) {
	i := slices.IndexFunc(rules, func(r Rule) bool { return r.Action == action })
	if i < 0 {
		return Rule{}, false
	}
	return rules[i], true
}

// MayLift reports whether a host with the given [Actor.Reach] may lift a decision. The replicated room, which knows
// nothing else of its moderators, asks this.
func MayLift(reach, decidedBy Rank) bool {
	actor := Actor{Kind: Account, Rank: reach, Role: Host}
	return Decide(actor, Moderate, Target{DecidedBy: decidedBy}) == Allowed
}

// MayRestrict is like MayLift for the node of the user whom a host's request restricts.
func MayRestrict(reach, target Rank) bool {
	actor := Actor{Kind: Account, Rank: reach, Role: Host}
	return Decide(actor, Moderate, Target{Rank: target}) == Allowed
}
