package soundboard

import (
	"context"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// fakeUploads has the metadata of files, by ID.
type fakeUploads struct {
	Uploads

	files map[string]filedb.Stored
}

func (u fakeUploads) Get(_ context.Context, id string) (filedb.Stored, error) {
	file, found := u.files[id]
	if !found {
		return file, filedb.ErrNotFound
	}
	return file, nil
}

// openRooms makes every room persistent and admits everyone.
type openRooms struct {
	Rooms
	Access
}

func (openRooms) Find(string) (roomdb.Room, bool)                     { return roomdb.Room{}, true }
func (openRooms) Admit(string, identity.Identity, netip.Prefix) error { return nil }

// codeOf returns the code of a protocol error, or 0 for nil.
func codeOf(t *testing.T, err error) int {
	t.Helper()
	if err == nil {
		return 0
	}
	var refusal *wire.Error
	require.ErrorAs(t, err, &refusal)
	return refusal.Code
}

func TestSoundMustBeOwnSmallUnattachedUpload(t *testing.T) {
	t.Parallel()
	s := &Sounds{cfg: Config{Uploads: fakeUploads{files: map[string]filedb.Stored{
		"foreign":  {Owner: "ben"},
		"attached": {Owner: "ada", Conversation: 1},
		"large":    {Owner: "ada", File: filedb.File{Size: MaxSize + 1}},
	}}}}
	for id, want := range map[string]int{"missing": 404, "foreign": 404, "attached": 404, "large": 413} {
		assert.Equal(t, want, codeOf(t, s.checkFile(t.Context(), id, "ada")), id)
	}
}

func TestNoSoundsAreAddedWithoutUploads(t *testing.T) {
	t.Parallel()
	s := &Sounds{cfg: Config{Rooms: openRooms{}, Access: openRooms{}}}
	_, err := s.add(t.Context(), caller.Caller{}, addParams{Room: "tea", File: "f", Name: "Bell", Emoji: "🔔"})
	assert.Equal(t, 503, codeOf(t, err))
	assert.NotPanics(t, s.sweep)
}
