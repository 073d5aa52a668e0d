package policy

// Actions of every client.
const (
	Discover    Action = "discover"
	Attend      Action = "attend"
	SetOwnRules Action = "set_own_rules"
	Rename      Action = "rename"
	ListRooms   Action = "list_rooms"
	ListUsers   Action = "list_users"
	Call        Action = "call"
	ManageCalls Action = "manage_calls"
)

var sessionRules = []Rule{
	{Action: Discover, Verb: "read public information, sign up and sign in", Kinds: Anyone, Despite: ^Restriction(0)},
	{Action: Attend, Verb: "connect, join, listen and watch", Kinds: Users, Despite: Timeout},
	{
		Action: SetOwnRules, Verb: "block users, leave rooms, and set a status, privacy or a remote control",
		Kinds: Users, Despite: Timeout,
	},
	{Action: Rename, Verb: "change a participant's own name", Kinds: Users, Grant: Renaming},
	{Action: ListRooms, Verb: "list rooms", Kinds: Users, Grant: ListingRooms, Despite: Timeout},
	{Action: ListUsers, Verb: "list users", Kinds: Users, Grant: ListingUsers, Despite: Timeout},
	{Action: Call, Verb: "place calls", Kinds: Users, Grant: Calling, Contacts: true},
	{Action: ManageCalls, Verb: "start and end calls between users", Kinds: APIKey},
}
