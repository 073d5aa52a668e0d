package chat

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/server"
	"hubbub/service/chat/files/filedb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/wait"
)

func chunk(name, body string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(body)))) + name + body +
		string(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE([]byte(name+body))))
}

// pngOf returns a PNG with the declared size and arbitrary data.
func pngOf(width, height uint32, data string) string {
	size := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, width), height)
	return "\x89PNG\r\n\x1a\n" + chunk(
		"IHDR",
		string(size)+"\x08\x06\x00\x00\x00",
	) + chunk(
		"IDAT",
		data,
	) + chunk(
		"IEND",
		"",
	)
}

// bomb is 64 MiB of zeros in 64 KiB.
func bomb(t *testing.T) string {
	t.Helper()
	var packed bytes.Buffer
	w := zlib.NewWriter(&packed)
	for range 64 {
		_, err := w.Write(make([]byte, 1<<20))
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return packed.String()
}

func TestMaliciousFilesAreRejected(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	ada := s.user("ada")
	for _, c := range []struct {
		name, content string
		code          int
		says          string
	}{
		{"a-billion-pixels.png", pngOf(40_000, 25_000, ""), http.StatusRequestEntityTooLarge, "too many pixels"},
		{"circle.tif", "MM\x00\x2a\x00\x00\x00\x08\x00\x00\x00\x00\x00\x08", http.StatusUnsupportedMediaType, "too many metadata parts"},
		{"film.mp4", strings.Repeat("x", 20<<20+1), http.StatusRequestEntityTooLarge, "maximum is"},
	} {
		_, err := ada.upload(c.name, c.content)
		require.Equal(t, c.code, client.Code(err), "%s: %v", c.name, err)
		require.ErrorContains(t, err, c.says, c.name)
	}
	counts := metricstest.Values(t, s.Node, "")
	require.InDelta(t, 1, counts["hubbub_signaling_refused_files_total invalid"], 0)
	require.InDelta(t, 2, counts["hubbub_signaling_refused_files_total too_large"], 0)
}

func TestDownloadsCannotRunScripts(t *testing.T) {
	t.Parallel()
	ada, to := sender(t)
	script := "<script>alert(document.cookie)</script>"
	var picture bytes.Buffer
	require.NoError(t, gif.Encode(&picture, image.NewGray(image.Rect(0, 0, 2, 2)), nil))
	for _, c := range []struct{ name, content, kind, disposition string }{
		{"page.html", "<!DOCTYPE html>" + script, "application/octet-stream", "attachment"},
		{"drawing.svg", `<svg xmlns="http://www.w3.org/2000/svg">` + script + `</svg>`, "application/octet-stream", "attachment"},
		{"paper.pdf", "%PDF-1.7 " + script, "application/octet-stream", "attachment"},
		{"both.gif", picture.String() + script, "image/gif", "inline"},
		{"../../a\u202egnp.exe", "MZ" + script, "application/octet-stream", "attachment"},
		{"日 本.txt", script, "application/octet-stream", "attachment"},
	} {
		file := ada.post(to, c.name, c.content)
		status, header, content := ada.request(http.MethodGet, "/"+file.ID, nil, "")
		require.Equal(t, http.StatusOK, status, c.name)
		require.Equal(t, c.kind, header.Get("Content-Type"), c.name)
		require.True(t, strings.HasPrefix(header.Get("Content-Disposition"), c.disposition), c.name)
		require.Equal(t, "nosniff", header.Get("X-Content-Type-Options"))
		require.Equal(t, "sandbox; default-src 'none'", header.Get("Content-Security-Policy"))
		require.Equal(t, "private, no-cache", header.Get("Cache-Control"))
		if c.name == "both.gif" {
			require.NotContains(t, content, "script")
		}
		status, header, _ = ada.request(http.MethodGet, "/"+file.ID+"?download",
			map[string]string{"If-None-Match": strconv.Quote(file.ID)}, "")
		require.Equal(t, http.StatusNotModified, status)
		require.Equal(t, "private, no-cache", header.Get("Cache-Control"))
	}
	require.Equal(t, "agnp.exe", ada.post(to, "../../a\u202egnp.exe", "MZ").Name)
}

// TestUploadsFollowTus checks the requirements of tus 1.0, one per line.
func TestUploadsFollowTus(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	ada, eve := s.user("ada"), s.user("eve")
	const part = "application/offset+octet-stream"
	ask := func(p *uploader, want int, method, path string, header map[string]string, body string) http.Header {
		t.Helper()
		all := map[string]string{"Tus-Resumable": "1.0.0"}
		maps.Copy(all, header)
		status, answer, text := p.request(method, path, all, body)
		require.Equal(t, want, status, "%s %s: %s", method, path, text)
		return answer
	}
	offer := ask(ada, http.StatusNoContent, http.MethodOptions, "", nil, "")
	require.Equal(t, []string{"1.0.0", "creation,termination"},
		[]string{offer.Get("Tus-Version"), offer.Get("Tus-Extension")})
	require.Equal(
		t,
		"1.0.0",
		ask(
			ada,
			http.StatusPreconditionFailed,
			http.MethodPost,
			"",
			map[string]string{"Tus-Resumable": "2.0.0", "Upload-Length": "5"},
			"",
		).Get("Tus-Version"),
	)
	ask(ada, http.StatusBadRequest, http.MethodPost, "", map[string]string{"Upload-Defer-Length": "1"}, "")

	metadata := "filename bm90ZS50eHQ=,other"
	at := ask(
		ada,
		http.StatusCreated,
		http.MethodPost,
		"",
		map[string]string{"Upload-Length": "11", "Upload-Metadata": metadata},
		"",
	).Get("Location")
	at = strings.TrimPrefix(at, "/v1/files")
	status := ask(ada, http.StatusOK, http.MethodHead, at, nil, "")
	require.Equal(
		t,
		[]string{"0", "11", metadata, "no-store"},
		[]string{
			status.Get("Upload-Offset"),
			status.Get("Upload-Length"),
			status.Get("Upload-Metadata"),
			status.Get("Cache-Control"),
		},
	)
	ask(eve, http.StatusNotFound, http.MethodHead, at, nil, "")
	ask(ada, http.StatusUnsupportedMediaType, http.MethodPatch, at,
		map[string]string{"Upload-Offset": "0", "Content-Type": "text/plain"}, "hello")
	ask(ada, http.StatusConflict, http.MethodPatch, at, map[string]string{"Upload-Offset": "3", "Content-Type": part},
		"hello")
	ask(ada, http.StatusRequestEntityTooLarge, http.MethodPatch, at,
		map[string]string{"Upload-Offset": "0", "Content-Type": part}, "hello hello hello")
	require.Equal(
		t,
		"6",
		ask(
			ada,
			http.StatusNoContent,
			http.MethodPatch,
			at,
			map[string]string{"Upload-Offset": "0", "Content-Type": part},
			"hello ",
		).Get("Upload-Offset"),
	)
	_, err := ada.Client.Post(t.Context(), client.PostParams{Conversation: ada.with("eve"), Files: []string{at[1:]}})
	require.Equal(t, http.StatusNotFound, client.Code(err)) // it is not complete

	// Bytes received before a connection drops are kept.
	line, err := s.NetDial(t.Context(), "", "")
	require.NoError(t, err)
	_, err = line.Write(
		[]byte("PATCH /v1/files" + at + " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + ada.web.Token +
			"\r\nTus-Resumable: 1.0.0\r\nUpload-Offset: 6\r\nContent-Type: " + part + "\r\nContent-Length: 5\r\n\r\nwor"),
	)
	require.NoError(t, err)
	require.NoError(t, line.Close())
	wait.Until(t, "the partial upload is retained",
		func() bool { return ask(ada, http.StatusOK, http.MethodHead, at, nil, "").Get("Upload-Offset") == "9" })
	ask(ada, http.StatusNoContent, http.MethodPost, at,
		map[string]string{"X-HTTP-Method-Override": "PATCH", "Upload-Offset": "9", "Content-Type": part}, "ld")
	require.Equal(t, "11", ask(ada, http.StatusOK, http.MethodHead, at, nil, "").Get("Upload-Offset"))
	_, _, content := ada.request(http.MethodGet, at, nil, "")
	require.Equal(t, "hello world", content)
	ask(ada, http.StatusNoContent, http.MethodDelete, at, nil, "")
	ask(ada, http.StatusNotFound, http.MethodHead, at, nil, "")
	wait.Until(t, "the file is gone", func() bool { return s.kept() == 0 })
}

// kept counts the files on disk.
func (s *fileServer) kept() int { return logcapture.Files(s.t, s.folder) }

func TestFileAccessFollowsRoomAccess(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	host := s.user("host")
	file := host.post(host.MustMakeRoom("tea", client.RoomSettings{}).Conversation, "leaf.txt", "green")
	get := func(p *uploader) int {
		t.Helper()
		status, _, _ := p.request(http.MethodGet, "/"+file.ID, nil, "")
		return status
	}
	guest := s.uploader("192.0.2.7", client.ConnectParams{Name: "Guest"})
	require.Equal(t, http.StatusOK, get(guest))

	// The guest's browser loads images with a cookie that authorizes downloads only.
	jar, err := cookiejar.New(nil)
	require.NoError(t, err)
	page := client.HTTP{URL: s.URL, Token: guest.web.Token, Client: &http.Client{Jar: jar, Transport: s.HTTP.Transport}}
	require.NoError(t, page.Post(t.Context(), "/v1/files/access", map[string]any{}, nil))
	page.Token = ""
	content, err := page.Download(t.Context(), file.ID)
	require.NoError(t, err)
	require.NoError(t, content.Close())
	_, err = page.Upload(t.Context(), "x.txt", strings.NewReader("x"))
	require.Equal(t, http.StatusUnauthorized, client.Code(err))

	host.In("tea").MustModerate(client.Order{Participant: guest.In("tea").ID(), Action: "ban"})
	require.Equal(t, http.StatusUnauthorized, get(guest)) // a ban ends the session
	_, err = page.Download(t.Context(), file.ID)
	require.Equal(t, http.StatusUnauthorized, client.Code(err))
	again := s.uploader("192.0.2.7", client.ConnectParams{Name: "Guest again"}) // the ban applies to the address
	require.Equal(t, http.StatusNotFound, get(again))
	require.Equal(t, http.StatusOK, get(host))

	later := s.uploader("192.0.2.8", client.ConnectParams{Name: "Later"})
	require.Equal(t, http.StatusOK, get(later))
	require.NoError(t, host.Call(t.Context(), "change_room", map[string]any{"room": "tea", "enter": "invited"}, nil))
	require.Equal(t, http.StatusNotFound, get(later))
	require.NoError(t, later.Leave())
	wait.Until(t, "the session has ended", func() bool { return get(later) == http.StatusUnauthorized })
	require.NoError(t, host.Call(t.Context(), "remove_room", map[string]any{"room": "tea"}, nil))
	require.Equal(t, http.StatusNotFound, get(host))
}

func TestOneNetworkCannotExhaustStorage(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, func(cfg *server.Config) {
		cfg.FileLimits = filedb.Limits{File: 1 << 20, Person: 3 << 20, Total: 4 << 20}
	})
	megabyte := strings.Repeat("x", 1<<20)
	sent, err := 0, error(nil)
	for ; err == nil; sent++ { // each time as another guest
		_, err = s.uploader("192.0.2.66", client.ConnectParams{Name: "Eve"}).upload("x.txt", megabyte)
		require.Less(t, sent, 4)
	}
	require.Equal(t, http.StatusInsufficientStorage, client.Code(err))
	ada := s.user("ada")
	id, err := ada.upload("x.txt", megabyte)
	require.NoError(t, err)
	require.NoError(t, ada.web.Do(t.Context(), http.MethodGet, "/v1/files/"+id, "", nil, nil))
}

