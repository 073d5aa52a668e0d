package caption

import (
	"cmp"
	"context"
	"errors"
	"time"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
)

const (
	// Rate limit for being the first in a room to turn captions on, per network. Everyone is notified each time.
	startInterval, startBurst = 10 * time.Second, 10
	// Rate limits for captions from clients, per second, with a burst of twice that.
	captionsPerUser, captionsPerNetwork, partialsPerRoom = 5, 25, 20

	maxID = 32 // code points
	// maxCiphertext has room for stt.MaxText characters of four bytes each.
	maxCiphertext = 2800
)

// Problems of the speech-to-text service.
const (
	problemSlow   = "slow"
	problemFailed = "failed"
)

// Causes of problemFailed other than the service.
const (
	causeQuota      = "quota"
	causeNotAllowed = "not_allowed"
)

const (
	// The text of a participant's speech. Only for clients that have turned `captions` on.
	noticeCaption wire.Notice[captionEvent] = "caption"
	// The server's captions are late or missing. Repeated with later utterances while this lasts.
	noticeProblem wire.Notice[problemEvent] = "caption_problem"
)

// captionEvent is a Caption of the protocol: the text of one utterance.
type captionEvent struct {
	// A caption replaces an earlier one with the same ID.
	ID string `json:"id"`
	// The speaker's participant ID. They may have left since.
	Participant string        `json:"participant"`
	User        identity.User `json:"user"`
	// One line. In an end-to-end encrypted room it is encrypted.
	Text string `json:"text"`
	// False while the utterance continues.
	Final bool `json:"final"`
	// When the utterance began, or when the server got it from a client, in Unix milliseconds.
	Time int64 `json:"time"`
	// In milliseconds. Absent in captions from clients.
	Duration int64 `json:"duration,omitempty"`
	// A BCP 47 language tag, if the sender, the speaker or the room has named one.
	Language string `json:"language,omitempty"`
	// Who sent it. Absent if the server transcribed it.
	By *identity.User `json:"by,omitempty"`
}

// problemEvent is a CaptionProblem of the protocol: the speech-to-text service is slow, has failed, or may not be used.
type problemEvent struct {
	Problem string `json:"problem" enum:"slow,failed"`
	// Why it has `failed`, if the service is not at fault: a `quota` is used up, or this user is `not_allowed` to have
	// the room transcribed, and nobody else does. The latter is not repeated.
	Cause string `json:"cause,omitempty" enum:"quota,not_allowed"`
	// A speaker who is affected, or the recipient for `not_allowed`.
	Participant string `json:"participant"`
}

// Seat is what captions need of the caller's seat in addition to [caller.Seat]. Its methods take the room's lock, and do
// not wait for the network.
type Seat interface {
	// Captions returns the demand for captions in the current room.
	Captions() room.Captions
	// WatchCaptions starts or stops sending the room's captions to the session. It fails outside a room. announced
	// waits until the room's state shows a new demand. The session causes transcription while permit allows it, and never
	// if that is nil.
	WatchCaptions(watch bool, permit live.Permit) (announced func(context.Context) error, err error)
	// SendCaption sends what compose returns to the viewers on all nodes, or returns its error. compose runs under the
	// room's lock, and must not block.
	SendCaption(compose func(own room.Participant, model *room.Room) (live.Caption, error)) error
}

type captionsParams struct {
	Enabled bool `json:"enabled"`
}

// captions turns the `caption` notifications of the current room on or off. While anyone has them on, the room has
// `captions`, and a server with a speech-to-text service transcribes it, if its `transcription` setting includes one of
// them. Repeat it after each `join`.
func (s *Service) captions(ctx context.Context, c caller.Caller, in captionsParams) (caller.Continuation, error) {
	name := c.Seat.Room()
	if in.Enabled && name != "" && !s.cfg.SeatOf(c.Seat).Captions().Wanted {
		if wait := s.starts.Admit(c.Received, roomNetwork{name, c.QuotaKey.Network}); wait > 0 {
			return nil, wire.RateLimited(wait)
		}
	}
	announced, err := s.cfg.SeatOf(c.Seat).WatchCaptions(in.Enabled, s.permitOf(c))
	if err != nil {
		return nil, err
	}
	return func() (any, error) { return struct{}{}, announced(ctx) }, nil
}

// permitOf returns the check whether a viewer may cause transcription, or nil in a call and without a speech-to-text
// service. It notifies the viewer when that leaves them without the server's captions.
func (s *Service) permitOf(c caller.Caller) live.Permit {
	if s.cfg.Transcribe == nil || room.IsCall(c.Seat.Room()) {
		return nil
	}
	var allowed, notified bool
	return func(seat *live.Seat) bool {
		own, info, err := seat.State()
		if err != nil {
			return allowed // the session is resuming, or the room is recovering
		}
		c.Seat = seat // a resumed session has another
		allowed = c.May(policy.Transcribe, caller.Target{}) == nil &&
			c.May(policy.UseSpeechService, caller.Target{}) == nil
		missing := !allowed && !info.Captions.Transcribing && !info.Encrypted
		if missing && !notified {
			seat.Notify(noticeProblem.Frame(
				problemEvent{Problem: problemFailed, Cause: causeNotAllowed, Participant: own.ID}))
		}
		notified = missing
		return allowed
	}
}

