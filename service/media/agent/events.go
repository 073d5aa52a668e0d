package agent

import (
	"hubbub/api/identity"
	"hubbub/api/wire"
)

const (
	// Somebody has started or stopped speaking. It is in order with the audio, and goes only to connections with
	// `open_audio`.
	noticeSpeaking wire.Notice[speakingEvent] = "speaking"
	// The bot has read too slowly, and audio is missing at this point.
	noticeGap wire.Notice[audioGapEvent] = "audio_gap"
	// All audio that the bot has sent has been played.
	noticePlayed wire.Notice[audioPlayedEvent] = "audio_played"
	// Audio that the bot has sent will not be played.
	noticeDropped wire.Notice[audioDroppedEvent] = "audio_dropped"
)

type speakingEvent struct {
	// The participant's ID.
	Participant string        `json:"participant"`
	User        identity.User `json:"user"`
	// Identifies their frames, with `separate`.
	CSRC     uint32 `json:"csrc"`
	Speaking bool   `json:"speaking"`
}

type audioGapEvent struct {
	// In milliseconds.
	Duration int `json:"duration"`
}

type audioPlayedEvent struct {
	// How much has been played on this connection, in milliseconds.
	Played int `json:"played"`
}

type audioDroppedEvent struct {
	// In milliseconds.
	Duration int `json:"duration"`
	// `muted` includes a listener's role, a server mute and a timeout.
	Reason string `json:"reason" enum:"muted,not_in_room,queue_full"`
}