func TestSmallFileFloodIsRejected(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	eve, ada := s.uploader("192.0.2.66", client.ConnectParams{Name: "Eve"}), s.user("ada")
	var err error
	for n := 0; err == nil; n++ {
		require.LessOrEqual(t, n, 100)
		_, err = eve.upload("x.txt", "x")
	}
	require.Equal(t, http.StatusInsufficientStorage, client.Code(err))
	_, err = ada.upload("x.txt", "x")
	require.NoError(t, err)
}

func TestFilesDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	s := serveFiles(t, func(cfg *server.Config) {
		cfg.Storage, cfg.Unlimited = database.Open(t, storage.Location{Postgres: postgres.URL()}), true
	})
	ada := s.user("ada")
	to := ada.with("bea")
	file, err := ada.upload("x.txt", "x")
	require.NoError(t, err)
	post := func() error {
		_, err := ada.Client.Post(t.Context(),
			client.PostParams{Conversation: to, Files: []string{file}, Nonce: "once"})
		return err
	}
	postgres.Kill()
	require.Equal(t, http.StatusServiceUnavailable, client.Code(post()))
	_, err = ada.upload("y.txt", "y")
	require.Equal(t, http.StatusServiceUnavailable, client.Code(err))
	_, err = ada.web.Download(t.Context(), file)
	require.Equal(t, http.StatusServiceUnavailable, client.Code(err))
	postgres.Restart()
	wait.Success(t, "the post", post)
}

