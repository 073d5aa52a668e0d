package personaldata

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"hubbub/api/userdata"
)

const (
	// archiveTimeout allows a user's 2 GiB quota to download at 400 kbit/s.
	archiveTimeout = 12 * time.Hour
	// maxArchived limits memory for the ZIP central directory, about 500 bytes per file.
	maxArchived = 100_000
)

// writeArchive writes a ZIP with the user's data.json and files. It calls readDone once the database has been read.
func (s *Service) writeArchive(ctx context.Context, to io.Writer, own ownData, readDone func()) error {
	a := newArchive(to)
	err := s.fillArchive(ctx, a, own, readDone)
	if a.omitted > 0 {
		s.cfg.Log.Warn("account export lacks files", "user", own.who.User.ID, "missing", a.omitted,
			"hint", "missing.json in the ZIP lists them; run hubbub doctor")
	}
	return err
}

func (s *Service) fillArchive(ctx context.Context, a *archive, own ownData, readDone func()) error {
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	data, err := a.create("data.json", zip.Deflate)
	if err != nil {
		return err
	}
	if err := s.writeJSON(ctx, data, own, readDone); err != nil {
		return err
	}
	for _, provider := range s.providers() {
		if provider.Files == nil {
			continue
		}
		if err := provider.Files(ctx, own.who, func(f userdata.File) error { return a.add(ctx, f) }); err != nil {
			return err
		}
	}
	return a.close()
}

// archive is a streamed ZIP.
type archive struct {
	zip       *zip.Writer
	startedAt time.Time
	limit     int           // maximum number of files
	files     int           // added or missing
	omitted   int           // entries of missing.json
	missing   []missingFile // buffered until missing.json is started
	list      *jsonList     // missing.json, the last entry; nil until started
}

func newArchive(to io.Writer) *archive {
	return &archive{zip: zip.NewWriter(to), startedAt: time.Now(), limit: maxArchived}
}

type missingFile struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

func (a *archive) create(name string, method uint16) (io.Writer, error) {
	return a.zip.CreateHeader(&zip.FileHeader{Name: name, Method: method, Modified: a.startedAt})
}

// add writes a file to the ZIP, or records it as missing.
func (a *archive) add(ctx context.Context, f userdata.File) error {
	if a.files == a.limit {
		if err := a.listMissing(); err != nil {
			return err
		}
		a.omitted++
		return a.list.add(missingFile{f.ID, f.Name})
	}
	a.files++
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stallTimer := time.AfterFunc(stallTimeout, cancel)
	defer stallTimer.Stop()
	content, err := f.Open(ctx)
	stallTimer.Stop()
	if errors.Is(err, userdata.ErrGone) {
		a.omitted++
		a.missing = append(a.missing, missingFile{f.ID, f.Name})
		return nil
	}
	if err != nil {
		return fmt.Errorf("open file %s: %w", f.ID, err)
	}
	defer content.Close() //nolint:errcheck // it was read
	// Most large files are already compressed.
	to, err := a.create("files/"+f.ID+"-"+f.Name, zip.Store)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, stallReader{content, stallTimer})
	if errors.Is(err, io.ErrUnexpectedEOF) { // the stored file is truncated; what it has is already sent
		a.omitted++
		a.missing = append(a.missing, missingFile{f.ID, f.Name})
		return nil
	}
	if err != nil {
		return fmt.Errorf("send file %s: %w", f.ID, err)
	}
	return nil
}

// listMissing starts missing.json. No file can be added afterwards.
func (a *archive) listMissing() error {
	if a.list != nil {
		return nil
	}
	to, err := a.create("missing.json", zip.Deflate)
	if err != nil {
		return err
	}
	a.list = &jsonList{to: to}
	for _, f := range a.missing {
		if err := a.list.add(f); err != nil {
			return err
		}
	}
	a.missing = nil
	return nil
}

func (a *archive) close() error {
	if len(a.missing) > 0 {
		if err := a.listMissing(); err != nil {
			return err
		}
	}
	if a.list != nil {
		if err := a.list.end(); err != nil {
			return err
		}
	}
	return a.zip.Close()
}

// stallReader runs a stall timer only during Read, so time spent writing does not count.
type stallReader struct {
	io.Reader

	stallTimer *time.Timer
}

func (t stallReader) Read(b []byte) (int, error) {
	t.stallTimer.Reset(stallTimeout)
	defer t.stallTimer.Stop()
	return t.Reader.Read(b)
}
