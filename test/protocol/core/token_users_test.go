package core

import (
	"archive/zip"
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestBannedTokenUserLosesAllAccess(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ctx, token := t.Context(), testclient.Token(t, "ada", nil)
		ben, ada, phone := s.Reader(t, "ben").In("tea"), s.Reader(t, "ada").In("tea"), s.Reader(t, "ada")
		require.NoError(t, backend(s).BanUser(ctx, "ada", "spam", 0))
		require.NoError(t, backend(s).BanUser(ctx, "cleo", "", time.Minute))
		ada.WantClosed(client.CloseRemoved)
		phone.WantClosed(client.CloseRemoved)
		require.ErrorContains(t, ada.Err(), "banned from the server")
		assert.Equal(t, "banned", ben.WantLeft(ada.ID()).Reason)
		wantRefused := func() {
			t.Helper()
			assert.Equal(t, 403, s.ConnectErrorCode(t, client.ConnectParams{Token: token}))
			assert.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: ada.Hello.Resume}))
			testclient.WantError(t, s.HTTPClient(token).Call(ctx, "ping", nil, nil), 403)
			_, err := s.HTTPClient(token).Upload(ctx, "note.txt", strings.NewReader("hello"))
			testclient.WantError(t, err, 403)
			_, err = s.HTTPClient(token).Door(ctx, "tea")
			testclient.WantError(t, err, 403)
		}
		wantRefused()
		s = s.Restart(t, scenario.TokensOnly)
		wantRefused()

		assert.Equal(t, 403, s.ConnectErrorCode(t, client.ConnectParams{Token: testclient.Token(t, "cleo", nil)}))
		time.Sleep(time.Minute + time.Second)
		s.Reader(t, "cleo")
		var listed struct {
			Bans []struct{ User, Reason string }
		}
		require.NoError(t, backend(s).Call(ctx, "banned_users", nil, &listed))
		assert.Equal(t, []struct{ User, Reason string }{{"ada", "spam"}}, listed.Bans)
		require.NoError(t, backend(s).UnbanUser(ctx, "ada"))
		s.Reader(t, "ada")

		boss := owner(t, s, s.Endpoint)
		for user, code := range map[string]int{boss.User(): 409, "key:tests": 400, "a b": 400} {
			testclient.WantError(t, backend(s).BanUser(ctx, user, "", 0), code)
			testclient.WantError(t, backend(s).EraseUser(ctx, user), code)
			_, err := backend(s).ExportUser(ctx, user, false)
			testclient.WantError(t, err, code)
		}
		assert.Equal(t, 403, boss.ErrorCode("erase_user", object{"user": "ada"}),
			"only the product may erase its users")
	})
}

func TestEndedSessionsLeaveWithTheirReason(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ben, ada := s.Reader(t, "ben").In("tea"), s.Reader(t, "ada").In("tea")
		require.NoError(t, backend(s).EraseUser(t.Context(), "ada"))
		assert.Equal(t, "removed", ben.WantLeft(ada.ID()).Reason)
		ada.WantClosed(client.CloseRemoved)
		require.ErrorContains(t, ada.Err(), "access was revoked")

		require.NoError(t, backend(s).Call(t.Context(), "close_room", object{"room": "tea"}, nil))
		ben.WantClosed(client.CloseRemoved)
		require.ErrorContains(t, ben.Err(), "the room was closed")
	})
}

func TestErasureLiftsNoBlockOrTimeout(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ctx, ben := t.Context(), s.Reader(t, "ben")
		s.Reader(t, "ada")
		ben.MustCall("block", object{"user": "ada"}, nil)
		require.NoError(t, backend(s).Call(ctx, "timeout", object{"user": "ada", "duration": 600_000}, nil))
		require.NoError(t, backend(s).EraseUser(ctx, "ada"))

		assert.Equal(t, 403, s.Reader(t, "ada").ErrorCode("make_room", object{"name": "den"}))
		var listed struct{ Timeouts []object }
		require.NoError(t, backend(s).Call(ctx, "timeouts", nil, &listed))
		assert.Len(t, listed.Timeouts, 1)
		assert.Equal(t, []client.User{{ID: "ada", Name: "ada"}}, s.Reader(t, "ben").Hello.UserState.Blocked)
	})
}

