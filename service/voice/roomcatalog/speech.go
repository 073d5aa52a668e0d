package roomcatalog

import (
	"context"

	"hubbub/api/caller"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

func speechOf(s roomdb.Settings) room.Speech {
	return room.Speech{Language: s.Language, Vocabulary: s.Vocabulary}
}

// setSpeech applies the language and vocabulary.
func setSpeech(in settingsParams, s *roomdb.Settings) error {
	speech, err := caller.ChangeSpeech(speechOf(*s), in.Language, in.Vocabulary)
	s.Language, s.Vocabulary = speech.Language, speech.Vocabulary
	return err
}

// SetSpeech changes a persistent room's language and vocabulary, unless they are nil, as change_room does.
func (r *Editor) SetSpeech(
	ctx context.Context, c caller.Caller, name string, language, vocabulary *string,
) (caller.Continuation, error) {
	return r.changeSettings(ctx, c, name, settingsParams{Language: language, Vocabulary: vocabulary})
}
