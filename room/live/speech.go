package live

import (
	"context"
	"fmt"

	"hubbub/room"
	"hubbub/room/replica"
)

// SetSpeech replaces the language and vocabulary of the session's ephemeral room with what change returns for the
// present ones. It requires a host or an admin.
func (s *Seat) SetSpeech(ctx context.Context, admin bool, change func(room.Speech) (room.Speech, error)) error {
	own, info, err := s.State()
	if err != nil {
		return err
	}
	if own.Role != room.Host && !admin {
		return fmt.Errorf("%w: only hosts can set the language and vocabulary", room.ErrForbidden)
	}
	speech, err := change(info.Speech)
	if err != nil {
		return err
	}
	if info.Encrypted && speech.Vocabulary != "" {
		return fmt.Errorf("a vocabulary is %w", room.ErrNeedsPlaintext)
	}
	return s.execute(ctx, replica.Command{Kind: replica.SetSpeech, Speech: speech}, nil)
}

// LanguageOf returns the language that a participant speaks according to the local replica, or "".
func (rs *Rooms) LanguageOf(name, id string) (language string) {
	rs.read(name, func(state *replica.Replica) {
		p, _ := state.Room().Participant(id)
		language = state.Room().Info().Speech.LanguageOf(p)
	})
	return language
}