func TestUploadResumesOnAnotherNode(t *testing.T) {
	t.Parallel()
	at := storage.Location{Postgres: database.PostgresURL(t)}
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	shared := func(cfg *server.Config) { cfg.Storage, cfg.Files = database.Open(t, at), blobs }
	one, two := serveFiles(t, shared).user("ada"), serveFiles(t, shared).user("ada")
	header := map[string]string{
		"Tus-Resumable": "1.0.0",
		"Upload-Length": "11",
		"Content-Type":  "application/offset+octet-stream",
	}
	_, begun, _ := one.request(http.MethodPost, "", header, "")
	file := strings.TrimPrefix(begun.Get("Location"), "/v1/files")
	for i, part := range []string{"hello", " wor", "ld"} {
		header["Upload-Offset"] = []string{"0", "5", "9"}[i]
		status, _, text := []*uploader{two, one, two}[i].request(http.MethodPatch, file, header, part)
		require.Equal(t, http.StatusNoContent, status, text)
	}
	_, _, content := one.request(http.MethodGet, file, nil, "")
	require.Equal(t, "hello world", content)
}

func TestImagesKeepVisibleContent(t *testing.T) {
	t.Parallel()
	ada, to := sender(t)
	var large, small bytes.Buffer
	require.NoError(t, jpeg.Encode(&large, image.NewGray(image.Rect(0, 0, 3000, 1000)), nil))
	require.NoError(t, png.Encode(&small, image.NewGray(image.Rect(0, 0, 30, 10))))
	file := ada.post(to, "wide.jpg", large.String())
	require.Equal(t, []int{3000, 1000}, []int{file.Width, file.Height})
	require.Equal(t, &client.PictureSize{Width: 1200, Height: 400}, file.Preview)
	status, header, _ := ada.request(http.MethodGet, "/"+file.ID+"/preview", nil, "")
	require.Equal(t, []any{http.StatusOK, "image/jpeg"}, []any{status, header.Get("Content-Type")})
	file = ada.post(to, "icon.png", small.String())
	require.Nil(t, file.Preview)
	status, _, _ = ada.request(http.MethodGet, "/"+file.ID+"/preview", nil, "")
	require.Equal(t, http.StatusNotFound, status)
}

