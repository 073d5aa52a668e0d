package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

// Upload is a stored file of any kind, or its thumbnail.
type Upload = filedb.Blob

// Problem is an upload that is missing or damaged.
type Problem struct {
	Upload

	Reason string
}

// String names the file and its message. Since that may be private, logs use [Summarize].
func (p Problem) String() string {
	what := fmt.Sprintf("%q", p.Name)
	switch {
	case p.Emoji != "":
		what = "emoji :" + p.Emoji + ":"
	case p.Sound != "":
		what = fmt.Sprintf("sound %q in room %q", p.Sound, p.Room)
	}
	if p.Thumbnail {
		what = "thumbnail of " + what
	}
	switch {
	case p.Room != "" && p.Seq > 0:
		what += fmt.Sprintf(", message %d in room %q", p.Seq, p.Room)
	case p.Conversation > 0 && p.Seq > 0:
		what += fmt.Sprintf(", message %d in conversation %d", p.Seq, p.Conversation)
	}
	return fmt.Sprintf("%s (%s): %s", p.Key, what, p.Reason)
}

// Summarize names the first problems by their keys.
func Summarize(problems []Problem) string {
	const limit = 10
	var parts []string
	for _, p := range problems[:min(len(problems), limit)] {
		parts = append(parts, p.Key+": "+p.Reason)
	}
	if len(problems) > limit {
		parts = append(parts, fmt.Sprintf("and %d more", len(problems)-limit))
	}
	return strings.Join(parts, "; ")
}

// problemsOf pairs uploads with the reasons that are not empty.
func problemsOf(uploads []Upload, reasons []string) (problems []Problem) {
	for i, reason := range reasons {
		if reason != "" {
			problems = append(problems, Problem{uploads[i], reason})
		}
	}
	return problems
}

// ListUploads returns all uploads that a database references.
func ListUploads(ctx context.Context, db *storage.DB) (uploads []Upload, err error) {
	return storage.ReadValue(ctx, db, func(q storage.Querier) ([]Upload, error) {
		return filedb.Blobs(ctx, q)
	})
}

// referenced returns the keys of ListUploads.
func referenced(ctx context.Context, db *storage.DB) (map[string]bool, error) {
	uploads, err := ListUploads(ctx, db)
	keys := make(map[string]bool, len(uploads))
	for _, u := range uploads {
		keys[u.Key] = true
	}
	return keys, err
}

// Uploads is a server's file storage, which the server may be using.
type Uploads struct {
	store store
	data  string
}

// OpenUploads takes the values of --files and --data. It neither changes nor contacts the storage.
func OpenUploads(files, data string) (*Uploads, error) {
	if !IsURL(files) { // also with uploads turned off, since earlier ones remain there
		return &Uploads{store: folder{root: filepath.Join(data, "files")}, data: data}, nil
	}
	b, err := blob.ParseBucket(files)
	if err != nil {
		return nil, err
	}
	return &Uploads{store: bucket{b}}, nil
}

// String describes the location, without credentials.
func (u *Uploads) String() string { return strings.TrimSuffix(u.store.path(""), "/") }

func (u *Uploads) object(key string) object {
	if _, ok := u.store.(folder); ok {
		return object{u.store, blob.Path("", key)}
	}
	return object{u.store, key}
}

// writable returns the storage with what it creates belonging to the owner of the data folder.
func (u *Uploads) writable() *Uploads {
	if f, ok := u.store.(folder); ok {
		return &Uploads{store: folder{f.root, ownerOf(u.data)}, data: u.data}
	}
	return u
}

// sync makes the uploads that were written durable.
func (u *Uploads) sync() error {
	if f, ok := u.store.(folder); ok {
		return syncAll(f.root)
	}
	return nil
}

// check compares an upload's size, and its hash if that is known.
func (u *Uploads) check(ctx context.Context, want entry) error {
	o := u.object(want.Key)
	if f, ok := u.store.(folder); ok {
		if err := o.readError(ctx, f.checkReadable(o.name)); err != nil {
			return err
		}
	}
	if want.SHA256 == "" {
		_, err := o.stat(ctx, want.digest)
		return err
	}
	_, err := o.check(ctx, want.digest)
	return err
}

// Check returns the uploads of db that are missing, unreadable or have the wrong size. Those whose hash is in db or in
// hashesOf, which may be nil, are read and compared with it. It fails if the storage is unavailable.
func (u *Uploads) Check(
	ctx context.Context, db *storage.DB, hashesOf *Backup, progress Progress,
) (problems []Problem, all int, err error) {
	uploads, err := ListUploads(ctx, db)
	if err != nil {
		return nil, 0, err
	}
	var known *manifest
	if hashesOf != nil {
		known, _ = hashesOf.wholeManifest(ctx) // Verify reports a bad one
	}
	reasons := make([]string, len(uploads))
	err = progress.each(ctx, "checking uploads", len(uploads), func(ctx context.Context, i int) error {
		err := u.check(ctx, known.expect(uploads[i]))
		if reasons[i] = damageOf(err); reasons[i] != "" {
			return nil
		}
		return err
	})
	if problems = problemsOf(uploads, reasons); err != nil || len(problems) == 0 {
		return nil, len(uploads), err
	}
	current, err := referenced(ctx, db)
	return slices.DeleteFunc(problems, func(p Problem) bool { return !current[p.Key] }), len(uploads), err
}

// ErrNoCopy means that no backup has an intact copy of an upload.
var ErrNoCopy = errors.New("no backup has an intact copy")

// Repair replaces an upload with the first intact copy among the backups, and returns the one that had it.
func (u *Uploads) Repair(ctx context.Context, upload Upload, from []*Backup) (*Backup, error) {
	want := expected(ctx, upload, from)
	to := u.writable().object(upload.Key)
	b, _, err := firstCopy(from, upload.Key, func(o object) (digest, error) { return o.copyTo(ctx, to, want.digest) })
	if damageOf(err) != "" {
		return nil, ErrNoCopy
	}
	if f, ok := u.store.(folder); ok && err == nil {
		err = errors.Join(syncFolder(filepath.Dir(to.String())), syncFolder(f.root))
	}
	return b, err
}

// HasCopy reports whether [Uploads.Repair] may find an intact copy. It reads the copies.
func HasCopy(ctx context.Context, upload Upload, from []*Backup) bool {
	want := expected(ctx, upload, from)
	_, _, err := firstCopy(from, upload.Key, func(o object) (digest, error) { return o.check(ctx, want.digest) })
	return damageOf(err) == ""
}

// expected returns what the backups know of an upload's content.
func expected(ctx context.Context, upload Upload, from []*Backup) entry {
	want := (*manifest)(nil).expect(upload)
	for _, b := range from {
		known, _ := b.wholeManifest(ctx) // its uploads are usable without it
		if want = known.expect(upload); want.SHA256 != "" {
			break
		}
	}
	return want
}

// firstCopy calls use with each place where the backups may have an upload, until the error is no damageError. If all
// are damaged, it returns the most telling damage.
func firstCopy(backups []*Backup, key string, use func(object) (digest, error)) (*Backup, digest, error) {
	var tried []object
	var damage error = &damageError{reasonMissing}
	for _, b := range backups {
		for _, o := range b.places(key) {
			if slices.Contains(tried, o) {
				continue
			}
			tried = append(tried, o)
			got, err := use(o)
			if damageOf(err) == "" {
				return b, got, err
			}
			if damageOf(damage) == reasonMissing {
				damage = err
			}
		}
	}
	return nil, digest{}, damage
}
