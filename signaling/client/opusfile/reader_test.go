package opusfile

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/opus"
	"hubbub/sfu/opus/ogg"
)

// pages returns a logical stream with one segment on each page, so that long packets span pages.
func pages(serial uint32, packets ...string) (all []string) {
	for i, packet := range packets {
		for offset := 0; offset <= len(packet); offset += ogg.FullSegment {
			segment := packet[offset:min(offset+ogg.FullSegment, len(packet))]
			p := ogg.Page{
				Serial:   serial,
				Sequence: uint32(len(all)),
				Segments: []byte{byte(len(segment))},
				Body:     []byte(segment),
			}
			if len(all) == 0 {
				p.Flags |= ogg.First
			}
			if offset > 0 {
				p.Flags |= ogg.Continued
			}
			if i == len(packets)-1 && len(segment) < ogg.FullSegment {
				p.Flags |= ogg.Last
			}
			all = append(all, string(p.Encode()))
		}
	}
	return all
}

func oggFile(packets ...string) string { return strings.Join(pages(1, packets...), "") }

// interleave multiplexes two streams with the same number of pages.
func interleave(a, b []string) string {
	var file strings.Builder
	for i := range a {
		file.WriteString(a[i] + b[i])
	}
	return file.String()
}

func head(channels byte, gainDB int8, mapping ...byte) string {
	return "OpusHead\x01" + string([]byte{channels, 0x38, 1, 0x80, 0xbb, 0, 0, 0, byte(gainDB)}) + string(mapping)
}

const tags = "OpusTags\x00\x00\x00\x00\x00\x00\x00\x00"

