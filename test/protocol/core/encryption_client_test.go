package core

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/signaling/client/e2ee"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func dumpDatabase(t *testing.T, db *storage.DB) string {
	t.Helper()
	var dump strings.Builder
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		var tables string
		require.NoError(
			t,
			q.QueryRowContext(t.Context(), `SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table'`).
				Scan(&tables),
		)
		for table := range strings.SplitSeq(tables, ",") {
			dumpTable(t, q, table, &dump)
		}
		return nil
	}))
	return dump.String()
}

func dumpTable(t *testing.T, q storage.Querier, table string, to *strings.Builder) {
	t.Helper()
	rows, err := q.QueryContext(t.Context(), `SELECT * FROM "`+table+`"`)
	require.NoError(t, err)
	defer func() { require.NoError(t, rows.Close()) }()
	columns, err := rows.Columns()
	require.NoError(t, err)
	for rows.Next() {
		values := make([]any, len(columns))
		for i := range values {
			values[i] = new([]byte)
		}
		require.NoError(t, rows.Scan(values...))
		fmt.Fprintf(to, "%s\n", values)
	}
	require.NoError(t, rows.Err())
}

func joinEncrypted(p *testclient.Person, key string) *client.Encryption {
	p.T.Helper()
	encryption, err := client.NewEncryption("secret", key)
	require.NoError(p.T, err)
	p.JoinWith(client.JoinParams{Room: "secret", Encryption: encryption}, testclient.Engine(p.T, client.EngineConfig{}),
		client.MediaConfig{Slots: 2})
	require.NoError(p.T, encryption.Ready(wait.Context(p.T)))
	return encryption
}

func TestServerLearnsNothingOfAnEncryptedRoom(t *testing.T) {
	t.Parallel()
	var seen logcapture.Text
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Logger = slog.New(slog.NewTextHandler(&seen, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	tapped := func(user string) *testclient.Person {
		p, err := s.Dial(t.Context(), t,
			client.Options{OnFrame: func(_ bool, frame []byte) { _, _ = seen.Write(frame) }})
		require.NoError(t, err)
		p.MustConnect(client.ConnectParams{Token: testclient.Token(t, user, nil)})
		return p
	}
	key := client.GenerateRoomKey()
	ada, bea := tapped("ada"), tapped("bea")
	joinEncrypted(ada, key)
	beasKeys := joinEncrypted(bea, key)
	bea.WantHears(ada)
	ada.WantHears(bea)

	// The operator knows the key ID, and so can join and receive what the SFU forwards.
	operator := s.Guest(t, "Operator")
	group, err := e2ee.NewGroup(key, "secret")
	require.NoError(t, err)
	keyID, _ := group.JoinParams("")
	var forwarded logcapture.Text
	tap, err := testclient.Engine(t, client.EngineConfig{}).
		NewMedia(client.MediaConfig{Slots: 2, OnPacket: func(p client.Packet) { _, _ = forwarded.Write(p.Payload) }})
	require.NoError(t, err)
	defer tap.Close() //nolint:errcheck // the test is over
	offer, sources, err := tap.Offer(false)
	require.NoError(t, err)
	var joined client.JoinResult
	operator.MustCall("join",
		map[string]any{"room": "secret", "keyId": keyID, "keyPackage": "fake", "offer": offer, "sources": sources},
		&joined)
	require.NoError(t, tap.Answer(joined.Answer))
	const speech = "recognizable speech"
	wait.Until(t, "the operator receives audio", func() bool {
		require.NoError(t,
			ada.Media.Send(client.Frame{Payload: []byte("\x78" + speech), Level: testclient.Loud, Voice: true}))
		return len(forwarded.String()) > 10*len(speech)
	})
	require.NotContains(t, forwarded.String(), speech)

	const message = "meet at dawn"
	ada.MustChat(message)
	text, whisper, ok := beasKeys.Open(testclient.Await(bea, "chat", func(client.Message) bool { return true }))
	require.Equal(t, []any{message, false, true}, []any{text, whisper, ok})
	_, err = ada.Whisper(t.Context(), "bea", message, "")
	require.NoError(t, err)

	everything := seen.String() + dumpDatabase(t, s.DB)
	require.Contains(t, everything, "e2ee1:")
	require.NotContains(t, everything, key)
	require.NotContains(t, everything, message)
}

func TestGoClientKeepsHearingAcrossARemovalAndAResume(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	key := client.GenerateRoomKey()
	ada, bea, cem := s.Member(t, "ada", testclient.Grants{"role": "host"}), s.Member(t, "bea", nil),
		s.Member(t, "cem", nil)
	joinEncrypted(ada, key)
	beasKeys := joinEncrypted(bea, key)
	joinEncrypted(cem, key)
	cem.WantHears(bea)

	// Bea misses the rotation.
	bea.Abort()
	ada.WantState(bea.ID(), "reconnecting")
	ada.MustModerate(client.Order{Participant: cem.ID(), Action: "remove"})
	testclient.Await(ada, "room_updated", func(e client.RoomEvent) bool { return e.Room.Keys.Epoch == 4 })

	resumed := s.Connect(t, client.ConnectParams{Resume: bea.Hello.Resume})
	resumed.MustJoin(client.JoinParams{Room: "secret", Encryption: beasKeys})
	joinEncrypted(s.Member(t, "dora", nil), key)
	bea.WantHears(ada)
	ada.WantHears(bea)
}

func TestGoClientNeverSendsPlaintextWithAKey(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	s.Guest(t, "Bea").In("open")
	ada, engine := s.Guest(t, "Ada"), testclient.Engine(t, client.EngineConfig{})
	params := func(room string) client.JoinParams {
		encryption, err := client.NewEncryption(room, client.GenerateRoomKey())
		require.NoError(t, err)
		return client.JoinParams{Room: room, Encryption: encryption}
	}

	_, err := client.NewEncryption("secret", "short")
	require.ErrorIs(t, err, e2ee.ErrInvalidKey)
	_, err = ada.Join(t.Context(), params("open"))
	testclient.WantError(t, err, client.CodeConflict)

	ada.PrepareMedia(engine, client.MediaConfig{AddsVideo: true})
	_, err = ada.Media.Join(t.Context(), ada.Client, params("secret"))
	require.ErrorIs(t, err, client.ErrNeedsPlaintext)

	withOffer := params("secret")
	withOffer.Offer = "v=0"
	_, err = ada.Join(t.Context(), withOffer)
	require.ErrorContains(t, err, "use Media.Join")
}