func TestCallDoesNotUndoErasure(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		for _, erased := range []string{"caller", "callee"} {
			grants := testclient.Grants{"call": true}
			from, to := s.Member(t, erased+"-caller", grants), s.Member(t, erased+"-callee", grants)
			from.MustCall("call", object{"to": to.User(), "media": "audio"}, nil)
			require.NoError(t, backend(s).EraseUser(t.Context(), erased+"-"+erased))
			time.Sleep(5 * time.Minute)
			_, err := backend(s).ExportUser(t.Context(), erased+"-"+erased, false)
			testclient.WantError(t, err, 404)
		}
	})
}

func TestRequestWithoutNameKeepsTheName(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		sign := func(name string) string {
			token, err := identity.Token{User: "nora", Name: name, Grants: identity.Grants{Room: "tea"}}.
				Sign(identity.APIKey{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret})
			require.NoError(t, err)
			return token
		}
		tea := s.Reader(t, "ben").MustMakeRoom("tea", client.RoomSettings{})
		for _, token := range []string{sign("Nora Real"), sign("")} {
			require.NoError(t, s.HTTPClient(token).Call(t.Context(), "open_conversation", object{"room": "tea"}, nil))
			require.NoError(t, s.HTTPClient(token).Call(t.Context(), "post",
				object{"conversation": tea.Conversation, "text": "hello"}, nil))
		}
		var read struct{ Posts []client.Post }
		require.NoError(t, s.HTTPClient(sign("")).Call(t.Context(), "posts",
			object{"conversation": tea.Conversation}, &read))
		require.Len(t, read.Posts, 2)
		assert.Equal(t, "Nora Real", read.Posts[1].From.Name)
	})
}

func TestExportAndEraseTokenUser(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ctx, key := t.Context(), backend(s)
		ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
		tea := ben.MustMakeRoom("tea", client.RoomSettings{})
		ada.MustOpenConversation(client.OpenParams{Room: "tea"})
		file, err := s.HTTPClient(ada.Hello.Resume).Upload(ctx, "note.txt", strings.NewReader("her note"))
		require.NoError(t, err)
		_, err = ada.Post(ctx, client.PostParams{Conversation: tea.Conversation, Text: "by ada", Files: []string{file}})
		require.NoError(t, err)
		ben.MustPost(tea.Conversation, "by ben")
		export := func(files bool) []byte {
			body, err := key.ExportUser(ctx, "ada", files)
			require.NoError(t, err)
			defer body.Close() //nolint:errcheck // read to the end
			content, err := io.ReadAll(body)
			require.NoError(t, err)
			return content
		}
		data := string(export(false))
		assert.True(t, strings.HasPrefix(data, `{"user":{"id":"ada"`), data)
		assert.Contains(t, data, "by ada")
		assert.NotContains(t, data, "by ben")
		content := export(true)
		archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
		require.NoError(t, err)
		require.Len(t, archive.File, 2)
		assert.Equal(t, "files/"+file+"-note.txt", archive.File[1].Name)
		_, err = key.ExportUser(ctx, "nobody", false)
		testclient.WantError(t, err, 404)

		require.NoError(t, key.EraseUser(ctx, "ada"))
		require.NoError(t, key.EraseUser(ctx, "ada"))
		ada.WantClosed(client.CloseRemoved)
		posts, err := ben.Posts(ctx, client.PostsParams{Conversation: tea.Conversation})
		require.NoError(t, err)
		require.Len(t, posts, 2)
		assert.Empty(t, posts[0].Text+posts[0].From.ID)
		assert.Equal(t, "by ben", posts[1].Text)
		_, err = key.Download(ctx, file)
		testclient.WantError(t, err, 404)

		again := s.Reader(t, "ada")
		again.MustOpenConversation(client.OpenParams{Room: "tea"})
		again.MustPost(tea.Conversation, "a new start")
		data = string(export(false))
		assert.Contains(t, data, "a new start")
		assert.NotContains(t, data, "by ada")
		assert.Len(t, audited(t, s, client.AuditQuery{Action: "user.exported", User: "ada"}), 3)
	})
}

func TestOldConnectionOutlastsRequestedReconnect(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		short, err := identity.Token{
			User: "ada", Expires: time.Now().Add(80 * time.Second), Grants: identity.Grants{Room: "tea"},
		}.Sign(identity.APIKey{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret})
		require.NoError(t, err)
		old := s.Connect(t, client.ConnectParams{Token: short}).In("tea")
		time.Sleep(72 * time.Second)
		s.Connect(t, client.ConnectParams{Token: short, Resume: old.Hello.Resume}).In("tea")
		time.Sleep(time.Second)
		require.NoError(t, old.Err())
		old.WantClosed(client.CloseReplaced)
	})
}
