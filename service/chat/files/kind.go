package files

import (
	"bytes"
	"encoding/binary"
	"mime"
	"net/http"
	"path"
	"strings"

	"hubbub/internal/imaging"
	"hubbub/service/chat/files/filedb"
)

const (
	// sniffLen is the number of bytes used to detect a file's type.
	sniffLen = 512
	octets   = "application/octet-stream"
	avif     = "image/avif"
	heic     = "image/heic"
)

// inlineTypes may be displayed inline. None of them can contain scripts.
var inlineTypes = map[string]bool{
	imaging.JPEG: true, imaging.PNG: true, imaging.APNG: true, imaging.GIF: true, imaging.WebP: true, imaging.BMP: true,
	avif:        true,
	"audio/aac": true, "audio/flac": true, "audio/mp4": true, "audio/mpeg": true, "audio/ogg": true, "audio/wave": true,
	"audio/webm": true,
	"video/mp4":  true, "video/ogg": true, "video/quicktime": true, "video/webm": true,
}

// typeOf sniffs a file's media type and kind. For containers of both audio and video, the declared kind and the
// extension decide.
func typeOf(head []byte, f filedb.File) (kind, is string) {
	extension := strings.ToLower(path.Ext(f.Name))
	kind = imaging.TypeOf(head)
	if kind == "" {
		kind = sniffMedia(head, extension)
	}
	if kind == "" {
		kind, _, _ = mime.ParseMediaType(http.DetectContentType(head))
	}
	isAudio := f.Kind == filedb.KindVoice || audioExtensions[extension]
	if subtype, found := strings.CutPrefix(kind, "video/"); found && isAudio && inlineTypes["audio/"+subtype] {
		kind = "audio/" + subtype
	}
	switch {
	case imaging.TypeOf(head) != "", kind == avif:
		return kind, filedb.KindImage
	case strings.HasPrefix(kind, "audio/") && inlineTypes[kind] && f.Kind == filedb.KindVoice:
		return kind, filedb.KindVoice
	case strings.HasPrefix(kind, "audio/") && inlineTypes[kind]:
		return kind, filedb.KindAudio
	case strings.HasPrefix(kind, "video/") && inlineTypes[kind]:
		return kind, filedb.KindVideo
	}
	return kind, filedb.KindFile
}

var audioExtensions = map[string]bool{
	".aac":  true,
	".flac": true,
	".m4a":  true,
	".mp3":  true,
	".oga":  true,
	".ogg":  true,
	".opus": true,
	".wav":  true,
	".weba": true,
}

// isStill lists the generic brands shared by HEIC and AVIF.
var isStill = map[string]bool{"mif1": true, "msf1": true, "miaf": true}

// brandsIn returns the compatible brands of an ftyp box.
func brandsIn(head []byte) string {
	end := min(int(binary.BigEndian.Uint32(head)), len(head))
	return string(head[min(16, end):end])
}

// sniffMedia detects types that http.DetectContentType does not, or returns "".
func sniffMedia(head []byte, extension string) string {
	switch {
	case len(head) >= 12 && string(head[4:8]) == "ftyp": // ISO/IEC 14496-12, section 4.3
		switch brand := string(head[8:12]); {
		case brand == "qt  ":
			return "video/quicktime"
		case strings.HasPrefix(brand, "M4A"), strings.HasPrefix(brand, "M4B"):
			return "audio/mp4"
		case strings.HasPrefix(brand, "avi"), isStill[brand] && strings.Contains(brandsIn(head), "avif"):
			return avif
		case strings.HasPrefix(brand, "hei"), strings.HasPrefix(brand, "hev"), isStill[brand]:
			return heic
		}
		return "video/mp4"
	case bytes.HasPrefix(head, []byte("OggS")):
		if extension == ".ogv" {
			return "video/ogg"
		}
		return "audio/ogg"
	case bytes.HasPrefix(head, []byte("fLaC")):
		return "audio/flac"
	case len(head) > 1 && head[0] == 0xff && head[1]&0xf6 == 0xf0 && extension == ".aac":
		return "audio/aac"
	case len(head) > 1 && head[0] == 0xff && head[1]&0xe0 == 0xe0 && extension == ".mp3":
		return "audio/mpeg"
	}
	return ""
}

// hasImageExtension reports whether a name suggests an image type that can be sniffed.
func hasImageExtension(name string) bool {
	switch strings.ToLower(path.Ext(name)) {
	case ".jpg", ".jpeg", ".jpe", ".jfif", ".png", ".apng", ".gif", ".webp":
		return true
	}
	return false
}
