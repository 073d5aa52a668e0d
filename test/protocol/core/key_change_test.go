package core

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/chat/whisper"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// seated is a participant of the encrypted room "secret", with placeholders for keys.
type seated struct {
	*testclient.Person
	id string
}

func seatWithKey(p *testclient.Person, keyID string) seated {
	p.T.Helper()
	var joined client.JoinResult
	p.MustCall("join", joinWithKey("secret", keyID, "pack"), &joined)
	return seated{p, joined.Participant.ID}
}

func keyChange(from, to, remove string, recipients ...string) map[string]any {
	return map[string]any{
		"keyId": from, "newKeyId": to, "commit": "for" + to + "s", "history": "past",
		"participant": remove, "recipients": append([]string{}, recipients...),
	}
}

func refusalOf(p *testclient.Person, method string, params any) *client.Error {
	p.T.Helper()
	refused, ok := errors.AsType[*client.Error](p.Call(p.T.Context(), method, params, nil))
	require.True(p.T, ok, "%s succeeded", method)
	return refused
}

func closeReason(p *testclient.Person) string {
	p.T.Helper()
	<-p.Done()
	closed, ok := errors.AsType[*client.CloseError](p.Err())
	require.True(p.T, ok, p.Err())
	require.Equal(p.T, client.CloseRemoved, closed.Code)
	return closed.Reason
}

func TestKeyChangeKeepsOnlyItsRecipients(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		ada := seatWithKey(a.Member(t, "ada", testclient.Grants{"role": "host"}), "keyA")
		bea, eve := seatWithKey(b.Guest(t, "Bea"), "keyA"), seatWithKey(b.Guest(t, "Eve"), "keyA")
		secondTab := seatWithKey(a.Guest(t, "Eve"), "keyA")

		require.Equal(t, "403", encryptionError(bea.Person, "change_key", keyChange("keyA", "keyB", "")))
		ada.MustCall("change_key", keyChange("keyA", "keyB", eve.id, bea.id), nil)
		require.Equal(t, "the room's link was changed", closeReason(eve.Person))
		require.Equal(t, "the room's link was changed", closeReason(secondTab.Person))

		changed := testclient.Await(bea.Person, "room_updated", func(e client.RoomEvent) bool {
			return e.Room.KeyChange != nil
		})
		require.Equal(
			t,
			client.KeyChange{
				By:         "ada",
				KeyPackage: "pack",
				Commit:     "forkeyBs",
				History:    "past",
			},
			*changed.Room.KeyChange,
		)
		require.True(t, refusalOf(bea.Person, "chat", map[string]any{"text": "e2ee1:old0"}).KeyChanged)
		bea.MustCall("update", map[string]any{"keyPackage": "next"}, nil)
		bea.MustCall("chat", map[string]any{"text": "e2ee1:new0"}, nil)

		for _, node := range []*inprocess.Server{a, b} {
			old := refusalOf(node.Guest(t, "Eve"), "join", joinWithKey("secret", "keyA", "pack"))
			require.Equal(t, "wrong_key", old.Encryption, "which earlier clients know")
			require.True(t, old.KeyChanged)
			require.Contains(t, old.Message, "link was changed")
			require.False(t, refusalOf(node.Guest(t, "Dan"), "join", joinWithKey("secret", "keyX", "pack")).KeyChanged)
		}
		var joined client.JoinResult
		b.Guest(t, "Cem").MustCall("join", joinWithKey("secret", "keyB", "pack"), &joined)
		require.Len(t, joined.Room.Participants, 3)
		require.Equal(t, "host", joined.Room.Participants[0].Role)
		for _, n := range bea.Notifications() {
			require.NotContains(t, string(n.Params), `"keyB"`, "the key ID admits its bearer")
		}
	})
}

func TestKeyChangeIsCompareAndSet(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host := testclient.Grants{"role": "host"}
	ada, bea := seatWithKey(s.Member(t, "ada", host), "keyA"), seatWithKey(s.Member(t, "bea", host), "keyA")

	ada.MustCall("change_key", keyChange("keyA", "keyB", "", bea.id), nil)
	ada.MustCall("change_key", keyChange("keyA", "keyB", "", bea.id), nil)
	second := refusalOf(bea.Person, "change_key", keyChange("keyA", "keyC", "", ada.id))
	require.Equal(t, client.CodeConflict, second.Code)
	require.True(t, second.KeyChanged)

	bea.MustCall("update", map[string]any{"keyPackage": "next"}, nil)
	for _, invalid := range []map[string]any{
		keyChange("keyB", "keyA", "", ada.id), keyChange("keyB", "keyB", "", ada.id),
		keyChange("keyB", "keyC", bea.id), keyChange("keyB", "keyC", ada.id, ada.id), keyChange("keyB", "", ""),
	} {
		require.Equal(t, "400", encryptionError(bea.Person, "change_key", invalid), "%v", invalid)
	}
	tooMany := keyChange("keyB", "keyC", "", strings.Split(strings.Repeat("x,", 200), ",")...)
	require.Equal(t, "413", encryptionError(bea.Person, "change_key", tooMany))

	bea.MustCall("change_key", keyChange("keyB", "keyC", "", ada.id), nil)
	require.True(t, refusalOf(s.Guest(t, "Eve"), "join", joinWithKey("secret", "keyA", "pack")).KeyChanged)
	open := s.Member(t, "dora", host).In("open")
	require.Equal(t, "409 not_encrypted", encryptionError(open, "change_key", keyChange("keyA", "keyB", "")))
}

