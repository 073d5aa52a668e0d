package policy

// Approach is how an action puts its actor's words before one user, or makes that user a member of something. It decides
// what may stand in the way:
//
//	approach      block  contacts  whisper scope  the user's refusal
//	Answering     yes
//	Contacting    yes    yes       of the rule
//	FirstMessage  yes    yes       of the rule    of direct messages
//	Adding        yes    yes       of the rule    of group chats
//	OwnGroupChat                   yes
//	Mentioning           yes
//
// In a conversation of many, a block hides the actor from that user instead.
type Approach uint8

// Approaches. Answering stands for Contacting in a rule with Contacts.
const (
	Answering Approach = iota
	Contacting
	FirstMessage
	Adding
	OwnGroupChat
	Mentioning
)

// Recipient is what decides whether an actor may reach one user. The zero value stands in nobody's way.
type Recipient struct {
	Approach Approach
	// Distant means that the user is not in the actor's room.
	Distant bool
	// Unlisted means that the actor's token limits whom they contact, and leaves out the user.
	Unlisted bool
	// The user's privacy settings.
	RefusesDirect, RefusesGroups bool
}

// decideReach returns whether an actor may put text before a user.
func decideReach(actor Actor, rule *Rule, to Recipient, blocked bool) Verdict {
	approach := to.Approach
	if approach == Answering && rule.Contacts {
		approach = Contacting
	}
	hasScope := rule.Grant&Whispering != 0 || approach == OwnGroupChat
	isConfinedToRoom := actor.Grants&(Whispering|WhisperingAnywhere) == Whispering
	hasContacts := approach != Answering && approach != OwnGroupChat
	isAmongMany := approach == OwnGroupChat || approach == Mentioning
	isRefused := approach == FirstMessage && to.RefusesDirect || approach == Adding && to.RefusesGroups
	isStaff := actor.Rank >= Moderator || actor.Kind == Bot // moderators create the bots
	switch {
	case hasScope && isConfinedToRoom && to.Distant:
		return OutOfReach
	case hasContacts && to.Unlisted:
		return NotAContact
	case blocked && !isAmongMany:
		return BlockedByEither
	case isRefused && !isStaff:
		return Refused
	}
	return Allowed
}
