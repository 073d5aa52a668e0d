package roomcatalog

import (
	"encoding/json"
	"fmt"
	"strings"

	"hubbub/internal/storage/person"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// changesObject is a RoomChanges of the protocol: the new value of each changed setting.
type changesObject struct {
	settingsParams
}

// changeEntry returns the audit log entry for a change of a room's settings.
func changeEntry(by person.Person, before, after roomdb.Settings) (roomdb.AuditRecord, error) {
	// The summary lists free text last: clients rely on that to display entries without changes.
	var summary []string
	changes := changesObject{settingsParams{
		Enter:             ifChanged(&summary, "enter", before.Enter, after.Enter),
		Speak:             ifChanged(&summary, "speak", before.Speak, after.Speak),
		Keep:              ifChanged(&summary, "keep", before.Keep, after.Keep),
		Limit:             ifChanged(&summary, "limit", before.Limit, after.Limit),
		Asides:            ifChanged(&summary, "asides", before.Asides, after.Asides),
		Sounds:            ifChanged(&summary, "sounds", before.Sounds, after.Sounds),
		Record:            ifChanged(&summary, "record", before.Record, after.Record),
		Quality:           ifChanged(&summary, "quality", before.Quality, after.Quality),
		Idle:              ifChanged(&summary, "idle", before.IdleAfter, after.IdleAfter),
		IdleRoom:          ifChanged(&summary, "idleRoom", before.IdleRoom, after.IdleRoom),
		TextOnly:          ifChanged(&summary, "textOnly", before.TextOnly, after.TextOnly),
		Announcement:      ifChanged(&summary, "announcement", before.Announcement, after.Announcement),
		SlowMode:          ifChanged(&summary, "slowMode", before.SlowMode, after.SlowMode),
		ExcludeModerators: ifChanged(&summary, "excludeModerators", before.ExcludeModerators, after.ExcludeModerators),
		RemoveUnadmitted:  ifChanged(&summary, "removeUnadmitted", before.RemoveUnadmitted, after.RemoveUnadmitted),
		AnnounceReaders:   ifChanged(&summary, "announceReaders", before.AnnounceReaders, after.AnnounceReaders),
		Language:          ifChanged(&summary, "language", before.Language, after.Language),
		Category:          ifChanged(&summary, "category", before.Category, after.Category),
		Title:             ifChanged(&summary, "title", before.Title, after.Title),
		Topic:             ifChanged(&summary, "topic", before.Topic, after.Topic),
		Vocabulary:        ifChanged(&summary, "vocabulary", before.Vocabulary, after.Vocabulary),
	}}
	encoded, err := json.Marshal(changes)
	if err != nil {
		return roomdb.AuditRecord{}, fmt.Errorf("encode changed room settings: %w", err)
	}
	return roomdb.AuditRecord{
		By:      by,
		Action:  "change",
		Detail:  shorten(strings.Join(summary, ", ")),
		Changes: string(encoded),
		At:      nowMillis(),
	}, nil
}

// ifChanged returns a setting's new value and appends it to summary, or returns nil if the setting
// is unchanged.
func ifChanged[T comparable](summary *[]string, name string, from, to T) *T {
	if from == to {
		return nil
	}
	*summary = append(*summary, fmt.Sprintf("%s: %v", name, to))
	return &to
}

// decodeChanges decodes the Changes of a stored entry. It returns nil for an entry without any.
func decodeChanges(stored string) (changes *changesObject, err error) {
	if stored == "" {
		return nil, nil
	}
	if err := json.Unmarshal([]byte(stored), &changes); err != nil {
		return nil, fmt.Errorf("decode changed room settings: %w", err)
	}
	return changes, nil
}
