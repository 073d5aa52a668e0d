package user

import (
	"bytes"
	"encoding/json"
	"errors"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestPreJoinInfoHasProfileColors(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	b, _ := s.member(owner, "bea")
	owner.MustMakeRoom("tea", client.RoomSettings{})
	bea := b.connect(client.ConnectParams{}).In("tea")
	bea.MustCall("change_account", object{"hue": 200}, nil)

	type door struct{ People []struct{ Hue int } }
	colored := func(d door) bool { return len(d.People) == 1 && d.People[0].Hue == 200 }
	wait.Until(t, "a visitor sees the color", func() bool {
		var one door
		var all struct{ Rooms []door }
		require.NoError(t, s.HTTPClient("").Do(t.Context(), http.MethodGet, "/v1/door?room=tea", "", nil, &one))
		require.NoError(t, s.HTTPClient("").Do(t.Context(), http.MethodGet, "/v1/rooms", "", nil, &all))
		return colored(one) && len(all.Rooms) == 1 && colored(all.Rooms[0])
	})
}

func TestProfileUpdateAndLookup(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	b, user := s.member(owner, "bea")
	bea := b.connect(client.ConnectParams{}).In("tea")
	require.Equal(t, "host", bea.Joined.Participant.Role, "the first participant of a room")
	require.Equal(t, 403, bea.ErrorCode("update", object{"name": "Somebody"}))

	for _, wrong := range []object{{"hue": 360}, {"hue": -1}, {"about": "a\nb"}, {"name": ""}, {"login": "x", "current": secret}} {
		require.Equal(t, 400, bea.ErrorCode("change_account", wrong), "%v", wrong)
	}
	var changed struct{ Account client.Account }
	bea.MustCall("change_account", object{"name": "Beatrix", "about": "at sea", "hue": 200}, &changed)
	require.Equal(t, []any{"Beatrix", "at sea", 200},
		[]any{changed.Account.Name, changed.Account.About, *changed.Account.Hue})
	testclient.Await(bea, "participant_updated",
		func(e client.ParticipantEvent) bool { return e.Participant.Name == "Beatrix" })

	var found struct{ People []client.Person }
	guest := s.browser().connect(client.ConnectParams{Name: "Gus"})
	guest.MustCall("people", object{"users": []string{user, "nobody"}}, &found)
	require.Len(t, found.People, 1)
	require.Equal(t, "at sea", found.People[0].About)
	require.Equal(t, 403, guest.ErrorCode("people", object{"search": "b"}))
	owner.MustCall("people", object{"search": "beatr"}, &found)
	require.Len(t, found.People, 1)
	require.Equal(t, client.CodeInvalidParams, owner.ErrorCode("people", object{}))
	require.Equal(t, 400, owner.ErrorCode("people", object{"users": make([]string, 101)}))

	bea.MustCall("change_account", object{"login": "Trixie", "current": secret}, nil)
	require.NoError(t, s.browser().signIn("trixie", secret))
}

func TestServerRolePermissions(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	link := invite(owner, object{"uses": 3, "ttl": 60_000, "rooms": []string{"tea"}})
	account := func(login string) (*browser, string) {
		b := s.browser()
		return b, b.signUp(login, link).Account.ID
	}
	b, bea := account("bea")
	c, cem := account("cem")
	d, dan := account("dan")
	moderator, member, other := b.connect(client.ConnectParams{}), c.connect(client.ConnectParams{}),
		d.connect(client.ConnectParams{})
	owner.MustCall("change_person", object{"user": bea, "role": "moderator"}, nil)

	moderator.MustCall("accounts", nil, nil) // the session has the new permissions
	for _, method := range []string{"accounts", "links"} {
		require.Equal(t, 403, member.ErrorCode(method, nil))
	}
	require.Equal(t, 403, member.ErrorCode("change_person", object{"user": dan, "state": "disabled"}))
	require.Equal(t, 403, moderator.ErrorCode("change_person", object{"user": bea, "role": "owner"}))
	require.Equal(t, 403, moderator.ErrorCode("change_person", object{"user": owner.User(), "state": "disabled"}))
	require.Equal(t, 403, moderator.ErrorCode("change_server", object{"name": "mine"}))
	require.Equal(t, 403, moderator.ErrorCode("make_link", object{"kind": "reset", "user": owner.User()}))
	require.Equal(t, 404, moderator.ErrorCode("change_person", object{"user": "nobody", "state": "disabled"}))

	moderator.MustCall("change_person", object{"user": dan, "state": "disabled"}, nil)
	other.WantClosed(client.CloseUnauthorized)
	require.Equal(t, 403, client.Code(d.signIn("dan", secret)))

	// The last owner cannot be demoted, disabled or deleted.
	require.Equal(t, 409, owner.ErrorCode("change_person", object{"user": owner.User(), "role": "member"}))
	require.Equal(t, 409, owner.ErrorCode("change_person", object{"user": owner.User(), "state": "disabled"}))
	require.Equal(t, 409, owner.ErrorCode("delete_account", object{"current": secret}))
	owner.MustCall("change_person", object{"user": cem, "role": "owner"}, nil)
	owner.MustCall("change_person", object{"user": owner.User(), "role": "member"}, nil)
	require.Equal(t, 403, owner.ErrorCode("accounts", nil))
	member.MustCall("change_server", object{"name": "Cem's"}, nil)
	member.MustCall("change_person", object{"user": bea, "role": "owner"}, nil)
	moderator.MustCall("change_person", object{"user": bea, "state": "disabled"}, nil) // herself
	moderator.WantClosed(client.CloseUnauthorized)

	var links struct {
		Links []struct {
			ID, Kind string
			Uses     int
		}
	}
	member.MustCall("make_link", object{"kind": "invite"}, nil)
	member.MustCall("links", nil, &links)
	require.Len(t, links.Links, 1, "the first one is used up")
	member.MustCall("remove_link", object{"link": links.Links[0].ID}, &links)
	require.Empty(t, links.Links)
	for _, wrong := range []object{
		{"kind": "owner"}, {"kind": "invite", "uses": 0}, {"kind": "invite", "ttl": 1},
		{"kind": "invite", "rooms": []string{"a b"}},
	} {
		require.Equal(t, 400, member.ErrorCode("make_link", wrong), "%v", wrong)
	}
}

// get returns the response body and headers for a path.
func (b *browser) get(path string) ([]byte, http.Header) {
	b.t.Helper()
	answer, err := b.Client.Get(b.URL + path)
	require.NoError(b.t, err)
	body, err := io.ReadAll(answer.Body)
	require.NoError(b.t, errors.Join(err, answer.Body.Close()))
	return body, answer.Header
}

func TestAccountExportAndDeletion(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		b, user := s.member(owner, "bea")
		require.NoError(t,
			b.Do(t.Context(), http.MethodPut, "/v1/account/picture", "image/png", picture(t, 300, 200, 255), nil))
		export, header := b.get("/v1/account/export")
		require.Contains(t, header.Get("Content-Disposition"), "hubbub-bea.json")
		var taken struct {
			Account client.Account
			Devices []any
			Picture string
		}
		require.NoError(t, json.Unmarshal(export, &taken), "%s", export)
		require.Equal(t, user, taken.Account.ID)
		require.Len(t, taken.Devices, 1)
		require.Contains(t, taken.Picture, "data:image/jpeg;base64,")
		require.NotContains(t, string(export), "argon2")

		bea := b.connect(client.ConnectParams{})
		require.Equal(t, 403, bea.ErrorCode("delete_account", object{"current": "wrong horse"}))
		bea.MustCall("delete_account", object{"current": secret}, nil)
		bea.WantClosed(client.CloseUnauthorized)
		require.Equal(t, 401, client.Code(b.signIn("bea", secret)))
		require.Equal(t, 401, client.Code(b.Do(t.Context(), http.MethodGet, "/v1/account/export", "", nil, nil)))
		var found struct{ People []client.Person }
		owner.MustCall("people", object{"users": []string{user}}, &found)
		require.Subset(t, []client.Person{{ID: user}}, found.People, "until the rest is deleted")
		time.Sleep(5 * time.Minute)
		owner.MustCall("people", object{"users": []string{user}}, &found)
		require.Empty(t, found.People)
	})
}

