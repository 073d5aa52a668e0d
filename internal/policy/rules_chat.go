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
	ManageEmoji      Action = "manage_emoji"

	SkipSlowMode        Action = "skip_slow_mode"
	PurgeEverywhere     Action = "purge_everywhere"
	RemoveFromGroupChat Action = "remove_from_group_chat"
	Report              Action = "report"
	ReviewRoomReports   Action = "review_room_reports"
	ReviewReports       Action = "review_reports"
)

// AnnouncementSetting limits posting in a room to its hosts.
const AnnouncementSetting Setting = "announcement"

var chatRules = []Rule{
	{Action: Read, Verb: "read, search, translate and download", Kinds: Users, Despite: Timeout},
	{Action: RemoveOwn, Verb: "delete their own messages and files", Kinds: Users, Despite: Timeout | Block},
	{Action: Write, Verb: "write, edit, react and upload", Kinds: Users},
	{Action: Whisper, Verb: "send whispers and direct messages", Kinds: Users, Grant: Whispering, Contacts: true},
	{
		Action: OpenDirect, Verb: "open a direct conversation", Kinds: Users, Grant: Whispering, Contacts: true,
		Despite: Timeout | Block,
	},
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
		Action: ModerateMessages, Verb: "pin, mention everyone, and delete others' messages, reactions and sounds",
		Kinds: Users, Role: Host, Despite: noVoice,
	},
	{Action: SkipSlowMode, Verb: "post without waiting in slow mode", Kinds: Users, Role: Host, Despite: noVoice},
	{Action: PurgeEverywhere, Verb: "delete a user's recent messages in all rooms", Kinds: Users, Rank: Moderator},
	{Action: RemoveFromGroupChat, Verb: "remove members from a group chat that they own", Kinds: Users},
	{Action: Report, Verb: "report messages and users", Kinds: Users, Despite: Timeout | Block},
	{Action: ReviewRoomReports, Verb: "review this room's reports", Kinds: Users, Role: Host, Despite: noVoice},
	{Action: ReviewReports, Verb: "review all reports", Kinds: Users, Rank: Moderator},
	{Action: ManageEmoji, Verb: "manage custom emoji", Kinds: Users, Rank: Moderator},
	{Action: SetCommands, Verb: "set commands", Kinds: Bot},
}
