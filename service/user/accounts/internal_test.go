package accounts

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/binary"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"io"
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/userdata"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/oidc"
)

func TestDescribeDevice(t *testing.T) {
	t.Parallel()
	for userAgent, want := range map[string]string{
		"Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0":                                                                     "Firefox, Linux",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36 Edg/140.0.0.0":              "Edge, Windows",
		"Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Mobile/15E148 Safari/604.1":    "Safari, iPhone",
		"Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36":                      "Chrome, macOS",
		"Mozilla/5.0 (Linux; Android 15; SM-S911B) AppleWebKit/537.36 (KHTML, like Gecko) SamsungBrowser/28.0 Chrome/130.0.0.0 Mobile Safari/537.36": "Samsung Internet, Android",
		"tea\u202e-client/1.0\x00": "tea-client/1.0",
		"":                         "",
	} {
		require.Equal(t, want, describeDevice(userAgent))
	}
}

func TestOIDCRoleMapping(t *testing.T) {
	t.Parallel()
	hosts, all := oidc.Roles{Moderators: []string{"hosts"}}, oidc.Roles{Owners: []string{"boss"}, Moderators: []string{"hosts"}, Members: []string{"staff"}}
	for _, c := range []struct {
		by       oidc.Roles
		now      accountdb.Role
		has      string
		want     accountdb.Role
		admitted bool
	}{
		{oidc.Roles{}, accountdb.Owner, "", accountdb.Owner, true},
		{oidc.Roles{}, accountdb.Moderator, "boss", accountdb.Moderator, true},
		{hosts, accountdb.Owner, "", accountdb.Owner, true},
		{hosts, accountdb.Owner, "hosts", accountdb.Owner, true},
		{hosts, accountdb.Member, "hosts", accountdb.Moderator, true},
		{hosts, accountdb.Moderator, "", accountdb.Member, true},
		{all, accountdb.Owner, "hosts", accountdb.Moderator, true},
		{all, accountdb.Member, "boss", accountdb.Owner, true},
		{all, accountdb.Owner, "staff", accountdb.Member, true},
		{all, accountdb.Owner, "", accountdb.Member, false},
	} {
		role, admitted := roleOf(c.by, c.now, []string{c.has})
		assert.Equal(t, c.want, role, "%+v", c)
		assert.Equal(t, c.admitted, admitted, "%+v", c)
	}
}

func TestLoginDerivedFromClaims(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ called, name, want string }{
		{"Mira", "", "mira"}, {"mira.h@example.org", "", "mira.h"}, {"", "Mira  Halloran", "mira.halloran"}, {"?", "王小明", "王小明"},
		{"-x-", "!", "somebody"}, {strings.Repeat("a", 40), "", strings.Repeat("a", 32)},
	} {
		require.Equal(t, c.want, loginFrom(c.called, c.name))
	}
	for _, n := range []int{1, 2, maxLoginCandidates} {
		login, err := checkLogin(loginCandidate(strings.Repeat("a", 32), n))
		require.NoError(t, err, login)
	}
	require.Equal(t, "Mira", nameFrom("\u202e", " Mi\u200bra "))
	require.Equal(t, "Somebody", nameFrom("", "\u200b"))
}

// A rename or sign-out races with a node's read of the previous state.
func TestReadGuardDiscardsStaleRead(t *testing.T) {
	t.Parallel()
	var r readGuard
	stored, read, applied := "Ada", "", []string{}
	err := r.do(func() error {
		if read = stored; stored == "Ada" {
			stored = "Countess"
			r.invalidate()
		}
		return nil
	}, func() { applied = append(applied, read) })
	require.NoError(t, err)
	require.Equal(t, []string{"Countess"}, applied)
	require.ErrorIs(t, r.do(func() error { return io.EOF }, func() { t.Error("nothing was read") }), io.EOF)
}

