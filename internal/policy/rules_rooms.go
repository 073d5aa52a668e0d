package policy

// Actions in and on rooms.
const (
	Enter        Action = "enter"
	Speak        Action = "speak"
	VoiceWhisper Action = "voice_whisper"
	PlaySounds   Action = "play_sounds"
	AddSounds    Action = "add_sounds"
	Invite       Action = "invite"
	Moderate     Action = "moderate"
	MuteInRoom   Action = "server_mute"
	Promote      Action = "promote"
	ManageRoom   Action = "manage_room"
	RevokeGrants Action = "revoke_grants"
	RemoveRoom   Action = "remove_room"
	AssignRoles  Action = "assign_roles"
	CreateRoom   Action = "create_room"
	ArrangeRooms Action = "arrange_rooms"
	TimeOut      Action = "time_out"
)

// Settings of rooms.
const (
	SoundsSetting   Setting = "sounds"
	InvitingSetting Setting = "inviting"
	CreationSetting Setting = "roomCreation"
)

var roomRules = []Rule{
	{Action: Enter, Verb: "enter this room", Kinds: Users, Role: Listener, Despite: Timeout | noVoice},
	{Action: Speak, Verb: "speak", Kinds: Users, Role: Speaker, Voiced: true},
	{
		Action:   VoiceWhisper,
		Verb:     "send voice whispers",
		Kinds:    Users,
		Grant:    Whispering,
		Contacts: true,
		Role:     Speaker,
		Present:  true,
		Voiced:   true,
	},
	{
		Action:  PlaySounds,
		Verb:    "use the soundboard",
		Kinds:   Users,
		Role:    Speaker,
		Present: true,
		Setting: SoundsSetting,
	},
	{Action: AddSounds, Verb: "add sounds", Kinds: Members, Role: Speaker, Setting: SoundsSetting, Despite: TextOnly},
	{
		Action: Invite, Verb: "invite to this room", Kinds: Users, Role: Listener, Present: true,
		Admits: true, Setting: InvitingSetting, Despite: TextOnly,
	},
	{Action: Moderate, Verb: "moderate this room", Kinds: Users, Role: Host, Despite: noVoice},
	{
		Action:  MuteInRoom,
		Verb:    "server mute a participant",
		Kinds:   Users,
		Role:    Host,
		Immune:  Moderator,
		Despite: noVoice,
	},
	{Action: Promote, Verb: "make speakers and hosts", Kinds: Users, Role: Host, Despite: TextOnly},
	{Action: ManageRoom, Verb: "manage this room", Kinds: Users, Role: Host, Conceals: true, Despite: noVoice},
	{
		Action:   AssignRoles,
		Verb:     "assign roles in this room",
		Kinds:    Users,
		Role:     Host,
		Conceals: true,
		Despite:  TextOnly,
	},
	{
		Action: RevokeGrants, Verb: "revoke the ways into this room", Kinds: Users, Role: Host, Conceals: true,
		Despite: Timeout | noVoice,
	},
	{Action: RemoveRoom, Verb: "delete this room", Kinds: Users, Role: Host, Conceals: true, Despite: TextOnly},
	{Action: CreateRoom, Verb: "create persistent rooms", Kinds: Members, Setting: CreationSetting},
	{Action: ArrangeRooms, Verb: "arrange the room list and create categories", Kinds: Users, Rank: Moderator},
	{Action: TimeOut, Verb: "manage timeouts", Kinds: Users, Rank: Moderator, Immune: Moderator},
}