func readAll(file io.Reader) (packets []Packet, err error) {
	r, err := NewReader(file)
	for err == nil {
		var p Packet
		if p, err = r.Next(); err == nil {
			packets = append(packets, p)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return packets, err
}

func TestReader(t *testing.T) {
	t.Parallel()
	const a, b = "\xfca", "\xfcb" // 20 ms each
	stereo, surround := head(2, 0, 0), head(6, 0, 1, 4, 2, 0, 4, 1, 2, 3, 5)
	song, theora := oggFile(stereo, tags, a, b), pages(2, "\x80theora", "\x81theora", "\x82theora", "\xfcpicture")
	x := func(n int) string { return strings.Repeat("x", n) }
	spanning := pages(1, stereo, tags, a, "\xfc"+x(600), b)
	for name, c := range map[string]struct {
		file    string
		want    []string
		problem string
	}{
		"plain":                    {file: song, want: []string{a, b}},
		"chained, same serial":     {file: song + song, want: []string{a, b, a, b}},
		"ID3 tags after each link": {file: song + "TAG" + x(125) + song + "TAG", want: []string{a, b, a, b}},
		"video first":              {file: interleave(theora, pages(1, stereo, tags, a, b)), want: []string{a, b}},
		"video second":             {file: interleave(pages(1, stereo, tags, a, b), theora), want: []string{a, b}},
		"two audio tracks":         {file: interleave(pages(1, stereo, tags, a), pages(2, stereo, tags, b)), want: []string{a}},
		"surround, then stereo":    {file: interleave(pages(1, surround, tags, a), pages(2, stereo, tags, b)), want: []string{b}},
		"cover art in tags":        {file: oggFile(stereo, tags+x(100_000), a), want: []string{a}},
		"family 1 stereo":          {file: oggFile(head(2, 0, 1, 1, 1, 0, 1), tags, a), want: []string{a}},
		"family 255 mono":          {file: oggFile(head(1, 0, 255, 1, 0, 0), tags, a), want: []string{a}},
		"normalization gain":       {file: oggFile(head(2, -12, 0), tags, a), want: []string{a}},
		"packet of 255 bytes":      {file: oggFile(stereo, tags, "\xfc"+x(254), b), want: []string{"\xfc" + x(254), b}},
		"lost page":                {file: strings.Join(slices.Concat(spanning[:4], spanning[5:]), ""), want: []string{a, b}},
		"small 60 ms packet":       {file: oggFile(stereo, tags, "\xff\x03abc"), want: []string{"\xff\x03abc"}},
		"80 ms packet":             {file: oggFile(stereo, tags, "\xff\x04abab"), want: []string{a, b, a, b}},
		"large packet":             {file: oggFile(stereo, tags, "\xfd"+x(1600)), want: []string{"\xfc" + x(800), "\xfc" + x(800)}},
		"padding":                  {file: oggFile(stereo, tags, "\xff\x41"+strings.Repeat("\xff", 6)+"\x00a"+x(6*254)), want: []string{a}},

		"surround":           {file: oggFile(surround, tags, a), problem: "6 channels"},
		"surround in link 2": {file: song + oggFile(surround, tags, a), want: []string{a, b}, problem: "6 channels"},
		"two mono streams":   {file: oggFile(head(2, 0, 255, 2, 0, 0, 1), tags, a), problem: "family 255"},
		"silenced channel":   {file: oggFile(head(1, 0, 1, 1, 0, 255), tags, a), problem: "family 1"},
		"large gain":         {file: oggFile(head(2, 30, 0), tags, a), problem: "+30.0 dB"},
		"large attenuation":  {file: oggFile(head(2, -30, 0), tags, a), problem: "-30.0 dB"},
		"future version":     {file: oggFile(strings.Replace(stereo, "\x01", "\x10", 1), tags, a), problem: "version 16"},
		"short header":       {file: oggFile(stereo[:12], tags, a), problem: "truncated"},
		"Vorbis":             {file: oggFile("\x01vorbis", "\x03vorbis"), problem: "not Opus"},
		"MP3":                {file: "ID3\x04" + x(100), problem: "not an Ogg file"},
		"empty":              {problem: "no Opus audio"},
		"headers only":       {file: oggFile(stereo, tags), problem: "no Opus audio"},
		"truncated":          {file: song[:len(song)-1], want: []string{a}, problem: "truncated"},
		"flipped bits":       {file: song[:len(song)-1] + "c", want: []string{a}, problem: "checksum"},
		"malformed packet":   {file: oggFile(stereo, tags, "\xff"), problem: "malformed"},
	} {
		t.Run(name, func(t *testing.T) {
			packets, err := readAll(iotest.OneByteReader(strings.NewReader(c.file)))
			var got []string
			for _, p := range packets {
				got = append(got, string(p.Payload))
			}
			require.Equal(t, c.want, got)
			if c.problem == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorAs(t, err, new(FormatError))
			require.ErrorContains(t, err, c.problem)
		})
	}
}

func TestReadErrorsAreNotFormatErrors(t *testing.T) {
	t.Parallel()
	broken := errors.New("disk failure")
	_, err := readAll(io.MultiReader(strings.NewReader("OggS"), iotest.ErrReader(broken)))
	require.ErrorIs(t, err, broken)
	require.NotErrorAs(t, err, new(FormatError))
}

// FuzzReader parses the input as it is, and as pages with correct checksums after a valid header.
func FuzzReader(f *testing.F) {
	f.Add([]byte(oggFile(head(2, 0, 0), tags, "\xff\x04abab")))
	f.Add([]byte("\x00\x06\xff\x04abab\x04\x02\xfca\x02\x13" + head(1, 0, 0) + "\x00\x02\xfcb"))
	f.Fuzz(func(t *testing.T, data []byte) {
		framed := []byte(pages(0, head(2, 0, 0), tags)[0])
		for rest, sequence := data, uint32(1); len(rest) >= 2; sequence++ {
			body := rest[2:min(2+int(rest[1]), len(rest))]
			p := ogg.Page{
				Flags:    rest[0] & 7,
				Serial:   uint32(rest[0] >> 7),
				Sequence: sequence,
				Segments: []byte{byte(len(body))},
				Body:     body,
			}
			framed, rest = append(framed, p.Encode()...), rest[2+len(body):]
		}
		for _, file := range [][]byte{data, framed} {
			packets, err := readAll(bytes.NewReader(file))
			if err != nil {
				require.ErrorAs(t, err, new(FormatError))
			}
			for _, p := range packets {
				parsed, valid := opus.Parse(p.Payload)
				require.True(t, valid)
				require.LessOrEqual(t, len(p.Payload), 1276)
				require.Equal(t, time.Duration(parsed.Duration())*time.Second/clockRate, p.Duration)
			}
		}
	})
}
