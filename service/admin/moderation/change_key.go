package moderation

import (
	"cmp"
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

type changeKeyParams struct {
	// Derived from the room's current key, as in `join`.
	KeyID string `json:"keyId"`
	// Derived from the new key.
	NewKeyID string `json:"newKeyId"`
	// The new key, encrypted for the caller and each recipient.
	Commit string `json:"commit"`
	// The replaced keys, encrypted with the new one.
	History string `json:"history"`
	// The IDs of the participants who stay, besides the caller.
	Recipients []string `json:"recipients"`
	// The ID of a participant to remove, as `moderate` does.
	Participant string `json:"participant,omitempty"`
}

// Validate implements [caller.Validating].
func (in changeKeyParams) Validate() error {
	if len(in.Recipients) > room.MaxEncrypted {
		return wire.TooLarge("recipients has %d entries, must be at most %d", len(in.Recipients), room.MaxEncrypted)
	}
	if err := cmp.Or(
		caller.CheckOpaque("keyId", in.KeyID, caller.MaxKeyID),
		caller.CheckOpaque("newKeyId", in.NewKeyID, caller.MaxKeyID),
		caller.CheckOpaque("commit", in.Commit, caller.MaxCommit),
		caller.CheckOpaque("history", in.History, caller.MaxKeyHistory),
	); err != nil {
		return err
	}
	return nil
}

// changeKey replaces the key of the caller's end-to-end encrypted room, and so its link. Participants who are not
// recipients are removed. It is for hosts, and tokens with `admin`. Of concurrent calls, all but the first are 409.
func (s *Service) changeKey(ctx context.Context, c caller.Request, in changeKeyParams) (any, error) {
	name := c.Seat.Room()
	if name != "" && !c.Seat.Encrypted() {
		return nil, room.ErrNotEncrypted
	}
	q := room.KeyChangeRequest{
		Admin: c.RankIn(name) >= policy.Moderator,
		KeyID: in.KeyID, NewKeyID: in.NewKeyID, Commit: in.Commit, History: in.History,
	}
	var excluded []string
	for _, p := range c.Seat.Participants() {
		if p.ID == in.Participant {
			q.Remove = p.ID
		}
		if slices.Contains(in.Recipients, p.ID) {
			q.Recipients = append(q.Recipients, p.ID)
		} else if p.User != c.User.ID {
			excluded = append(excluded, p.User)
		}
	}
	// Leaving someone out removes them, so it takes the same rank.
	ranks := s.cfg.Ranks(ctx, excluded...)
	for _, user := range excluded {
		if err := c.May(policy.Moderate, caller.Target{Room: name, Rank: ranks[user]}); err != nil {
			return nil, err
		}
	}
	if err := s.cfg.SeatOf(c.Seat).ChangeKey(ctx, q); err != nil {
		return nil, err
	}
	c.LogAction("room link changed", "room", name, "by", c.User.ID, "removed", len(excluded))
	return moderationResult{Unsaved: s.cfg.SeatOf(c.Seat).Unsaved()}, nil
}