type sendParams struct {
	// Up to 500 characters.
	Text string `json:"text"`
	// Names the utterance, in up to 32 characters, so that a later caption can replace this one.
	ID string `json:"id,omitempty"`
	// The utterance continues. It needs an `id`, and a busy room drops it.
	Partial bool `json:"partial,omitempty"`
	// A BCP 47 language tag.
	Language string `json:"language,omitempty"`
	// The speaker, by default the caller. Naming another needs a host or a token with `admin`.
	Participant string `json:"participant,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in sendParams) Escalation(c caller.Caller) policy.Action {
	if own, _ := c.Seat.Participant(); in.Participant != "" && in.Participant != own.ID {
		return policy.CaptionOthers
	}
	return ""
}

// sendCaption sends a caption to those in the room who have captions on. It is not stored. The speaker must be allowed
// to speak.
func (s *Service) sendCaption(_ context.Context, c caller.Caller, in sendParams) (caller.Continuation, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if wait := s.byUser.Admit(c.Received, c.User.ID); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	if wait := s.byNetwork.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	err := s.cfg.SeatOf(c.Seat).SendCaption(func(own room.Participant, model *room.Room) (live.Caption, error) {
		speaker, err := speakerOf(in.Participant, own, model)
		if err != nil {
			return live.Caption{}, err
		}
		// The server cannot know whether a call is encrypted, so its two sides reject the wrong form.
		encrypted := model.Encrypted() || room.IsCall(model.Info().Name) && room.IsCiphertext(in.Text)
		text, err := textOf(in.Text, encrypted)
		if err != nil {
			return live.Caption{}, err
		}
		if in.Partial && s.partials.Admit(c.Received, model.Info().Name) > 0 {
			return live.Caption{}, errDropped
		}
		frame := noticeCaption.Frame(captionEvent{
			ID:          own.ID + ":" + cmp.Or(in.ID, identity.NewID()),
			Participant: speaker.ID,
			User:        userOf(speaker),
			Text:        text,
			Final:       !in.Partial,
			Time:        c.Received.UnixMilli(),
			Language:    in.Language,
			By:          new(userOf(own)),
		})
		return live.Caption{
			Users: []string{speaker.User, own.User}, Frame: frame, Draft: in.ID, Partial: in.Partial,
		}, nil
	})
	if errors.Is(err, errDropped) {
		return nil, nil
	}
	return nil, err
}

// errDropped is not reported, since the final caption replaces a partial one anyway.
var errDropped = errors.New("partial caption dropped")

func (in sendParams) check() error {
	if n := utf8.RuneCountInString(in.ID); n > maxID {
		return wire.Invalid("id has %d characters, must be at most %d", n, maxID)
	}
	if in.Partial && in.ID == "" {
		return wire.Invalid("a partial caption needs an id")
	}
	if err := caller.CheckLanguage("language", in.Language); err != nil {
		return err
	}
	return nil
}

// speakerOf returns whom a participant captions. A muted speaker is accepted, because the text follows the speech: with
// push-to-talk, the last words always arrive after the mute.
func speakerOf(id string, own room.Participant, model *room.Room) (room.Participant, error) {
	speaker := own
	if id != "" && id != own.ID {
		var here bool
		switch speaker, here = model.Participant(id); {
		case model.Encrypted():
			return speaker, caller.NeedsPlaintext("captioning another participant")
		case room.IsCall(model.Info().Name):
			return speaker, wire.Conflict("in a call, each side captions only its own speech")
		case !here:
			return speaker, room.ErrNotFound
		}
	}
	if speaker.Role == room.Listener {
		return speaker, wire.Forbidden("listeners have no captions")
	}
	return speaker, cmp.Or(own.CheckVoice(), speaker.CheckVoice())
}

func textOf(text string, encrypted bool) (string, error) {
	if encrypted {
		if !room.IsCiphertext(text) {
			return "", caller.NeedsPlaintext("an unencrypted caption")
		}
		if err := caller.CheckOpaque("text", text[len(room.CiphertextPrefix):], maxCiphertext); err != nil {
			return "", err
		}
		return text, nil
	}
	if n := utf8.RuneCountInString(text); n > stt.MaxText {
		return "", wire.TooLarge("text has %d characters, must be 1 to %d", n, stt.MaxText)
	}
	if text = stt.OneLine(text); text == "" {
		return "", wire.Invalid("text is empty, must be 1 to %d characters", stt.MaxText)
	}
	return text, nil
}

func userOf(p room.Participant) identity.User { return identity.User{ID: p.User, Name: p.Name} }
