package core

import (
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/server"
	"hubbub/service/chat/translation"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// The server treats key IDs, key packages and commits as opaque, so these tests use placeholders. Real keys and audio
// are tested with the Go client and in the browsers.

// encryptedState is the part of a join result or room_updated that concerns encryption.
type encryptedState struct {
	Room struct {
		Encrypted bool
		Limit     int
		Keys      struct {
			Epoch  int
			Commit string
		}
		Participants []struct{ KeyPackage string }
	}
}

func joinWithKey(name, keyID, keyPackage string) map[string]any {
	return map[string]any{"room": name, "keyId": keyID, "keyPackage": keyPackage}
}

func inEncrypted(p *testclient.Person, name string) *testclient.Person {
	p.T.Helper()
	p.MustCall("join", joinWithKey(name, "keyA", "pack"), nil)
	return p
}

// encryptionError returns the code and the cause of a failed request.
func encryptionError(p *testclient.Person, method string, params any) string {
	p.T.Helper()
	err := p.Call(p.T.Context(), method, params, nil)
	refused, ok := errors.AsType[*client.Error](err)
	require.True(p.T, ok, "%s: %v", method, err)
	return strings.TrimSpace(strconv.Itoa(refused.Code) + " " + refused.Encryption)
}

func TestEncryptedRoomAdmitsOnlyItsKey(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada := inEncrypted(s.Guest(t, "Ada"), "secret")
	s.Guest(t, "Bea").In("open")
	s.Member(t, "cem", nil).MustMakeRoom("stored", client.RoomSettings{})
	visitor := s.Member(t, "root", testclient.Grants{"admin": true})
	for _, c := range []struct {
		params map[string]any
		want   string
	}{
		{map[string]any{"room": "secret"}, "403 key_required"},
		{joinWithKey("secret", "keyB", "pack"), "403 wrong_key"},
		{joinWithKey("open", "keyA", "pack"), "409 not_encrypted"},
		{joinWithKey("stored", "keyA", "pack"), "409 not_encrypted"},
		{joinWithKey("secret", "keyA", ""), "400"},
		{joinWithKey("open", "", "pack"), "400"},
		{joinWithKey("secret", "key\nA", "pack"), "400"},
		{joinWithKey("secret", "keyA", strings.Repeat("a", 260)), "413"},
	} {
		require.Equal(t, c.want, encryptionError(visitor, "join", c.params), "%v", c.params)
	}
	require.Equal(t, "403 key_required", encryptionError(ada, "join", map[string]any{"room": "secret"}), "a rejoin")
	resumed := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume})
	require.Equal(t, "403 key_required", encryptionError(resumed, "join", map[string]any{"room": "secret"}), "a resume")

	var door struct{ Encrypted bool }
	require.NoError(t, s.HTTPClient("").Do(t.Context(), http.MethodGet, "/v1/door?room=secret", "", nil, &door))
	require.True(t, door.Encrypted)

	var joined encryptedState
	resumed.MustCall("join", joinWithKey("secret", "keyA", "next"), &joined)
	require.True(t, joined.Room.Encrypted)
	require.Equal(t, room.MaxEncrypted, joined.Room.Limit)
	require.Equal(t, []struct{ KeyPackage string }{{"next"}}, joined.Room.Participants)

	resumed.MustLeaveRoom()
	var reopened encryptedState
	visitor.MustCall("join", map[string]any{"room": "secret"}, &reopened)
	require.False(t, reopened.Room.Encrypted, "encryption ends with the room")
}

func TestKeyRotationIsCompareAndSet(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada, bea := inEncrypted(s.Guest(t, "Ada"), "secret"), inEncrypted(s.Guest(t, "Bea"), "secret")
	rotation := func(epoch int, commit string) map[string]any { return map[string]any{"epoch": epoch, "commit": commit} }

	ada.MustCall("rotate_keys", rotation(1, "adas"), nil)
	ada.MustCall("rotate_keys", rotation(1, "adas"), nil)
	testclient.Await(bea, "room_updated", func(e encryptedState) bool { return e.Room.Keys.Commit == "adas" })
	for _, epoch := range []int{0, 1, 3} {
		require.Equal(t, "409", encryptionError(bea, "rotate_keys", rotation(epoch, "beas")))
	}
	require.Equal(t, "413", encryptionError(bea, "rotate_keys", rotation(2, strings.Repeat("a", 14_000))))
	bea.MustCall("rotate_keys", rotation(2, strings.Repeat("a", (12+48*room.MaxEncrypted)/3*4)), nil)

	var joined encryptedState
	s.Guest(t, "Cem").MustCall("join", joinWithKey("secret", "keyA", "pack"), &joined)
	require.Equal(t, 2, joined.Room.Keys.Epoch)
	for _, n := range bea.Notifications() {
		require.NotContains(t, string(n.Params), "keyA", "the key ID admits its bearer")
	}

	open := s.Guest(t, "Dora").In("open")
	require.Equal(t, "409 not_encrypted", encryptionError(open, "rotate_keys", rotation(1, "dora")))
	require.Equal(t, "409 not_encrypted", encryptionError(open, "update", map[string]any{"keyPackage": "pack"}))
}

