package core

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/signaling/client/e2ee"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// wantRecipients waits until a key change by this client would reach n members, including itself.
func wantRecipients(t *testing.T, e *client.Encryption, n int) {
	t.Helper()
	wait.Until(t, "the members can follow a key change", func() bool {
		able := 0
		for _, m := range e.Status().Members {
			if m.Capabilities&e2ee.CanChangeKey != 0 {
				able++
			}
		}
		return able == n
	})
}

// readable returns the texts in the room's history that the keys open.
func readable(p *testclient.Person, e *client.Encryption) (texts []string) {
	p.T.Helper()
	history, err := p.History(p.T.Context(), client.HistoryParams{})
	require.NoError(p.T, err)
	for _, m := range history {
		if text, _, ok := e.Open(m); ok {
			texts = append(texts, text)
		}
	}
	return texts
}

func TestGoClientsFollowAKeyChange(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	var frames logcapture.Text
	ada, err := s.Dial(
		t.Context(),
		t,
		client.Options{OnFrame: func(_ bool, frame []byte) { _, _ = frames.Write(frame) }},
	)
	require.NoError(t, err)
	ada.MustConnect(client.ConnectParams{Token: testclient.Token(t, "ada", testclient.Grants{"role": "host"})})
	bea, cem, eve := s.Member(t, "bea", nil), s.Member(t, "cem", nil), s.Member(t, "eve", nil)
	old := client.GenerateRoomKey()
	adas, beas, cems, eves := joinEncrypted(ada, old), joinEncrypted(bea, old), joinEncrypted(cem, old),
		joinEncrypted(eve, old)
	wantRecipients(t, adas, 4)
	ada.MustChat("before")
	cem.Abort()
	ada.WantState(cem.ID(), "reconnecting")

	key, err := ada.ChangeKey(wait.Context(t), "eve")
	require.NoError(t, err)
	require.NotEqual(t, old, key)
	ada.MustChat("after")
	bea.WantHears(ada)
	ada.WantHears(bea)
	require.Equal(t, key, beas.Key())
	require.Equal(t, []string{"before", "after"}, readable(bea, beas))

	resumed := s.Connect(t, client.ConnectParams{Resume: cem.Hello.Resume})
	resumed.MustJoin(client.JoinParams{Room: "secret", Encryption: cems})
	require.Equal(t, key, cems.Key(), "a member who was reconnecting follows")
	require.Equal(t, cem.ID(), resumed.ID())

	reloaded, err := client.NewEncryption("secret", old)
	require.NoError(t, err)
	for user, keys := range map[string]*client.Encryption{"eve": eves, "cem": reloaded} {
		_, err = s.Member(t, user, nil).Join(t.Context(), client.JoinParams{Room: "secret", Encryption: keys})
		require.ErrorContains(t, err, "link was changed", user)
		require.Equal(t, old, keys.Key(), "the refusal has the commit, which is not for %s", user)
	}

	dora := s.Member(t, "dora", nil)
	doras := joinEncrypted(dora, key)
	require.Equal(t, []string{"before", "after"}, readable(dora, doras), "the new link opens the earlier chat")
	require.Equal(t, []string{"before"}, readable(dora, eves))
	require.NotContains(t, frames.String(), key)
}

func TestGoClientWhispersInAnEncryptedRoom(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	key := client.GenerateRoomKey()
	ada, bea, cem := s.Member(t, "ada", nil), s.Member(t, "bea", nil),
		s.Member(t, "cem", testclient.Grants{"whisper": "none"})
	beas, cems := joinEncrypted(bea, key), joinEncrypted(cem, key)
	joinEncrypted(ada, key)

	_, err := ada.Whisper(wait.Context(t), "bea", "psst", "")
	require.NoError(t, err)
	require.Equal(t, []string{"psst"}, readable(bea, beas))
	require.Empty(t, readable(cem, cems))

	s.Member(t, "dora", nil)
	_, err = ada.Whisper(wait.Context(t), "dora", "psst", "")
	testclient.WantError(t, err, client.CodeOffline)
	_, err = cem.Whisper(wait.Context(t), "bea", "psst", "")
	testclient.WantError(t, err, client.CodeForbidden)
}
