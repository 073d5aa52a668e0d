package policy

// Actions that take a room's audio elsewhere, or bring it in.
const (
	Record        Action = "record"
	StopRecording Action = "stop_recording"
	SendCaptions  Action = "send_captions"
	Broadcast     Action = "broadcast"
	ViewBroadcast Action = "view_broadcast"
	EndBroadcast  Action = "end_broadcast"
	CallPhones    Action = "call_phones"
)

// RecordSetting says who may record a room.
const RecordSetting Setting = "record"

var mediaRules = []Rule{
	{
		Action: Record, Verb: "record this room", Kinds: Users, Role: Speaker, Present: true, Setting: RecordSetting,
		Despite: ServerMute,
	},
	{
		Action: StopRecording, Verb: "stop a recording", Kinds: Users, Role: Speaker, Present: true,
		Setting: RecordSetting, Despite: Timeout | noVoice,
	},
	{Action: SendCaptions, Verb: "send captions", Kinds: Users, Role: Listener, Present: true, Despite: noVoice},
	{Action: Broadcast, Verb: "create stream keys, listen links and PINs", Kinds: Users, Role: Host, Despite: TextOnly},
	{Action: ViewBroadcast, Verb: "see stream keys and the listen link", Kinds: Users, Role: Host, Despite: noVoice},
	{
		Action: EndBroadcast, Verb: "revoke stream keys, listen links and PINs", Kinds: Users, Role: Host,
		Despite: Timeout | noVoice,
	},
	{Action: CallPhones, Verb: "place phone calls", Kinds: Members, Role: Host},
}
