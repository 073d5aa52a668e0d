package recording

import (
	"archive/zip"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode"

	"hubbub/service/chat/files"
)

// Header fields, from PKWARE's APPNOTE.TXT.
const (
	zipVersion      = 20      // 2.0 (section 4.4.3)
	zipUTF8         = 1 << 11 // names are UTF-8 (section 4.4.4)
	zipUnixTimeTag  = 0x5455  // Info-ZIP's extended timestamp (section 4.6.1)
	zipUnixTimeSize = 5
	zipHasModified  = 1
	zipFirstYear    = 1980
)

// maxNameInZip is how many characters of a speaker's name are in the name of their file.
const maxNameInZip = 60

// zipHeader returns the header of an uncompressed entry for [zip.Writer.CreateRaw]. Unlike
// CreateHeader, that writes the fields as they are: it derives neither the flags nor the date.
func zipHeader(name string, size int64, sum uint32, modified time.Time) *zip.FileHeader {
	h := &zip.FileHeader{
		Name: name, Method: zip.Store, Flags: zipUTF8, CreatorVersion: zipVersion, ReaderVersion: zipVersion,
		CRC32: sum, CompressedSize64: uint64(size), UncompressedSize64: uint64(size),
	}
	// This also marks the entry as made on Unix. Otherwise unzip 6.0 converts the name from code page
	// 437 despite the flag.
	h.SetMode(0o644)
	t := modified.UTC()
	//nolint:staticcheck // CreateRaw ignores Modified
	h.ModifiedDate = uint16((t.Year()-zipFirstYear)<<9 | int(t.Month())<<5 | t.Day())
	h.ModifiedTime = uint16(t.Hour()<<11 | t.Minute()<<5 | t.Second()/2) //nolint:staticcheck // as above
	h.Extra = binary.LittleEndian.AppendUint16(h.Extra, zipUnixTimeTag)
	h.Extra = binary.LittleEndian.AppendUint16(h.Extra, zipUnixTimeSize)
	h.Extra = binary.LittleEndian.AppendUint32(append(h.Extra, zipHasModified), uint32(t.Unix()))
	return h
}

// fileName returns the name of a speaker's file, such as "2 Ada.ogg". Common file systems accept it.
func (s speaker) fileName(number int) string {
	name := []rune(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || strings.ContainsRune(`/\:*?"<>|`, r) {
			return '_'
		}
		return r
	}, strings.ToValidUTF8(s.user.Name, "_")))
	name = name[:min(len(name), maxNameInZip)]
	suffix := ".ogg"
	if s.screen {
		suffix = " (screen).ogg"
	}
	for ; ; name = name[:len(name)-1] {
		if whole := fmt.Sprintf("%d %s%s", number, string(name), suffix); len(whole) <= files.MaxName {
			return whole
		}
	}
}
