package roomdb

import (
	"strconv"
	"strings"
)

// settingsColumns lists the columns of Settings, in the order of fields. A new setting is added to both.
const settingsColumns = "title, topic, enter, speak, keep, places, asides, quality, idle_after, idle_room, sounds, record, " +
	"category, list_position, text_only, announcement, slow_mode, language, vocabulary, protect_creator, exclude_moderators, " +
	"remove_unadmitted, announce_readers"

// fields returns pointers to the settings, for use as scan targets or as query arguments.
func (s *Settings) fields() []any {
	return []any{
		&s.Title, &s.Topic, &s.Enter, &s.Speak, &s.Keep, &s.Limit, &s.Asides, &s.Quality, &s.IdleAfter, &s.IdleRoom,
		&s.Sounds, &s.Record,
		&s.Category, &s.Position, &s.TextOnly, &s.Announcement, &s.SlowMode, &s.Language, &s.Vocabulary,
		&s.ProtectCreator,
		&s.ExcludeModerators, &s.RemoveUnadmitted, &s.AnnounceReaders,
	}
}

// settingsPlaceholders returns one placeholder per column, numbered from first.
func settingsPlaceholders(first int) string {
	placeholders := make([]string, strings.Count(settingsColumns, ",")+1)
	for i := range placeholders {
		placeholders[i] = "$" + strconv.Itoa(first+i)
	}
	return strings.Join(placeholders, ", ")
}