// picture returns a solid-color PNG.
func picture(t *testing.T, width, height int, alpha uint8) []byte {
	t.Helper()
	return encode(t, width, height, alpha, png.Encode)
}

func encode(t *testing.T, width, height int, alpha uint8, by func(io.Writer, image.Image) error) []byte {
	t.Helper()
	p := image.NewNRGBA(image.Rect(0, 0, width, height))
	for i := 0; i < len(p.Pix); i += 4 {
		copy(p.Pix[i:], []uint8{200, 100, 50, alpha})
	}
	var file bytes.Buffer
	require.NoError(t, by(&file, p))
	return file.Bytes()
}

func TestAvatarIsResizedAndStripped(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	b := s.browser()
	b.signUp("ada", s.owner)
	put := func(file []byte) (path string, err error) {
		var answer struct{ Picture string }
		err = b.Do(t.Context(), http.MethodPut, "/v1/account/picture", "image/png", file, &answer)
		return answer.Picture, err
	}
	asJPEG := func(w io.Writer, p image.Image) error { return jpeg.Encode(w, p, nil) }
	asGIF := func(w io.Writer, p image.Image) error { return gif.Encode(w, p, nil) }
	before := ""
	for kind, file := range map[string][]byte{
		"image/jpeg":      append(encode(t, 500, 300, 255, asJPEG), "GPS: at home"...),
		"image/png":       picture(t, 30, 600, 100),
		"image/jpeg; gif": encode(t, 40, 40, 255, asGIF),
	} {
		path, err := put(file)
		require.NoError(t, err, kind)
		require.NotEqual(t, before, path)
		body, header := s.browser().get(path)
		require.Equal(t, kind[:len(header.Get("Content-Type"))], header.Get("Content-Type"))
		require.Equal(t, "nosniff", header.Get("X-Content-Type-Options"))
		require.Contains(t, header.Get("Cache-Control"), "immutable")
		require.NotContains(t, string(body), "GPS")
		got, _, err := image.Decode(bytes.NewReader(body))
		require.NoError(t, err)
		require.Equal(t, image.Rect(0, 0, 256, 256), got.Bounds())
		require.InDelta(t, 200, color.NRGBAModel.Convert(got.At(128, 128)).(color.NRGBA).R, 12) // a GIF has few colours
		if before != "" {
			require.Equal(t, 404, client.Code(b.Do(t.Context(), http.MethodGet, before, "", nil, nil)),
				"the last one remains")
		}
		before = path
	}
	_, err := put([]byte("<svg onload='alert(1)'/>"))
	require.Equal(t, 400, client.Code(err))
	_, err = put(make([]byte, 2<<20+1))
	require.Equal(t, 413, client.Code(err))
	bomb := picture(t, 1, 1, 255)
	copy(bomb[16:], []byte{0, 0, 0xff, 0xff, 0, 0, 0xff, 0xff}) // declares 65,535 by 65,535 pixels
	_, err = put(bomb)
	require.Contains(t, []int{400, 413}, client.Code(err))
	require.Equal(t, before, b.connect(client.ConnectParams{}).Hello.Home.Account.Picture)
	require.NoError(t, b.Do(t.Context(), http.MethodDelete, "/v1/account/picture", "", nil, nil))
	require.Empty(t, b.connect(client.ConnectParams{}).Hello.Home.Account.Picture)
}