// withOrientation puts an Exif segment with an orientation into a JPEG.
func withOrientation(file []byte, value uint16, order binary.AppendByteOrder, name string) []byte {
	tiff := order.AppendUint32(order.AppendUint16([]byte(name), 42), 8)
	tiff = order.AppendUint16(tiff, 2)
	tiff = append(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, 0x0100), 3), 1), 0, 0, 0, 0)
	tiff = order.AppendUint16(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, 0x0112), 3), 1), value)
	tiff = append(tiff, 0, 0, 0, 0, 0, 0)
	segment := append([]byte("Exif\x00\x00"), tiff...)
	head := binary.BigEndian.AppendUint16([]byte{0xff, 0xd8, 0xff, 0xe1}, uint16(len(segment)+2))
	return append(append(head, segment...), file[2:]...)
}

// The stored image has a red top-left corner and is tagged with each of the eight Exif orientations.
func TestAvatarAppliesExifOrientation(t *testing.T) {
	t.Parallel()
	corners := [4]image.Point{{20, 20}, {235, 20}, {20, 235}, {235, 235}} // upper left, upper right, lower left, lower right
	picture := image.NewRGBA(image.Rect(0, 0, 300, 300))
	draw.Draw(picture, image.Rect(0, 0, 100, 100), image.NewUniform(color.RGBA{R: 255, A: 255}), image.Point{}, draw.Src)
	var file bytes.Buffer
	require.NoError(t, jpeg.Encode(&file, picture, nil))
	// The corner in which the first stored pixel is displayed (Exif 2.32, Orientation table).
	for value, want := range map[uint16]int{1: 0, 2: 1, 3: 3, 4: 2, 5: 0, 6: 1, 7: 3, 8: 2} {
		for name, order := range map[string]binary.AppendByteOrder{"II": binary.LittleEndian, "MM": binary.BigEndian} {
			small, err := makeAvatar(withOrientation(file.Bytes(), value, order, name))
			require.NoError(t, err)
			got, _, err := image.Decode(bytes.NewReader(small.Content))
			require.NoError(t, err)
			for i, at := range corners {
				r, _, _, _ := got.At(at.X, at.Y).RGBA()
				require.Equal(t, i == want, r > 0x8000, "orientation %d, corner %d", value, i)
			}
		}
	}
}

func TestArchiveListsOmittedFiles(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	a := archive{zip: zip.NewWriter(&file), limit: 2}
	for _, id := range []string{"a", "gone", "c", "d"} {
		require.NoError(t, a.add(t.Context(), userdata.File{ID: id, Name: "x", Open: func(context.Context) (io.ReadCloser, error) {
			if id == "gone" {
				return nil, userdata.ErrGone
			}
			return io.NopCloser(strings.NewReader(id)), nil
		}}))
	}
	require.NoError(t, a.close())
	r, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len()))
	require.NoError(t, err)
	require.Len(t, r.File, 2)
	content, err := fs.ReadFile(r, "files/a-x")
	require.NoError(t, err)
	require.Equal(t, "a", string(content))
	missing, err := fs.ReadFile(r, "missing.json")
	require.NoError(t, err)
	require.JSONEq(t, `[{"id":"gone","name":"x"},{"id":"c","name":"x"},{"id":"d","name":"x"}]`, string(missing))
}

func TestLinksUseServerOrigin(t *testing.T) {
	for _, test := range []struct {
		address string // the configured address
		origins []string
		page    string
		want    string
	}{
		{"https://voice.example.org/", nil, "https://voice.example.org", "https://voice.example.org/"},
		{"https://voice.example.org/", nil, "http://192.168.1.5:8080", "http://192.168.1.5:8080/"}, // same server, different host name
		{"https://voice.example.org/", nil, "", "https://voice.example.org/"},
		{"https://voice.example.org/", []string{"https://club.example"}, "https://club.example", "https://voice.example.org/"},
		{"http://127.0.0.1:8080/", []string{"http://localhost:8000"}, "http://localhost:8000", "http://127.0.0.1:8080/"},
		{"http://127.0.0.1:8080/", []string{"*"}, "http://localhost:8000", "http://127.0.0.1:8080/"},
		// Behind a proxy, with only the origin configured.
		{"http://127.0.0.1:8080/", []string{"https://voice.example.org"}, "https://voice.example.org", "https://voice.example.org/"},
	} {
		p := &Service{cfg: Config{Address: test.address, Origins: func() []string { return test.origins }}}
		assert.Equal(t, test.want, p.address(test.page), "on %q of a server at %s", test.page, test.address)
	}
}
