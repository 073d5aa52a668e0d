package filedb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

const (
	// PartSize is the size of an upload's stored parts.
	PartSize = 8 << 20
	// maxResumes limits how often an interrupted upload can resume.
	maxResumes = 1000
)

// Upload is a file being uploaded.
type Upload struct {
	File // as declared by the client

	Owner    string // user ID
	QuotaKey string // charged for the space
	Length   int64  // declared size
	// Metadata is the tus Upload-Metadata header.
	Metadata string

	Received int64 // bytes stored so far
	Complete bool  // processed and attachable

	parts []string
}

// Begin creates an upload and reserves its quota. The ID must be unique.
func (s *Store) Begin(ctx context.Context, u Upload) error {
	details, err := json.Marshal(u.File)
	if err != nil {
		return err
	}
	space := u.Length + overhead
	return s.DB.Write(ctx, func(q storage.Querier) error {
		if err := s.charge(ctx, q, u.QuotaKey, space); err != nil {
			return err
		}
		var unattached int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM files WHERE holder = $1 AND conversation = 0`, u.QuotaKey).
			Scan(&unattached); err != nil {
			return fmt.Errorf("count uploads: %w", err)
		}
		if unattached >= maxUnattached {
			return ErrTooManyUnattached
		}
		_, err := q.ExecContext(
			ctx,
			`INSERT INTO files (id, owner, holder, space, length, metadata, details, expires_at)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`,
			u.ID,
			u.Owner,
			u.QuotaKey,
			space,
			u.Length,
			u.Metadata,
			string(details),
			millis(time.Now().Add(unattachedTTL)),
		)
		if err != nil {
			return fmt.Errorf("begin an upload: %w", err)
		}
		return nil
	})
}

// charge adds bytes to a quota key, which may hold as much as remains free, up to the per-user limit. Every change
// updates the total row first, which fixes the lock order.
func (s *Store) charge(ctx context.Context, q storage.Querier, quotaKey string, space int64) error {
	all, theirs, err := count(ctx, q, quotaKey, space)
	limits := s.Limits()
	if identity.IsKeyUser(quotaKey) { // recordings of a backend's rooms: the per-room limit bounds them
		limits.Person = limits.Total
	}
	if free := limits.Total - (all - space); err == nil && theirs > min(limits.Person, free) {
		return ErrQuota
	}
	return err
}

// count adds bytes to the total and to a quota key, and returns both sums.
func count(ctx context.Context, q storage.Querier, quotaKey string, space int64) (all, theirs int64, err error) {
	const add = `INSERT INTO file_space (holder, bytes) VALUES ($1, $2) ON CONFLICT (holder) DO UPDATE SET bytes = file_space.bytes + excluded.bytes
		RETURNING bytes`
	if err := q.QueryRowContext(ctx, add, "", space).Scan(&all); err != nil {
		return 0, 0, fmt.Errorf("update total file usage: %w", err)
	}
	if err := q.QueryRowContext(ctx, add, quotaKey, space).Scan(&theirs); err != nil {
		return 0, 0, fmt.Errorf("update user's file usage: %w", err)
	}
	return all, theirs, nil
}

// Used returns the total space used, including uploads in progress.
func (s *Store) Used(ctx context.Context) (used int64, err error) {
	return storage.One[int64](ctx, s.DB, `SELECT coalesce(sum(bytes), 0) FROM file_space WHERE holder = ''`)
}

// refund undoes charge.
func refund(ctx context.Context, q storage.Querier, quotaKey string, space int64) error {
	for _, of := range []string{"", quotaKey} {
		if _, err := q.ExecContext(
			ctx, `UPDATE file_space SET bytes = bytes - $1 WHERE holder = $2`, space, of,
		); err != nil {
			return fmt.Errorf("update file usage: %w", err)
		}
	}
	_, err := q.ExecContext(ctx, `DELETE FROM file_space WHERE holder = $1 AND bytes <= 0`, quotaKey)
	return err
}

// Upload returns one of a user's unattached uploads.
func (s *Store) Upload(ctx context.Context, id, owner string) (u Upload, err error) {
	var parts string
	var content int
	err = s.DB.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT owner, holder, length, metadata, received, parts, content, details FROM files
			WHERE id = $1 AND owner = $2 AND conversation = 0 AND expires_at > $3`, id, owner, millis(time.Now())).
			Scan(&u.Owner, &u.QuotaKey, &u.Length, &u.Metadata, &u.Received, &parts, &content, storage.JSON(&u.File))
	})
	if errors.Is(err, sql.ErrNoRows) {
		return u, ErrNotFound
	}
	if err != nil {
		return u, fmt.Errorf("find an upload: %w", err)
	}
	u.Complete, u.parts = content > 0, strings.Fields(parts)
	return u, nil
}

func key(id string, number int) string { return id + "." + strconv.Itoa(number) }

