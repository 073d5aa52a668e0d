package e2ee

import (
	"crypto/ecdh"
	"encoding/hex"
	"encoding/json"
	"math"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSFrameVectorsOfRFC9605(t *testing.T) {
	for encoded, h := range map[string]header{
		"00": {0, 0}, "08ff": {0, 0xff}, "090100": {0, 0x100}, "18ff": {1, 0xff}, "80ff": {0xff, 0},
		"9901234567":                         {0x123, 0x4567},
		"cf01000000000100000000000000":       {1 << 32, 1 << 56},
		"ffffffffffffffffffffffffffffffffff": {math.MaxUint64, math.MaxUint64},
	} {
		require.Equal(t, encoded, hex.EncodeToString(h.marshal()))
		parsed, size := parseHeader(h.marshal())
		require.Equal(t, h, parsed)
		require.Equal(t, len(encoded)/2, size)
	}

	key := deriveFrameKey(must(hex.DecodeString("000102030405060708090a0b0c0d0e0f")), 0x123)
	metadata, plaintext := []byte("IETF SFrame WG"), []byte("draft-ietf-sframe-enc")
	sealed := key.seal(header{0x123, 0x4567}, metadata, plaintext)
	require.Equal(t, "9901234567b7412c2513a1b66dbb48841bbaf17f598751176ad847681a69c6d0b091c07018ce4adb34eb",
		hex.EncodeToString(sealed))
	opened, ok := key.open(metadata, sealed)
	require.True(t, ok)
	require.Equal(t, plaintext, opened)
}

type vectors struct {
	RoomKey, Room, KeyID              string
	Members                           []struct{ User, PrivateKey, KeyPackage string }
	CommitsByAda                      []Rotation
	ChatByAda                         struct{ Text, Sealed string }
	WhisperByAdaToBen                 struct{ Text, Sealed string }
	NamedChatByAda, NamedCaptionByAda struct{ Text, Sealed string }
	Codes                             struct{ BothDeclared, BenUndeclared string } `json:"codesOfEpoch259"`
	Declarations                      []struct {
		User, Name, Declaration string
		Capabilities            Capabilities
		Sequence                uint32
	}
	Frames []struct {
		Source, Plaintext, Ciphertext string
		Counter                       uint64
	} `json:"framesByBenInEpoch259"`
}

// vectorGroups returns the published vectors, and the groups of Ada and Ben in the room that they describe.
func vectorGroups(t testing.TB) (v vectors, ada, ben *Group) {
	data, err := os.ReadFile("../../../docs/protocol/encryption-vectors.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(data, &v))
	room := Room{Epoch: v.CommitsByAda[0].Epoch, Commit: v.CommitsByAda[0].Commit}
	var groups []*Group
	for _, m := range v.Members {
		room.Participants = append(room.Participants, Participant{User: m.User, KeyPackage: m.KeyPackage, Active: true})
		groups = append(groups,
			&Group{keys: must(newKeyring(v.RoomKey, v.Room, must(ecdh.P256().NewPrivateKey(decode(m.PrivateKey)))))})
	}
	for _, g := range groups {
		g.Update(time.Unix(1, 0), room)
	}
	return v, groups[0], groups[1]
}

func TestKeyScheduleVectors(t *testing.T) {
	v, ada, ben := vectorGroups(t)
	keyID, keyPackage := ben.JoinParams("ben")
	require.Equal(t, []string{v.KeyID, v.Members[1].KeyPackage}, []string{keyID, keyPackage})

	for _, f := range v.Frames[:2] {
		opened, err := ada.DecryptAudio(new(Replay), decode(f.Ciphertext))
		require.NoError(t, err)
		require.Equal(t, decode(f.Plaintext), opened)
		toc, err := singleFrameTOC(opened)
		require.NoError(t, err)
		require.Equal(t, decode(f.Ciphertext)[0], toc)
	}
	sealed, err := ben.EncryptAudio(decode(v.Frames[0].Plaintext))
	require.NoError(t, err)
	require.Equal(t, v.Frames[0].Ciphertext, encode(sealed))

	for _, c := range []struct {
		reader       *Group
		user, sealed string
		want         Text
	}{
		{ben, "ada", v.ChatByAda.Sealed, Text{Text: v.ChatByAda.Text}},
		{ben, "ada", ada.SealChat("ada", "again"), Text{Text: "again"}},
		{ben, "ada", v.WhisperByAdaToBen.Sealed, Text{Text: v.WhisperByAdaToBen.Text, Whisper: true}},
		{must(NewGroup(v.RoomKey, v.Room)), "ada", v.WhisperByAdaToBen.Sealed, Text{}},
		{ben, "ben", v.ChatByAda.Sealed, Text{}},
		{ben, "ada", "plaintext", Text{}},
	} {
		text, ok := c.reader.OpenChat(c.user, c.sealed)
		require.Equal(t, c.want, text)
		require.Equal(t, c.want != Text{}, ok)
	}
}

// FuzzInput checks that nothing from the server panics, and that only the authentic audio decrypts.
func FuzzInput(f *testing.F) {
	v, ada, _ := vectorGroups(f)
	for _, seed := range []string{v.Frames[0].Ciphertext, v.Frames[0].Plaintext, v.CommitsByAda[0].Commit, v.Members[1].KeyPackage, ""} {
		f.Add(decode(seed))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		if opened, err := ada.DecryptAudio(new(Replay), input); err == nil {
			require.Equal(t, v.Frames[0].Plaintext, encode(opened))
		}
		ada.keys.openCommit("room", 1, encode(input), ada.members)
		ada.keys.verify("ben", input)
		ada.keys.openDeclaration(ada.keys.id, "ada", encode(input))
		ada.ReadChat(Envelope{User: "ben", Sealed: chatPrefix + encode(input)})
		ada.OpenChat("ben", chatPrefix+encode(input))
	})
}
