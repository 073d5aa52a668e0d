package backup

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"
)

// A manifest has one JSON object per line: the header, the keys and settings, the uploads, and the hash of all lines
// before. Listing backups reads only the first.
const (
	manifestFile = "manifest.jsonl"
	// nextManifestFile is written before an existing backup's database is replaced, and counts if it matches that.
	nextManifestFile = "manifest.next.jsonl"
	// format changes only if an older version would restore a backup wrongly.
	format  = 1
	maxLine = 4 << 20
)

type header struct {
	Format   int       `json:"format"`
	Time     time.Time `json:"time"`
	Postgres bool      `json:"postgres,omitempty"` // the server's database was PostgreSQL
	Database digest    `json:"database"`
	Uploads  int       `json:"uploads"`
	identity
	Health
}

// identity says whose data a backup has.
type identity struct {
	Server string `json:"server,omitempty"` // derived from the key that signs sessions; empty before the first start
	Empty  bool   `json:"empty,omitempty"`  // it has no accounts, rooms or messages
	// Instance tells a restored copy of a server from the original, which has none; see [Server.instanceFor].
	Instance string `json:"instance,omitempty"`
}

// Health describes the uploads at the time of a backup.
type Health struct {
	// Missing counts those that the backup lacks.
	Missing int `json:"missing,omitempty"`
	// Damaged counts those that are bad on the server, and of which the backup has a good copy.
	Damaged int `json:"damaged,omitempty"`
	// Deleted counts those that were deleted after the snapshot and before they could be copied.
	Deleted int `json:"deleted,omitempty"`
	// Uploads names some of the missing and damaged ones; see [Summarize].
	Uploads string `json:"problems,omitempty"`
}

// entry describes an upload.
type entry struct {
	Key string `json:"key"`
	digest
	// Problem says why the backup lacks it. The digest is then what is known of the original.
	Problem string `json:"problem,omitempty"`
	// The tags of the copy and of the server's file when they were last found intact.
	Tag       string `json:"tag,omitempty"`
	SourceTag string `json:"sourceTag,omitempty"`
}

type manifest struct {
	header

	keys     map[string]string // files of the data folder
	settings map[string]string
	uploads  map[string]entry
}

// line is any line but the first.
type line struct {
	Keys     map[string]string `json:"keys,omitempty"`
	Settings map[string]string `json:"settings,omitempty"`
	Upload   *entry            `json:"upload,omitempty"`
	End      string            `json:"end,omitempty"`
}

// expect returns what is known of an upload's content, with a Problem unless the backup has it. m may be nil.
func (m *manifest) expect(u Upload) entry {
	if m != nil {
		known := m.uploads[u.Key]
		if known.SHA256 != "" && (u.Size < 0 || u.Size == known.Size) && (u.SHA256 == "" || u.SHA256 == known.SHA256) {
			return known
		}
	}
	return entry{Key: u.Key, digest: digest{u.Size, u.SHA256}, Problem: reasonMissing}
}

func (m *manifest) write(ctx context.Context, to object) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	err := errors.Join(encoder.Encode(m.header), encoder.Encode(line{Keys: m.keys, Settings: m.settings}))
	for _, key := range slices.Sorted(maps.Keys(m.uploads)) {
		err = errors.Join(err, encoder.Encode(line{Upload: new(m.uploads[key])}))
	}
	sum := sha256.Sum256(text.Bytes())
	if err := errors.Join(err, encoder.Encode(line{End: hex.EncodeToString(sum[:])})); err != nil {
		return err
	}
	if err := to.store.put(ctx, to.name, &text, int64(text.Len())); err != nil {
		return err
	}
	_, err = readManifest(ctx, to, true)
	return err
}

// readManifest reads the header, or everything.
func readManifest(ctx context.Context, from object, whole bool) (*manifest, error) {
	m := &manifest{uploads: make(map[string]entry)}
	_, err := from.read(ctx, anyContent, func(r io.Reader) error {
		lines := bufio.NewScanner(r)
		lines.Buffer(nil, maxLine)
		err := m.parse(lines, whole)
		if failed := lines.Err(); err != nil && failed != nil && !errors.Is(failed, bufio.ErrTooLong) {
			return failed
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("manifest %s: %w", from, err)
	}
	return m, nil
}

func (m *manifest) parse(lines *bufio.Scanner, whole bool) error {
	damaged := &damageError{reasonDamaged}
	if !lines.Scan() || json.Unmarshal(lines.Bytes(), &m.header) != nil || m.Format == 0 {
		return damaged
	}
	if m.Format > format {
		return &damageError{"written by a newer Hubbub: use that version"}
	}
	for sum := sha256.New(); whole; {
		sum.Write(lines.Bytes())
		sum.Write([]byte{'\n'})
		var l line
		switch {
		case !lines.Scan() || json.Unmarshal(lines.Bytes(), &l) != nil:
			return damaged
		case l.End == hex.EncodeToString(sum.Sum(nil)):
			return nil
		case l.Upload != nil:
			m.uploads[l.Upload.Key] = *l.Upload
		case l.Keys != nil || l.Settings != nil:
			m.keys, m.settings = l.Keys, l.Settings
		}
	}
	return nil
}