// The files have misleading extensions or are corrupt.
func TestMediaTypeIsSniffedFromContent(t *testing.T) {
	t.Parallel()
	ada, to := sender(t)
	place := "Exif\x00\x00II\x2a\x00\x08\x00\x00\x00\x01\x00\x25\x88\x04\x00\x01\x00\x00\x00\x1a\x00\x00\x00\x00\x00\x00\x00" +
		"\x01\x00\x02\x00\x02\x00\x0a\x00\x00\x00\x2c\x00\x00\x00\x00\x00\x00\x0048.1372 N\x00"
	var photo bytes.Buffer
	require.NoError(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 1000, 900)), nil))
	size := box("ispe", "\x00\x00\x00\x00\x00\x00\x00\x40\x00\x00\x00\x30")
	still := box("meta", "\x00\x00\x00\x00", box("iprp", box("ipco", size)))
	for _, c := range []struct {
		name, content string
		kind, served  string
		width         int
	}{
		{"page.jpg", "<html><script>alert(1)</script></html>", "file", "application/octet-stream", 0},
		{"archive.gif", "PK\x03\x04", "file", "application/octet-stream", 0},
		{"funny.gif", box("ftyp", "isom\x00\x00\x00\x00"), "video", "video/mp4", 0},
		{"phone.jpg", box("ftyp", "heic\x00\x00\x00\x00") + still, "file", "application/octet-stream", 64},
		{"new.avif", box("ftyp", "mif1\x00\x00\x00\x00miafavif") + still, "image", "image/avif", 64},
		{"half.jpeg", "\xff\xd8\xff\xe1\x00\x40" + place, "file", "application/octet-stream", 0},
		{"shifted.jpg", "\x00\x01\xff\xd8\xff\xe1\x00\x40" + place, "file", "application/octet-stream", 0},
		{"about.txt", "GIF89a is a format", "file", "application/octet-stream", 0},
		{"cut.jpg", photo.String()[:photo.Len()/2], "image", "image/jpeg", 1000},
		{"bomb.png", pngOf(900, 900, bomb(t)), "image", "image/png", 900},
		{".gitkeep", "", "file", "application/octet-stream", 0},
	} {
		file := ada.post(to, c.name, c.content)
		require.Equal(t, []any{c.name, c.kind, c.width}, []any{file.Name, file.Kind, file.Width}, c.name)
		require.Nil(t, file.Preview, c.name)
		status, header, content := ada.request(http.MethodGet, "/"+file.ID, nil, "")
		require.Equal(t, []any{http.StatusOK, c.served}, []any{status, header.Get("Content-Type")}, c.name)
		require.NotContains(t, content, "48.1372", c.name)
		if c.kind == "file" {
			require.Len(t, content, len(c.content), c.name)
		}
	}
}