// Append stores the next part of an upload from a temporary file of the blob.Store. Of concurrent calls at one offset,
// one succeeds and the others get ErrOffset.
func (s *Store) Append(ctx context.Context, u Upload, part *os.File, size int64) error {
	number, err := s.nextBlob(ctx, u)
	if err != nil {
		return err
	}
	added := false
	if err = s.Blobs.Put(ctx, key(u.ID, number), part); err == nil {
		err = s.DB.Write(ctx, func(q storage.Querier) error {
			n, err := storage.Affected(q.ExecContext(ctx,
				`UPDATE files SET received = $1, parts = parts || $2, expires_at = $3
				WHERE id = $4 AND received = $5 AND content = 0 AND conversation = 0 AND expires_at > $6`, // not deleted meanwhile
				u.Received+size, " "+strconv.Itoa(number), millis(time.Now().Add(unattachedTTL)), u.ID, u.Received,
				millis(time.Now())))
			added = n == 1
			return err
		})
	}
	if err == nil && !added {
		err = ErrOffset
	}
	if err != nil && !errors.Is(err, storage.ErrUnavailable) { // otherwise it may have been committed
		err = errors.Join(err, s.Blobs.Delete(ctx, key(u.ID, number)))
	}
	if err != nil {
		return fmt.Errorf("store upload part: %w", err)
	}
	return nil
}

// nextBlob allocates a blob number. Every allocated blob is deleted with the file, so a node crash leaks none.
func (s *Store) nextBlob(ctx context.Context, u Upload) (number int, err error) {
	err = s.DB.Write(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `UPDATE files SET blobs = blobs + 1 WHERE id = $1 AND received = $2 AND content = 0 RETURNING blobs`,
			u.ID, u.Received).
			Scan(&number)
	})
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return 0, ErrOffset
	case err != nil:
		return 0, fmt.Errorf("allocate upload part: %w", err)
	case number > maxResumes+int(u.Length/PartSize):
		return 0, ErrParts
	}
	return number, nil
}

// Collect writes all received parts to a writer.
func (s *Store) Collect(ctx context.Context, u Upload, to io.Writer) error {
	for _, part := range u.parts {
		number, err := strconv.Atoi(part)
		if err != nil {
			return fmt.Errorf("read the parts of %s: %w", u.ID, err)
		}
		content, err := s.Blobs.Get(ctx, key(u.ID, number), 0)
		if err != nil {
			return fmt.Errorf("read an upload: %w", err)
		}
		_, err = io.Copy(to, content)
		if err = errors.Join(err, content.Close()); err != nil {
			return fmt.Errorf("read an upload: %w", err)
		}
	}
	return nil
}

// Complete makes an upload attachable. preview is its thumbnail, or nil.
func (s *Store) Complete(ctx context.Context, u Upload, content, preview *os.File) error {
	var numbers [2]int
	var sums [2]string
	for i, file := range []*os.File{content, preview} {
		if file == nil {
			continue
		}
		var err error
		if numbers[i], err = s.nextBlob(ctx, u); err != nil {
			return err
		}
		sum := sha256.New()
		if _, err := io.Copy(sum, io.NewSectionReader(file, 0, math.MaxInt64)); err != nil {
			return fmt.Errorf("hash file: %w", err)
		}
		sums[i] = hex.EncodeToString(sum.Sum(nil))
		if err := s.Blobs.Put(ctx, key(u.ID, numbers[i]), file); err != nil {
			return fmt.Errorf("store file: %w", err)
		}
	}
	details, err := json.Marshal(u.File)
	if err != nil {
		return err
	}
	err = s.DB.Write(ctx, func(q storage.Querier) error {
		_, err := q.ExecContext(ctx,
			`UPDATE files SET content = $1, preview = $2, details = $3, content_sha256 = $4, preview_sha256 = $5
			WHERE id = $6 AND content = 0`,
			numbers[0], numbers[1], string(details), sums[0], sums[1], u.ID)
		return err // in a race, the sweeper removes the loser's blobs
	})
	if err != nil {
		return fmt.Errorf("store file: %w", err)
	}
	if err := s.deleteParts(ctx, u.ID); err != nil {
		s.Log.Debug("failed to delete upload parts, leaving them to the sweeper", "err", err)
	}
	return nil
}

// Stored is a completely uploaded file.
type Stored struct {
	File

	Owner        string
	Conversation int64 // 0 if unattached
	content      int
	preview      int
}

// Get returns a file.
func (s *Store) Get(ctx context.Context, id string) (k Stored, err error) {
	err = s.DB.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT owner, conversation, content, preview, details FROM files
			WHERE id = $1 AND content > 0 AND (expires_at IS NULL OR expires_at > $2)`, id, millis(time.Now())).
			Scan(&k.Owner, &k.Conversation, &k.content, &k.preview, storage.JSON(&k.File))
	})
	if errors.Is(err, sql.ErrNoRows) {
		return k, ErrNotFound
	}
	if err != nil {
		return k, fmt.Errorf("find a file: %w", err)
	}
	return k, nil
}

// Open opens a file's content. The caller must close it.
func (s *Store) Open(ctx context.Context, k Stored) *blob.Reader {
	return blob.Open(ctx, s.Blobs, key(k.ID, k.content), k.Size)
}

// OpenThumbnail opens the thumbnail of a file that has one.
func (s *Store) OpenThumbnail(ctx context.Context, k Stored) (io.ReadCloser, error) {
	return s.Blobs.Get(ctx, key(k.ID, k.preview), 0)
}
