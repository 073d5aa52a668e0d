package policy

import "slices"

// posting are the actions that put a user's words before others, or ring them.
var posting = []Action{Write, Whisper, CreateGroupChat, Chat, PostInRoom, Call, CreateRoom, AddSounds}

// IsPosting reports whether an action counts against a newcomer's posting rate.
func (a Action) IsPosting() bool { return slices.Contains(posting, a) }

// whilePaused is what a paused newcomer may do beyond what a timeout leaves: use their voice, and keep order. A request
// among these that publishes text or adds a member also needs Write.
var whilePaused = []Action{
	Speak,
	VoiceWhisper,
	PlaySounds,
	Record,
	Stream,
	UnmuteStream,
	Broadcast,
	ViewBroadcast,
	SeePIN,
	CallPhones,
	Moderate,
	MuteInRoom,
	Promote,
	ManageRoom,
	AssignRoles,
	RemoveRoom,
	ModerateMessages,
	SkipSlowMode,
	RemoveFromGroupChat,
	ReviewRoomReports,
}

// IsPaused reports whether a rule's action is denied to a paused newcomer. A new action is, unless a timeout leaves it.
func (r Rule) IsPaused() bool {
	isForNewcomers := r.Kinds&(Guest|Account) != 0 && r.Rank <= Member
	return isForNewcomers && r.Despite&Timeout == 0 && !slices.Contains(whilePaused, r.Action)
}
