package policy

// Actor is everything about a user that the rules depend on, at one moment.
type Actor struct {
	Kind         Kind
	Rank         Rank // on the server
	Grants       Grant
	Restrictions Restriction // on the server, in the target's room, and towards the recipient
	BannedBy     Rank        // of whoever imposed the RoomBan
	Role         Role        // in the target's room
	Present      bool        // in that room
	// Visiting, unless Outsider, is the role that a stored host has for this visit, which may be lower. It decides
	// only what needs a speaker: they still manage the room.
	Visiting Role
	Paused   bool // a newcomer, while moderators have paused newcomers
	// Unadmitted means that the room would not admit this participant again, as after it has become private.
	Unadmitted bool
}

// RankInRoom returns the actor's rank in the target's room.
func (a Actor) RankInRoom() Rank {
	if a.Role == Host {
		return max(a.Rank, RoomHost)
	}
	return a.Rank
}

// IsBackend reports whether the actor is an API key, or has a token with `admin` that one has signed.
func (a Actor) IsBackend() bool {
	return a.Kind == APIKey || a.Kind == TokenUser && a.Rank >= Moderator
}

// Reach returns the highest rank whose users the actor may restrict, and whose decisions they may lift. Ranks apply
// among users: a backend acts for the operator, and so reaches all.
func (a Actor) Reach() Rank {
	if a.IsBackend() {
		return Owner
	}
	return a.RankInRoom()
}

// Kind is how an actor was authenticated. A rule has a set of them. The values are stored.
type Kind uint8

// Kinds of actors.
const (
	Visitor Kind = 1 << iota // not authenticated
	Guest
	TokenUser
	Account
	Bot
	APIKey

	Accounts = Account | Bot
	Members  = TokenUser | Accounts | APIKey
	Users    = Guest | Members
	Anyone   = Visitor | Users
	// Administrators can manage accounts. A token with `admin` moderates only rooms.
	Administrators = Accounts | APIKey
)

// Rank orders who may overrule whom. The values are stored and sent between nodes. 0 is unknown, and below all.
type Rank uint8

// Ranks. API keys and tokens with `admin` are moderators, with a greater [Actor.Reach].
const (
	Member Rank = iota + 1
	RoomHost
	Moderator
	Owner
)

// Role is what an actor is in a room, or would be on joining it.
type Role uint8

// Roles.
const (
	Outsider Role = iota // may not enter
	Listener
	Speaker
	Host
)

// Grant is a set of permissions from an actor's token.
type Grant uint8

// Grants.
const (
	ListingRooms Grant = 1 << iota // at least the one of an invitation
	ListingUsers
	Calling
	Whispering // at least within the room
	WhisperingAnywhere
	Renaming
	PlainAudio
)

// Restriction is a set of limits that others have put on an actor.
type Restriction uint8

// Restrictions. ServerMute, TextOnly and RoomBan concern only actions in that room, and Block only those with a
// recipient.
const (
	Timeout Restriction = 1 << iota
	ServerMute
	TextOnly
	RoomBan
	ServerBan // also a disabled or deleted account
	Block

	// noVoice are the restrictions that take only the voice.
	noVoice = ServerMute | TextOnly
)

// Setting names a choice of a host or an owner about who may do something. The values appear in the docs.
type Setting string

// Level is the value of a Setting.
type Level uint8

// Levels, each narrower than the one before.
const (
	Everyone Level = iota
	MembersOnly
	HostsOnly
	ModeratorsOnly
	Nobody
)

func (l Level) includes(a Actor) bool {
	switch l {
	case Everyone:
		return true
	case MembersOnly:
		return a.Kind&Members != 0 || a.RankInRoom() >= RoomHost
	case HostsOnly:
		return a.RankInRoom() >= RoomHost
	case ModeratorsOnly:
		return a.Rank >= Moderator
	case Nobody:
	}
	return false
}
