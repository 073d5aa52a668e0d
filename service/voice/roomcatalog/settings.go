package roomcatalog

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	maxTopic     = 200  // code points
	maxRetention = 3650 // days

	// Idle timeout range in minutes. Below the minimum, a quiet listener would count as idle.
	minIdle, maxIdle = 5, 24 * 60
)

// settingsParams are a room's settings. Omitted fields are unchanged.
type settingsParams struct {
	// The display name.
	Title *string `json:"title,omitempty"`
	Topic *string `json:"topic,omitempty"`
	// Who may enter.
	Enter *string `json:"enter,omitempty" enum:"link,members,invited"`
	// With `enter: invited`, server moderators need a role of their own, like members. Owners and API keys do not.
	ExcludeModerators *bool `json:"excludeModerators,omitempty"`
	// Participants whom `enter` does not admit are removed. Otherwise those who were present before it changed stay.
	RemoveUnadmitted *bool `json:"removeUnadmitted,omitempty"`
	// A change of who can read the room adds a system message to its chat.
	AnnounceReaders *bool `json:"announceReaders,omitempty"`
	// Who joins as a speaker.
	Speak *string `json:"speak,omitempty" enum:"all,members,hosts"`
	// Message retention in days. -1 is forever, and 0 stores nothing.
	Keep *int `json:"keep,omitempty"`
	// The maximum number of participants. 0 means the server's limit.
	Limit *int `json:"limit,omitempty"`
	// Voice whispers: hidden from other participants, shown to all, or disabled.
	Asides *string `json:"asides,omitempty" enum:"hidden,shown,off"`
	// Who may play and add soundboard sounds.
	Sounds *string `json:"sounds,omitempty" enum:"all,members,hosts,off"`
	// Who may record the room: all speakers, speakers with an account, or hosts.
	Record *string `json:"record,omitempty" enum:"all,members,hosts"`
	// The audio bitrate cap per participant, 16 to 256 kbit/s. 0 means the default for ephemeral rooms.
	Quality *int `json:"quality,omitempty"`
	// Minutes of inactivity after which clients move a participant out, 5 to 1,440. 0 disables it.
	Idle *int `json:"idle,omitempty"`
	// The room that idle participants are moved to. If empty, they leave the call.
	IdleRoom *string `json:"idleRoom,omitempty"`
	// The heading under which the room list shows it, regardless of case. Only server moderators may create one.
	Category *string `json:"category,omitempty"`
	// The room has no voice or video. Participants are `serverMuted`.
	TextOnly *bool `json:"textOnly,omitempty"`
	// Only hosts and server moderators may post.
	Announcement *bool `json:"announcement,omitempty"`
	// Slow mode: the seconds that a user must wait between messages, up to 21,600. 0 disables it. Hosts and server
	// moderators are exempt.
	SlowMode *int `json:"slowMode,omitempty"`
	// The language that is spoken, as a BCP 47 tag, for captions and transcripts. If empty, the server's setting
	// applies.
	Language *string `json:"language,omitempty"`
	// Terms that the speech-to-text service should know, separated by commas, in up to 300 characters.
	Vocabulary *string `json:"vocabulary,omitempty"`
}

// apply validates the params and merges them into a room's settings.
func (r *Editor) apply(in settingsParams, name string, s roomdb.Settings) (roomdb.Settings, error) {
	if in.Title != nil {
		s.Title = strings.TrimSpace(*in.Title)
		if s.Title == name {
			s.Title = ""
		}
		if s.Title != "" {
			if err := identity.CheckTitle("title", s.Title); err != nil {
				return s, err
			}
		}
	}
	if in.Topic != nil {
		s.Topic = *in.Topic
		if n := utf8.RuneCountInString(s.Topic); n > maxTopic {
			return s, wire.Invalid("topic has %d characters, the maximum is %d", n, maxTopic)
		}
		for _, c := range s.Topic {
			if unicode.IsControl(c) {
				return s, wire.Invalid("topic contains the control character %U", c)
			}
		}
	}
	if in.Enter != nil {
		s.Enter = *in.Enter
	}
	if in.ExcludeModerators != nil {
		s.ExcludeModerators = *in.ExcludeModerators
	}
	if in.RemoveUnadmitted != nil {
		s.RemoveUnadmitted = *in.RemoveUnadmitted
	}
	if in.AnnounceReaders != nil {
		s.AnnounceReaders = *in.AnnounceReaders
	}
	if in.Speak != nil {
		s.Speak = *in.Speak
	}
	if in.Asides != nil {
		s.Asides = *in.Asides
	}
	if in.Sounds != nil {
		s.Sounds = *in.Sounds
	}
	if in.Record != nil {
		s.Record = *in.Record
	}
	if in.TextOnly != nil {
		s.TextOnly = *in.TextOnly
	}
	if in.Announcement != nil {
		s.Announcement = *in.Announcement
	}
	if err := cmp.Or(setCategory(in.Category, &s), setIdle(in, name, &s), setSpeech(in, &s)); err != nil {
		return s, err
	}
	upper := r.cfg.Occupancy.Limit()
	if upper == 0 {
		upper = maxRooms
	}
	if err := setWithin("slowMode", in.SlowMode, &s.SlowMode, 0, int(postdb.MaxCooldown.Seconds())); err != nil {
		return s, err
	}
	if err := setWithin("keep", in.Keep, &s.Keep, -1, maxRetention); err != nil {
		return s, err
	}
	if err := setWithin("limit", in.Limit, &s.Limit, 0, upper); err != nil || in.Quality == nil {
		return s, err
	}
	s.Quality = *in.Quality
	return s, r.CheckQuality(s.Quality)
}

// setIdle applies the idle settings.
func setIdle(in settingsParams, name string, s *roomdb.Settings) error {
	if in.IdleRoom != nil {
		s.IdleRoom = *in.IdleRoom
		switch {
		case s.IdleRoom == "":
		case s.IdleRoom == name:
			return wire.Invalid("idleRoom must be a different room")
		case room.IsCall(s.IdleRoom):
			return wire.Invalid("idleRoom cannot be a call")
		default:
			if err := identity.CheckIdentifier("idleRoom", s.IdleRoom); err != nil {
				return err
			}
		}
	}
	if in.Idle != nil && *in.Idle == 0 {
		s.IdleAfter = 0
		return nil
	}
	return setWithin("idle", in.Idle, &s.IdleAfter, minIdle, maxIdle)
}

// setWithin assigns wanted, if given, and checks its range.
func setWithin(field string, wanted, value *int, lower, upper int) error {
	if wanted == nil {
		return nil
	}
	*value = *wanted
	if *value < lower || *value > upper {
		return wire.Invalid("%s is %d, must be between %d and %d", field, *value, lower, upper)
	}
	return nil
}
