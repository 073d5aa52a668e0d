package chat

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/chat/emoji/emojidb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func grayPNG(t *testing.T, width, height int) string {
	t.Helper()
	var out bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.NoCompression}
	require.NoError(t, encoder.Encode(&out, image.NewGray(image.Rect(0, 0, width, height))))
	return out.String()
}

// emojiManager connects a server moderator.
func emojiManager(t *testing.T, s *inprocess.Server) *uploader {
	t.Helper()
	p := s.Connect(t, client.ConnectParams{
		Token: testclient.Token(t, "mod", testclient.Grants{"admin": true}), Conversations: true,
	})
	return &uploader{p, s.HTTPClient(p.Hello.Resume)}
}

func (p *uploader) createEmoji(name, content string) (client.CustomEmoji, error) {
	p.T.Helper()
	id, err := p.upload("from my desktop.png", content)
	require.NoError(p.T, err)
	return p.CreateEmoji(p.T.Context(), name, id)
}

func TestCustomEmojiReachEveryoneOnEveryNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, guest := emojiManager(t, a), b.Guest(t, "Guest")
		want := func(event client.EmojiChangedEvent, list ...client.CustomEmoji) {
			t.Helper()
			testclient.Await(guest, "emoji_changed", func(e client.EmojiChangedEvent) bool { return e == event })
			all, err := guest.CustomEmoji(t.Context())
			require.NoError(t, err)
			require.ElementsMatch(t, list, all)
		}
		kettle, err := mod.createEmoji("kettle", grayPNG(t, 64, 32))
		require.NoError(t, err)
		want(client.EmojiChangedEvent{Emoji: kettle}, kettle)

		teapot, err := mod.RenameEmoji(t.Context(), kettle.ID, "teapot")
		require.NoError(t, err)
		require.Equal(t, client.CustomEmoji{ID: kettle.ID, Name: "teapot"}, teapot)
		want(client.EmojiChangedEvent{Emoji: teapot}, teapot)

		require.NoError(t, mod.RemoveEmoji(t.Context(), kettle.ID))
		want(client.EmojiChangedEvent{Emoji: teapot, Removed: true})
		testclient.WantError(t, mod.RemoveEmoji(t.Context(), kettle.ID), 404)
	})
}

func TestEmojiImageBelongsToServerUntilRemoved(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	mod, guest := emojiManager(t, s.Server), s.uploader("192.0.2.9", client.ConnectParams{Name: "Guest"})
	kettle, err := mod.createEmoji("kettle", grayPNG(t, 64, 64))
	require.NoError(t, err)
	_, err = mod.CreateEmoji(t.Context(), "again", kettle.ID)
	testclient.WantError(t, err, 404)

	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	require.NoError(t, key.Call(t.Context(), "erase_user", object{"user": "mod"}, nil))
	status, header, _ := guest.request(http.MethodGet, "/"+kettle.ID, nil, "")
	require.Equal(t, 200, status)
	require.Equal(t, "image/png", header.Get("Content-Type"))
	require.Equal(t, "inline; filename=emoji.png", header.Get("Content-Disposition"))
	require.Contains(t, header.Get("Cache-Control"), "max-age")

	require.NoError(t, key.Call(t.Context(), "remove_emoji", object{"emoji": kettle.ID}, nil))
	status, _, _ = guest.request(http.MethodGet, "/"+kettle.ID, nil, "")
	require.Equal(t, 404, status)
}

func TestEmojiNamesAndImagesAreChecked(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	mod, small := emojiManager(t, s.Server), grayPNG(t, 8, 8)
	var noisy bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.NoCompression}
	require.NoError(t, encoder.Encode(&noisy, image.NewNRGBA(image.Rect(0, 0, 400, 400))))
	for _, c := range []struct {
		name, content string
		code          int
	}{
		{"kettle", small, 0},
		{"kettle", small, 409},
		{"k", small, 400},
		{"Kettle", small, 400},
		{":kettle:", small, 400},
		{strings.Repeat("k", 33), small, 400},
		{"vector", `<svg xmlns="http://www.w3.org/2000/svg" width="8" height="8"/>`, 400},
		{"wide", grayPNG(t, 513, 8), 413},
		{"heavy", noisy.String(), 413},
	} {
		_, err := mod.createEmoji(c.name, c.content)
		require.Equal(t, c.code, client.Code(err), c.name)
	}
	cup, err := mod.createEmoji("cup", small)
	require.NoError(t, err)
	_, err = mod.RenameEmoji(t.Context(), cup.ID, "kettle")
	testclient.WantError(t, err, 409)

	others, err := s.user("ada").upload("private.png", small)
	require.NoError(t, err)
	_, err = mod.CreateEmoji(t.Context(), "taken", others)
	testclient.WantError(t, err, 404)
}

func TestEmojiCountIsLimited(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, func(cfg *server.Config) { cfg.Unlimited = true })
	mod, small := emojiManager(t, s.Server), grayPNG(t, 1, 1)
	for i := range emojidb.Max {
		mod.web = s.From(fmt.Sprintf("192.0.2.%d", 1+i/100)).HTTPClient(mod.Hello.Resume) // uploads are rate-limited
		_, err := mod.createEmoji(fmt.Sprint("e", i), small)
		require.NoError(t, err)
	}
	_, err := mod.createEmoji("one_more", small)
	require.Equal(t, 507, client.Code(err))
}

func TestReactionTakesLongestEmojiName(t *testing.T) {
	t.Parallel()
	ada, conversation := sender(t)
	seq := ada.MustPost(conversation, "tea?").Seq
	longest := ":" + strings.Repeat("k", 32) + ":"
	post, err := ada.React(t.Context(), conversation, seq, longest, false)
	require.NoError(t, err)
	require.Equal(t, longest, post.Reactions[0].Emoji)
	_, err = ada.React(t.Context(), conversation, seq, strings.Repeat("k", 17), false)
	testclient.WantError(t, err, 400)
}