// box builds an ISO/IEC 14496-12 box, as used in MP4 and HEIC.
func box(name string, content ...string) string {
	body := strings.Join(content, "")
	return string(binary.BigEndian.AppendUint32(nil, uint32(8+len(body)))) + name + body
}

func TestLocationIsErasedFromVideosAndPhotos(t *testing.T) {
	t.Parallel()
	const place = "+48.1372+011.5755/"
	ada, to := sender(t)
	data := box("mdat", strings.Repeat("picture", 2<<20)) // uploaded in two parts
	zero := "\x00\x00\x00\x00"
	for _, c := range []struct{ name, content, kind string }{
		{"android.mp4", box("ftyp", "mp42", zero) + data + box("moov", box("udta", box("\xa9xyz", "\x00\x12\x15\xc7", place))), "video/mp4"},
		{"iphone.mov", box("ftyp", "qt  ", zero) + data + box("moov", box("meta", box("hdlr", zero, zero, "mdta", zero, zero, zero),
			box("keys", zero, "\x00\x00\x00\x01", box("mdta", "com.apple.quicktime.location.ISO6709")),
			box("ilst", box("\x00\x00\x00\x01", box("data", "\x00\x00\x00\x01", zero, place))))), "video/quicktime"},
		{"iphone.heic", box("ftyp", "heic", zero) + box("meta", zero, box("iinf", zero, "\x00\x01", box("infe", "\x02\x00\x00\x00\x00\x07\x00\x00Exif\x00")),
			box("iloc", "\x01\x00\x00\x00\x44\x00\x00\x01", "\x00\x07\x00\x01\x00\x00\x00\x01", zero,
				"\x00\x00\x00\x1c"),
			box("idat", zero, "MM\x00\x2a", "\x00\x00", place)) + data, "application/octet-stream"},
	} {
		require.Contains(t, c.content, place)
		file := ada.post(to, c.name, c.content)
		status, header, content := ada.request(http.MethodGet, "/"+file.ID, nil, "")
		require.Equal(t, []any{http.StatusOK, c.kind}, []any{status, header.Get("Content-Type")}, c.name)
		require.Len(t, content, len(c.content), c.name)
		require.NotContains(t, content, "48.1372", c.name)
		require.Equal(t, strings.Index(c.content, data), strings.Index(content, data), c.name)
	}
}

func TestWhisperAttachmentsRequireStoredMessages(t *testing.T) {
	t.Parallel()
	s := serveFiles(t, nil)
	ada, bea := s.user("ada"), s.user("bea")
	guest, other := s.uploader("192.0.2.7", client.ConnectParams{Name: "Gus"}),
		s.uploader("192.0.2.8", client.ConnectParams{Name: "Eve"})
	whisper := func(from, to *uploader) (file string, err error) {
		t.Helper()
		file, err = from.upload("plan.txt", "tea at four")
		require.NoError(t, err)
		return file, from.Call(t.Context(), "whisper", map[string]any{"to": to.Hello.User.ID, "files": []string{file}},
			nil)
	}
	for _, from := range []*uploader{ada, guest} {
		file, err := whisper(from, bea)
		require.NoError(t, err)
		status, _, content := bea.request(http.MethodGet, "/"+file, nil, "")
		require.Equal(t, []any{http.StatusOK, "tea at four"}, []any{status, content})
		status, _, _ = other.request(http.MethodGet, "/"+file, nil, "")
		require.Equal(t, http.StatusNotFound, status)
	}
	file, err := whisper(guest, other)
	require.Equal(t, http.StatusForbidden, client.Code(err))
	status, _, _ := guest.request(http.MethodGet, "/"+file, nil, "")
	require.Equal(t, http.StatusOK, status, "it can be sent elsewhere")
	require.Equal(t, -32602, client.Code(ada.Call(t.Context(), "whisper", map[string]any{"to": "bea"}, nil)))
}
