package recording

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"
	"time"

	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/service/media/transcript/transcriptdb"
	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

const (
	// turnPause is the silence that ends a turn.
	turnPause    = oggopus.Rate
	samplesPerMs = oggopus.Rate / 1000 // in a millisecond
	// musicPause, in milliseconds, separates two intervals of music. It bounds their number.
	musicPause = 5000
)

// archive builds a recording's ZIP file, with one Ogg file per speaker. Entries are uncompressed, so a player can read
// a track directly.
type archive struct {
	blobs     blob.Store
	excluded  []string // user ids whose tracks are left out
	tracks    []*track
	bySpeaker map[speakerRef]*track
}

// speakerRef is a speaker number, scoped to its writer.
type speakerRef struct {
	writer string
	number int
}

// track is one speaker's audio.
type track struct {
	speaker

	file     *os.File
	buffer   *bufio.Writer
	sum      uint32
	size     int64
	ogg      *oggopus.Writer
	timeline timeline
	// In milliseconds.
	first, end int64 // of the audio; first is -1 while there is none
	turns      [][2]int64
	spoken     int64
	music      transcriptdb.Intervals
	hints      transcriptdb.Track
}

// Write implements io.Writer.
func (t *track) Write(b []byte) (int, error) {
	t.sum = crc32.Update(t.sum, crc32.IEEETable, b)
	t.size += int64(len(b))
	return t.buffer.Write(b)
}

func (f *archive) discard() {
	for _, t := range f.tracks {
		blob.Discard(t.file)
	}
}

// add adds a chunk. Chunks must be in time order.
func (f *archive) add(p recorddb.Chunk) error {
	var failed error
	err := readChunk(p.Content, func(number int, s speaker) {
		if slices.Contains(f.excluded, s.user.ID) {
			return
		}
		t, err := f.trackOf(s)
		if err != nil {
			failed = err
			return
		}
		if f.bySpeaker == nil {
			f.bySpeaker = make(map[speakerRef]*track)
		}
		if f.bySpeaker[speakerRef{p.Writer, number}] == t { // renamed
			t.speaker = s
		}
		f.bySpeaker[speakerRef{p.Writer, number}] = t
	}, func(number int, next packet) error {
		t := f.bySpeaker[speakerRef{p.Writer, number}]
		parsed, valid := opus.Parse(next.content)
		if t == nil || !valid {
			return failed
		}
		next.writer, next.duration = p.Writer, int64(parsed.Duration())
		return t.timeline.add(next)
	})
	return errors.Join(failed, err)
}

// trackOf returns a speaker's track. A user has the same track on all nodes.
func (f *archive) trackOf(s speaker) (*track, error) {
	for _, t := range f.tracks {
		if t.key() == s.key() {
			return t, nil
		}
	}
	file, err := f.blobs.Create()
	if err != nil {
		return nil, err
	}
	t := &track{speaker: s, file: file, buffer: bufio.NewWriter(file), first: -1, turns: [][2]int64{}}
	t.timeline.emit = t.write
	t.ogg = oggopus.NewWriter(t, uint32(len(f.tracks)+1), oggopus.Tag{Name: "ARTIST", Value: s.user.Name})
	f.tracks = append(f.tracks, t)
	return t, nil
}

// write writes a packet that the timeline has placed.
func (t *track) write(at int64, p *packet) error {
	t.end = (at + p.duration) / samplesPerMs
	if t.first < 0 {
		t.first = at / samplesPerMs
	}
	if !p.silent {
		t.speak(at/samplesPerMs, t.end)
	}
	if last := len(t.music) - 1; p.music && last >= 0 && at/samplesPerMs-t.music[last][1] < musicPause {
		t.music[last][1] = t.end
	} else if p.music {
		t.music = append(t.music, [2]int64{at / samplesPerMs, t.end})
	}
	t.hints.Stream = t.hints.Stream || p.ingest
	t.hints.SetLanguage(at/samplesPerMs, p.language)
	return t.ogg.Write(at, p.content)
}

