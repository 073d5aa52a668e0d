package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"

	"hubbub/internal/storage/blob"
)

// digest identifies content. As an expectation, a size of -1 means any but 0, and an empty hash any.
type digest struct {
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256,omitempty"`
}

var anyContent = digest{Size: -1}

// damageError means that an object is missing, unreadable or has the wrong content. Other errors are those of a whole
// store.
type damageError struct{ reason string }

func (d *damageError) Error() string { return d.reason }

// Reasons of a damageError.
const (
	reasonMissing    = "missing"
	reasonEmpty      = "empty"
	reasonUnreadable = "unreadable: " // followed by the error
	reasonDamaged    = "damaged"      // a manifest that cannot be parsed, or does not match its hash
)

// damageOf returns the reason of a damageError, or "".
func damageOf(err error) string {
	if d, ok := errors.AsType[*damageError](err); ok {
		return d.reason
	}
	return ""
}

func (want digest) checkSize(size int64) error {
	switch {
	case want.Size < 0 && size == 0:
		return &damageError{reasonEmpty}
	case want.Size >= 0 && size != want.Size:
		return &damageError{fmt.Sprintf("has %d bytes instead of %d", size, want.Size)}
	}
	return nil
}

// object is a name in a store.
type object struct {
	store store
	name  string
}

func (o object) String() string { return o.store.path(o.name) }

// unreadableError means that the store which was read is unavailable, as opposed to the one that was written.
type unreadableError struct{ error }

func (e unreadableError) Unwrap() error { return e.error }

// readError classifies an error of reading the object.
func (o object) readError(ctx context.Context, err error) error {
	_, local := o.store.(folder)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, blob.ErrNotFound):
		return &damageError{reasonMissing}
	case !local:
		return unreadableError{fmt.Errorf("read %s: %w", o, err)}
	}
	return &damageError{reasonUnreadable + err.Error()}
}

// stat checks the object's size, and returns its tag.
func (o object) stat(ctx context.Context, want digest) (tag string, err error) {
	size, tag, err := o.store.stat(ctx, o.name)
	if err != nil {
		return "", o.readError(ctx, err)
	}
	return tag, want.checkSize(size)
}

// exists fails only if the store cannot say.
func (o object) exists(ctx context.Context) (bool, error) {
	_, _, err := o.store.stat(ctx, o.name)
	if errors.Is(err, blob.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// check reads the whole object.
func (o object) check(ctx context.Context, want digest) (digest, error) {
	return o.read(ctx, want, func(r io.Reader) error {
		_, err := io.Copy(io.Discard, r)
		return err
	})
}

// copyTo replaces another object, unless this one is not as expected, and reads the copy back.
func (o object) copyTo(ctx context.Context, to object, want digest) (digest, error) {
	got, err := o.read(ctx, want, func(r io.Reader) error { return to.store.put(ctx, to.name, r, want.Size) })
	if err != nil {
		return got, err
	}
	return got, to.readBack(ctx, got)
}

// readBack checks what was just written. Its error is never a damageError, which would blame the source.
func (o object) readBack(ctx context.Context, want digest) error {
	if _, err := o.check(ctx, want); err != nil {
		return fmt.Errorf("read back %s: %s", o, err.Error())
	}
	return nil
}

// read gives use a reader that fails instead of ending if the content is not as expected.
func (o object) read(ctx context.Context, want digest, use func(io.Reader) error) (digest, error) {
	content, err := o.store.open(ctx, o.name)
	if err != nil {
		return digest{}, o.readError(ctx, err)
	}
	defer content.Close() //nolint:errcheck // it was read
	r := &checkedReader{ctx: ctx, of: o, from: content, want: want, hash: sha256.New()}
	err = use(r)
	return r.got, err
}

type checkedReader struct {
	ctx       context.Context //nolint:containedctx // io.Reader has none
	of        object
	from      io.Reader
	hash      hash.Hash
	want, got digest
}

// Read implements [io.Reader].
func (r *checkedReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.from.Read(b)
	r.hash.Write(b[:n])
	r.got.Size += int64(n)
	if !errors.Is(err, io.EOF) {
		return n, r.of.readError(r.ctx, err)
	}
	r.got.SHA256 = hex.EncodeToString(r.hash.Sum(nil))
	if err := r.want.checkSize(r.got.Size); err != nil {
		return n, err
	}
	if r.want.SHA256 != "" && r.want.SHA256 != r.got.SHA256 {
		return n, &damageError{"has the wrong checksum"}
	}
	return n, io.EOF
}
