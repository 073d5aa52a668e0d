package policy

// Actions that take a room's audio elsewhere, or bring it in.
const (
	Record        Action = "record"
	StopRecording Action = "stop_recording"

	ReadCaptions     Action = "read_captions"
	SendCaptions     Action = "send_captions"
	CaptionOthers    Action = "caption_others"
	Transcribe       Action = "transcribe"
	UseSpeechService Action = "use_speech_service"

	TranscribeFromOutside Action = "transcribe_from_outside"

	Broadcast     Action = "broadcast"
	ViewBroadcast Action = "view_broadcast"
	EndBroadcast  Action = "end_broadcast"
	Stream        Action = "stream"
	UnmuteStream  Action = "unmute_stream"
	UseSession    Action = "use_session"

	Listen          Action = "listen"
	ListenAsProgram Action = "listen_as_program"
	ListenAsHost    Action = "listen_as_host"

	OpenAudio Action = "open_audio"

	SeePIN       Action = "see_pin"
	CallPhones   Action = "call_phones"
	RenameCaller Action = "rename_caller"
)

const (
	// RecordSetting says who may record a room.
	RecordSetting Setting = "record"
	// TranscriptionSetting says who may cause requests to the speech-to-text service.
	TranscriptionSetting Setting = "transcription"
	// GuestTranscriptionSetting is TranscriptionSetting without regard to rooms, and so at most MembersOnly. Any guest
	// can be a host, by opening a room.
	GuestTranscriptionSetting Setting = "transcription, for guests"
)

var mediaRules = []Rule{
	{
		Action: Record, Verb: "record this room", Kinds: Users, Role: Speaker, Present: true, Setting: RecordSetting,
		Despite: ServerMute,
	},
	{
		Action: StopRecording, Verb: "stop a recording", Kinds: Users, Role: Speaker, Present: true,
		Setting: RecordSetting, Despite: Timeout | noVoice,
	},

	{
		Action: ReadCaptions, Verb: "read captions", Kinds: Users, Role: Listener, Present: true,
		Despite: Timeout | noVoice,
	},
	{Action: SendCaptions, Verb: "send captions", Kinds: Users, Role: Speaker, Present: true},
	{Action: CaptionOthers, Verb: "caption other participants", Kinds: Users, Role: Host},
	// A request to the speech-to-text service needs the last, and one of the other two. Captions are how some users
	// listen, so a timeout keeps them.
	{
		Action: Transcribe, Verb: "have this room transcribed", Kinds: Users, Role: Listener, Present: true,
		Setting: TranscriptionSetting, Despite: Timeout | noVoice,
	},
	{
		Action: TranscribeFromOutside, Verb: "have this room transcribed for its broadcast", Kinds: Users,
		Role: Listener, Setting: TranscriptionSetting, Despite: Timeout | noVoice,
	},
	{
		Action: UseSpeechService, Verb: "use the speech-to-text service", Kinds: Users,
		Setting: GuestTranscriptionSetting, Despite: Timeout,
	},

	// A stream key, listen link or PIN works while its issuer may Broadcast.
	{Action: Broadcast, Verb: "create stream keys, listen links and PINs", Kinds: Users, Role: Host, Despite: TextOnly},
	{
		Action: ViewBroadcast, Verb: "see stream keys, the listen link and listeners", Kinds: Users, Role: Host,
		Despite: noVoice,
	},
	{
		Action: EndBroadcast, Verb: "revoke stream keys, listen links and PINs", Kinds: Users, Role: Host,
		Despite: Timeout | noVoice,
	},
	{Action: Stream, Verb: "stream into this room", Kinds: Members, Role: Speaker},
	{Action: UnmuteStream, Verb: "unmute a stream", Kinds: Users, Role: Host},
	{Action: UseSession, Verb: "update or end a WHIP or WHEP session by its URL", Kinds: Anyone, Despite: Timeout},

	// A player with an access token needs Listen, and one of the other two unless the listen link is on.
	{
		Action: Listen, Verb: "listen from outside while the listen link is on", Kinds: Members, Role: Listener,
		Despite: Timeout | noVoice,
	},
	{
		Action: ListenAsProgram, Verb: "listen from outside with a backend's or bot's token", Kinds: TokenUser | Bot,
		Role: Listener, Despite: Timeout | noVoice,
	},
	{
		Action: ListenAsHost, Verb: "listen from outside while the listen link is off", Kinds: Members, Role: Host,
		Despite: Timeout | noVoice,
	},

	// What the agent hears and says is decided when it joins, as for anyone.
	{
		Action: OpenAudio, Verb: "act as a voice agent",
		Kinds: TokenUser | Bot, Grant: PlainAudio, Despite: Timeout | noVoice,
	},

	// A PIN is an invitation, so it also needs Invite unless any guest can join the room.
	{Action: SeePIN, Verb: "see this room's PIN", Kinds: Users, Role: Listener, Present: true, Despite: TextOnly},
	{Action: CallPhones, Verb: "place phone calls", Kinds: Members, Role: Host, Despite: TextOnly},
	{Action: RenameCaller, Verb: "name a phone caller", Kinds: Users, Role: Host},
}