func TestEncryptedRoomRefusesPlaintextFeatures(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Translator = translation.New("http://translator.invalid", "", slog.New(slog.DiscardHandler))
	})
	ada, bea := inEncrypted(s.Member(t, "ada", testclient.Grants{"role": "host"}), "secret"),
		inEncrypted(s.Member(t, "bea", nil), "secret")
	admin := s.Member(t, "root", testclient.Grants{"admin": true}).In("open")
	for _, c := range []struct {
		by     *testclient.Person
		method string
		params map[string]any
	}{
		{ada, "chat", map[string]any{"text": "hello"}},
		{ada, "whisper", map[string]any{"to": "bea", "text": "hello"}},
		{ada, "aside", map[string]any{"to": []string{"bea"}, "offer": media.Offer(1)}},
		{ada, "record", map[string]any{"recording": true}},
		{ada, "translate", map[string]any{"text": "hello", "to": "de"}},
		{ada, "make_room", map[string]any{"name": "secret"}},
		{ada, "move", map[string]any{"room": "open"}},
		{admin, "move", map[string]any{"room": "secret"}},
		{admin, "move", map[string]any{"from": "secret", "room": "open"}},
		{admin, "make_room", map[string]any{"name": "secret"}},
		{admin, "chat", map[string]any{"room": "secret", "text": "hello"}},
	} {
		require.Equal(t, "409 plaintext_refused", encryptionError(c.by, c.method, c.params), "%s %v", c.method,
			c.params)
	}

	longest := room.CiphertextPrefix + strings.Repeat("a", 21_600)
	ada.MustChat(longest)
	testclient.Await(bea, "chat", func(m client.Message) bool { return m.Text == longest })
	require.Equal(t, "400", encryptionError(ada, "chat", map[string]any{"text": room.CiphertextPrefix + "hello, Bea"}))
}

func TestVoiceWhispersStayOnTheirSideOfEncryption(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada, bea := inEncrypted(s.Member(t, "ada", nil), "secret"), inEncrypted(s.Member(t, "bea", nil), "secret")
	cem, dora := s.Member(t, "cem", nil).In("open"), inEncrypted(s.Member(t, "dora", nil), "other")
	begin := func(p *testclient.Person, commit string, to ...string) map[string]any {
		var r client.AsideResult
		p.MustCall("aside", map[string]any{"to": to, "offer": media.Offer(1), "commit": commit}, &r)
		return map[string]any{"aside": r.Aside.ID, "offer": media.Offer(1)}
	}

	encrypted := begin(ada, "keys", "bea", "cem", "dora")
	testclient.Await(bea, "aside",
		func(e struct{ Aside struct{ Commit string } }) bool { return e.Aside.Commit == "keys" })
	bea.MustCall("join_aside", encrypted, nil)
	require.Equal(t, "409 not_encrypted", encryptionError(cem, "join_aside", encrypted))
	require.Equal(t, "403", encryptionError(dora, "join_aside", encrypted))

	require.Equal(t, "409 plaintext_refused", encryptionError(bea, "join_aside", begin(cem, "", "bea")))
	require.Equal(t, "409 not_encrypted", encryptionError(cem, "aside",
		map[string]any{"to": []string{"bea"}, "offer": media.Offer(1), "commit": "keys"}))
}

func TestCallRelaysKeyPackages(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
	call := bea.MustAccept(ada.MustRing("bea", "audio").ID)
	require.Equal(t, "400", encryptionError(ada, "join", joinWithKey(call.Room, "keyA", "pack")))
	ada.MustCall("join", joinWithKey(call.Room, "", "hash"), nil)

	var joined encryptedState
	bea.MustCall("join", map[string]any{"room": call.Room}, &joined)
	require.Equal(t, []struct{ KeyPackage string }{{"hash"}, {""}}, joined.Room.Participants)
	for _, keyPackage := range []string{"revealed", ""} {
		ada.MustCall("update", map[string]any{"keyPackage": keyPackage}, nil)
		testclient.Await(bea, "participant_updated", func(e struct{ Participant struct{ KeyPackage string } }) bool {
			return e.Participant.KeyPackage == keyPackage
		})
	}
}
