package policy

// Actions on messages and files. Which conversations a user can read is decided by their membership, and by the
// admission to a room.
const (
	Read             Action = "read"
	RemoveOwn        Action = "remove_own"
	Write            Action = "write"
	Whisper          Action = "whisper"
	OpenDirect       Action = "open_direct"
	CreateGroupChat  Action = "create_group_chat"
	Chat             Action = "chat"
	PostInRoom       Action = "post_in_room"
	ModerateMessages Action = "moderate_messages"
	SetCommands      Action = "set_commands"
)

// AnnouncementSetting limits posting in a room to its hosts.
const AnnouncementSetting Setting = "announcement"

var chatRules = []Rule{
	{Action: Read, Verb: "read, search, translate and download", Kinds: Users, Despite: Timeout},
	{Action: RemoveOwn, Verb: "delete their own messages and files", Kinds: Users, Despite: Timeout | Block},
	{Action: Write, Verb: "write, edit, react and upload", Kinds: Users},
	{Action: Whisper, Verb: "send whispers and direct messages", Kinds: Users, Grant: Whispering},
	{Action: OpenDirect, Verb: "open a direct conversation", Kinds: Users, Grant: Whispering, Despite: Timeout | Block},
	{Action: CreateGroupChat, Verb: "create group chats", Kinds: Members},
	{
		Action: Chat, Verb: "chat in this room", Kinds: Users, Role: Listener, Present: true,
		Setting: AnnouncementSetting, Despite: noVoice,
	},
	{
		Action: PostInRoom, Verb: "post in this room", Kinds: Users, Role: Listener,
		Setting: AnnouncementSetting, Despite: noVoice,
	},
	{
		Action: ModerateMessages, Verb: "pin, mention everyone, and delete others' messages and sounds", Kinds: Users,
		Role: Host, Despite: noVoice,
	},
	{Action: SetCommands, Verb: "set commands", Kinds: Bot},
}