func TestKeyChangeCannotLeaveOutHigherRank(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada := seatWithKey(s.Member(t, "ada", testclient.Grants{"role": "host"}), "keyA")
	root := seatWithKey(s.Member(t, "root", testclient.Grants{"admin": true}), "keyA")
	require.Equal(t, "403", encryptionError(ada.Person, "change_key", keyChange("keyA", "keyB", "")))
	ada.MustCall("change_key", keyChange("keyA", "keyB", "", root.id), nil)
}

func TestOperatorForbidsEncryptedRooms(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, func(cfg *server.Config) { cfg.NoEncryptedRooms = true })
	ada := s.Guest(t, "Ada")
	require.True(t, ada.Hello.Home.NoEncryptedRooms)
	refused := refusalOf(ada, "join", joinWithKey("secret", "keyA", "pack"))
	require.Equal(t, "forbidden", refused.Encryption)
	require.Contains(t, refused.Message, "turned off end-to-end encrypted rooms")
	require.Equal(t, "409", encryptionError(ada, "history", nil), "the client is in no room")

	bea := s.Guest(t, "Bea")
	call, err := ada.Ring(t.Context(), bea.Hello.User.ID, "audio")
	require.NoError(t, err)
	bea.MustCall("answer", map[string]any{"call": call.ID, "accept": true}, nil)
	ada.MustCall("join", map[string]any{"room": call.Room, "keyPackage": "pack"}, nil)
}

func TestRoomListMarksEncryptedRoomsOnEveryNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		seatWithKey(a.Guest(t, "Ada"), "keyA")
		a.Guest(t, "Bea").In("open")
		for _, node := range []*inprocess.Server{a, b} {
			var list struct{ Rooms []client.RoomView }
			node.Member(t, "root", testclient.Grants{"list": true}).MustCall("rooms", nil, &list)
			encrypted := make(map[string]bool)
			for _, r := range list.Rooms {
				encrypted[r.Name] = r.Encrypted
			}
			require.Equal(t, map[string]bool{"secret": true, "open": false}, encrypted)
		}
	})
}

// retireKeyA replaces keyA with keyB, and empties the room.
func retireKeyA(t *testing.T, s *inprocess.Server) {
	t.Helper()
	ada := seatWithKey(s.Member(t, "ada", testclient.Grants{"role": "host"}), "keyA")
	ada.MustCall("change_key", keyChange("keyA", "keyB", ""), nil)
	ada.MustLeaveRoom()
}

func wantKeyARefused(t *testing.T, s *inprocess.Server) {
	t.Helper()
	refused := refusalOf(s.Guest(t, "Eve"), "join", joinWithKey("secret", "keyA", "pack"))
	require.Equal(t, "wrong_key", refused.Encryption)
	require.True(t, refused.KeyChanged)
}

func TestReplacedKeyDoesNotReopenTheRoomOnAnyNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		retireKeyA(t, a)
		wantKeyARefused(t, b)
		wantKeyARefused(t, a)
		b.Guest(t, "Eve").MustCall("join", joinWithKey("other", "keyA", "pack"), nil)

		bea := seatWithKey(b.Member(t, "bea", testclient.Grants{"role": "host"}), "keyB")
		wantKeyARefused(t, a)
		wantKeyARefused(t, b)
		require.Equal(t, "400", encryptionError(bea.Person, "change_key", keyChange("keyB", "keyA", "")))
	})
}

func TestReplacedKeyIsRefusedAfterARestart(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		retireKeyA(t, s)
		s = s.Restart(t, scenario.TokensAndGuests)
		wantKeyARefused(t, s)
		seatWithKey(s.Guest(t, "Bea"), "keyB")
	})
}

func TestReplacedKeyIsRefusedWithoutADatabase(t *testing.T) {
	withoutDatabase := func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Inbox, cfg.Storage = whisper.NewDatabase(cfg.Storage, whisper.Limits{}, time.Now), nil
	}
	inprocess.Test(t, withoutDatabase, func(t *testing.T, s *inprocess.Server) {
		retireKeyA(t, s)
		wantKeyARefused(t, s)
	})
}