// music returns when each track was in music mode. Call it after finish.
func (f *archive) music() (all []transcriptdb.Intervals) {
	for _, t := range f.tracks {
		all = append(all, t.music)
	}
	return all
}

// hints returns what guides the transcript. Call it after finish.
func (f *archive) hints(vocabulary string) transcriptdb.Hints {
	hints := transcriptdb.Hints{Vocabulary: vocabulary}
	for _, t := range f.tracks {
		hints.Tracks = append(hints.Tracks, t.hints)
	}
	return hints
}

// speak records a speech interval in milliseconds.
func (t *track) speak(from, to int64) {
	if last := len(t.turns) - 1; last >= 0 && from-t.turns[last][1] < turnPause/samplesPerMs {
		t.spoken += max(0, to-max(from, t.turns[last][1]))
		t.turns[last][1] = max(to, t.turns[last][1])
		return
	}
	t.turns = append(t.turns, [2]int64{from, to})
	t.spoken += to - from
}

// countingWriter counts the bytes written.
type countingWriter struct {
	io.Writer

	size int64
}

func (c *countingWriter) Write(b []byte) (int, error) {
	n, err := c.Writer.Write(b)
	c.size += int64(n)
	return n, err
}

// finish assembles the ZIP file, which the caller must discard.
func (f *archive) finish(of recorddb.Recording) (*os.File, filedb.Recording, error) {
	meta := filedb.Recording{End: of.Cause, Speakers: []filedb.Speaker{}}
	if of.Transcript {
		meta.Transcript = filedb.TranscriptPending
	}
	meta.Duration = max(0, of.Ended.Sub(of.Began).Milliseconds())
	for _, t := range f.tracks {
		if err := t.timeline.flush(); err != nil {
			return nil, meta, err
		}
		meta.Duration = max(meta.Duration, t.end)
	}
	f.tracks = slices.DeleteFunc(f.tracks, func(t *track) bool {
		if t.first < 0 {
			blob.Discard(t.file)
		}
		return t.first < 0
	})
	slices.SortStableFunc(f.tracks, func(a, b *track) int { return cmp.Compare(a.first, b.first) })

	file, err := f.blobs.Create()
	if err != nil {
		return nil, meta, err
	}
	if err := f.write(file, &meta, of.Began); err != nil {
		blob.Discard(file)
		return nil, meta, fmt.Errorf("write recording archive: %w", err)
	}
	return file, meta, nil
}

func (f *archive) write(file io.Writer, meta *filedb.Recording, began time.Time) error {
	out := &countingWriter{Writer: file}
	all := zip.NewWriter(out)
	put := func(h *zip.FileHeader, content io.Reader) (filedb.Part, error) {
		to, err := all.CreateRaw(h) // sizes in the local header, for compatibility
		if err == nil {
			err = all.Flush()
		}
		part := filedb.Part{Name: h.Name, Offset: out.size, Size: int64(h.UncompressedSize64)}
		if err == nil {
			_, err = io.Copy(to, content)
		}
		return part, err
	}
	turns := make([][][2]int64, 0, len(f.tracks))
	for i, t := range f.tracks {
		if err := errors.Join(t.ogg.Close(meta.Duration*samplesPerMs), t.buffer.Flush()); err != nil {
			return err
		}
		if _, err := t.file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		part, err := put(zipHeader(t.fileName(i+1), t.size, t.sum, began), t.file)
		if err != nil {
			return err
		}
		meta.Speakers = append(meta.Speakers,
			filedb.Speaker{User: t.user, Screen: t.screen, Spoken: t.spoken, Sound: part})
		turns = append(turns, t.turns)
	}
	index, err := json.Marshal(turns)
	if err != nil {
		return err
	}
	meta.Turns, err = put(zipHeader("turns.json", int64(len(index)), crc32.ChecksumIEEE(index), began),
		bytes.NewReader(index))
	return errors.Join(err, all.Close())
}
