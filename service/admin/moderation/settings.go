package moderation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/internal/policy"
	"hubbub/room"
)

type lockParams struct {
	caller.RoomParams

	Locked bool `json:"locked"`
}

// lock locks or unlocks a room for new participants. It requires a host or a token with `admin`.
func (s *Service) lock(ctx context.Context, c caller.Request, in lockParams) (any, error) {
	return s.set(ctx, c, in.RoomParams, in.Locked, room.Lock, room.Unlock)
}

type allowInvitingParams struct {
	caller.RoomParams

	Allowed bool `json:"allowed"`
}

// allowInviting sets whether all participants may invite, or only hosts. It requires a host or a token with `admin`.
func (s *Service) allowInviting(ctx context.Context, c caller.Request, in allowInvitingParams) (any, error) {
	return s.set(ctx, c, in.RoomParams, in.Allowed, room.OpenInvites, room.CloseInvites)
}

// set changes a setting of a room.
func (s *Service) set(
	ctx context.Context, c caller.Request, in caller.RoomParams, wanted bool, on, off room.Action,
) (any, error) {
	action := off
	if wanted {
		action = on
	}
	return s.apply(ctx, c, in, "", room.ModerationRequest{Action: action}, "")
}

type setQualityParams struct {
	// The audio bitrate cap per participant in kbit/s, 16 to 256; 0 selects the default of 128.
	Quality int `json:"quality"`
}

// setQuality sets the current room's audio bitrate cap: low for poor networks, high for music. It requires a host or a
// token with `admin`.
func (s *Service) setQuality(ctx context.Context, c caller.Request, in setQualityParams) (any, error) {
	name := c.Seat.Room()
	if s.isPersistent(name) {
		return c.WithDatabase(ctx, func(ctx context.Context) (caller.Continuation, error) {
			return s.cfg.Quality.SetQuality(ctx, c.Caller, name, in.Quality)
		})
	}
	if err := s.cfg.Quality.CheckQuality(in.Quality); err != nil {
		return nil, err
	}
	if err := s.cfg.SeatOf(c.Seat).SetQuality(ctx, in.Quality, c.RankIn(name) >= policy.Moderator); err != nil {
		return nil, err
	}
	return struct{}{}, nil
}

type captionSettingsParams struct {
	// The language that is spoken, as a BCP 47 tag, for captions and transcripts. If empty, the server's setting
	// applies.
	Language *string `json:"language,omitempty"`
	// Terms that the speech-to-text service should know, separated by commas, in up to 300 characters.
	Vocabulary *string `json:"vocabulary,omitempty"`
}

// setCaptionSettings sets the current room's language and vocabulary, which guide captions and transcripts. Omitted
// fields are unchanged. It requires a host or a token with `admin`.
func (s *Service) setCaptionSettings(ctx context.Context, c caller.Request, in captionSettingsParams) (any, error) {
	name := c.Seat.Room()
	if s.isPersistent(name) {
		return c.WithDatabase(ctx, func(ctx context.Context) (caller.Continuation, error) {
			return s.cfg.SetSpeech(ctx, c.Caller, name, in.Language, in.Vocabulary)
		})
	}
	admin := c.RankIn(name) >= policy.Moderator
	err := s.cfg.SeatOf(c.Seat).SetSpeech(ctx, admin, func(now room.Speech) (room.Speech, error) {
		return caller.ChangeSpeech(now, in.Language, in.Vocabulary)
	})
	if err != nil {
		return nil, err
	}
	return struct{}{}, nil
}
