package room_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
)

func roomWithKey(t *testing.T, keyID string, users ...string) (*room.Room, room.Config) {
	t.Helper()
	var serial uint32
	cfg := room.Config{
		History: 10, NewCSRC: func() uint32 { serial++; return serial },
		NewID: func() string { serial++; return keyID + users[0] + strconv.Itoa(int(serial)) },
	}
	r := room.New("tea", time.Time{}, cfg)
	for _, user := range users {
		_, _, err := r.Join(time.Time{},
			room.JoinRequest{User: user, Role: room.Speaker, KeyID: keyID, KeyPackage: user})
		require.NoError(t, err)
	}
	return r, cfg
}

func TestEncryptionSurvivesSnapshot(t *testing.T) {
	r, cfg := roomWithKey(t, "key", "ada", "bea")
	_, err := r.RotateKeys(time.Time{}, room.Keys{Epoch: 1, Commit: "commit"})
	require.NoError(t, err)

	restored := room.Restore(r.Export(), cfg)
	require.Equal(t, r.Info(), restored.Info())
	require.Equal(t, r.Participants(), restored.Participants())
	require.ErrorIs(t, restored.CheckKey("other"), room.ErrWrongKey)
	_, err = restored.Record(time.Time{}, room.Recording{ID: "r"})
	require.ErrorIs(t, err, room.ErrNeedsPlaintext)
}

func TestMergeBringsNoPlaintextIntoAnEncryptedRoom(t *testing.T) {
	for _, key := range []string{"key", ""} {
		ours, _ := roomWithKey(t, key, "ada")
		_, adopted := ours.AdoptMessage(room.MessageSnapshot{Message: room.Message{ID: "m", Text: "plaintext"}})
		require.Equal(t, key == "", adopted, "key %q", key)
	}
}

func TestEncryptedRoomHasLowerLimit(t *testing.T) {
	users := make([]string, room.MaxEncrypted)
	for i := range users {
		users[i] = strconv.Itoa(i)
	}
	r, _ := roomWithKey(t, "key", users...)
	require.ErrorIs(t, r.Admissible(room.JoinRequest{User: "late", KeyID: "key"}), room.ErrFull)
}
