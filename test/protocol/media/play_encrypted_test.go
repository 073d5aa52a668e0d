package media

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// encryptedAudience joins the encrypted room "tea", and returns its link.
func encryptedAudience(p *testclient.Person) (*testclient.Audience, *client.Encryption, string) {
	p.T.Helper()
	key := client.GenerateRoomKey()
	encryption, err := client.NewEncryption("tea", key)
	require.NoError(p.T, err)
	return p.JoinAsAudienceWith(client.JoinParams{Room: "tea", Encryption: encryption}), encryption,
		"https://voice.example.org/r/tea#k=" + key
}

func TestPlayInEncryptedRoom(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	audience, _, link := encryptedAudience(s.Guest(t, "Ada"))
	player, err := client.Dial(t.Context(), s.WebSocket(), client.Options{NetDial: s.NetDial}) // without OnNotification
	require.NoError(t, err)
	t.Cleanup(player.Abort)
	_, err = player.Connect(t.Context(), client.ConnectParams{Name: "Player"})
	require.NoError(t, err)
	require.ErrorContains(t, player.PlayIn(wait.Context(t), "tea", longSong(t)), "needs the key")
	err = player.PlayIn(wait.Context(t), link[:len(link)-3], longSong(t))
	require.ErrorContains(t, err, "22 base64url characters")
	require.NotContains(t, err.Error(), link[len(link)-22:][:10])

	require.NoError(t, player.PlayIn(wait.Context(t), link, testclient.Song(t, 24, 320, 6)))
	wait.Until(t, "the last frame", func() bool { return len(audience.Frames()) >= 24 })
	require.Equal(t, numbers(24), audience.Frames())
}

func TestBotKeepsPlayingAcrossKeyChangesUntilLeftOut(t *testing.T) {
	t.Parallel()
	b := startBot(t, inprocess.Start(t, nil))
	audience, keys, link := encryptedAudience(b.owner)
	bot := b.session()
	ended := b.play(bot, link, longSong(t))
	change := func(without ...string) {
		_, err := b.owner.ChangeKey(wait.Context(t), without...)
		require.NoError(t, err)
	}
	changeWhileOffline := func(without ...string) {
		s := b.server.Swap(nil)
		wait.Until(t, "the host has verified the bot's current key pair", func() bool {
			status := keys.Status()
			return len(status.Members) == 2 && status.Code != ""
		})
		updates := testclient.Received[client.ParticipantEvent](b.owner, "participant_updated")
		require.NoError(t, b.socket().Close())
		b.wantState(b.owner, "reconnecting", updates[len(updates)-1].Version)
		change(without...)
		b.server.Store(s)
	}

	audience.WantMore(5)
	change()
	audience.WantMore(5)
	changeWhileOffline()
	wait.Until(t, "the bot is back", func() bool { return len(keys.Status().Members) == 2 })
	audience.WantMore(5)
	require.Empty(t, testclient.Received[any](b.owner, "participant_left"))

	changeWhileOffline(b.user)
	require.ErrorContains(t, wait.Receive(t, "the end of playback", ended), "link was changed")

	// What the program still writes for the room is not sent unencrypted.
	own, err := client.NewEncryption("tea", keys.Key())
	require.NoError(t, err)
	_, err = bot.Join(wait.Context(t), client.JoinParams{Room: "tea", Encryption: own})
	require.NoError(t, err)
	require.NoError(t, own.Ready(wait.Context(t)))
	changeWhileOffline(b.user)
	wait.Until(t, "the rejoin is refused", func() bool { return own.Err() != nil })
	_, err = bot.Chat(wait.Context(t), "not for the server", "")
	require.ErrorIs(t, err, client.ErrKeyChanged)
}
