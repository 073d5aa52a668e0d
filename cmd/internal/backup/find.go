package backup

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"hubbub/internal/storage"
)

// Find returns the backups that a location stands for, in the order in which to try them: the one in a file or in a
// backup's folder, or all of a repository, newest first but those of an empty server last. It returns at least one.
func Find(ctx context.Context, location string) ([]*Backup, error) {
	if IsURL(location) {
		u, err := url.Parse(location)
		if err != nil {
			return findIn(ctx, location, "") // reports it without the secret
		}
		var name string
		u.Path, name = splitName(u.Path)
		return findIn(ctx, u.String(), name)
	}
	info, err := os.Stat(location)
	if err != nil {
		return nil, err
	}
	if parent, name := splitName(location); name != "" {
		return findIn(ctx, parent, name)
	}
	file := filepath.Clean(location)
	if info.IsDir() {
		backups, err := findIn(ctx, location, "")
		if !errors.Is(err, errNone) {
			return backups, err
		}
		if owner, ok := strings.CutSuffix(file, FilesSuffix); ok {
			return nil, fmt.Errorf("%s has only the uploads of a backup: name %s", location, owner)
		}
		file = filepath.Join(file, databaseFile)
		if _, missing := os.Stat(file); missing != nil {
			return nil, fmt.Errorf("%w: name a backup's file, or a folder with backups such as %s", err, nameLayout)
		}
		if _, missing := os.Stat(file + FilesSuffix); missing != nil && storage.HasServed(file) {
			return nil, fmt.Errorf("%[1]s is a server's data folder, not a backup: "+
				"run `hubbub backup FILE --data=%[1]s`, and restore that file", location)
		}
	}
	if _, err := os.Stat(file + FilesSuffix); err != nil {
		file = followLink(file)
	}
	b := newBackup(folder{root: filepath.Dir(file)}, filepath.Base(file))
	return []*Backup{b}, b.describe(ctx)
}

// splitName splits the path of a repository's backup, or of its database. For other paths, name is empty.
func splitName(location string) (repository, name string) {
	cleaned := path.Clean(location)
	if path.Base(cleaned) == databaseFile {
		cleaned = path.Dir(cleaned)
	}
	if !IsName(path.Base(cleaned)) {
		return location, ""
	}
	return path.Dir(cleaned), path.Base(cleaned)
}

// IsName reports whether text has the form of a backup's name in a repository.
func IsName(text string) bool {
	_, ok := timeOf(text)
	return ok
}

var errNone = errors.New("no backup")

func findIn(ctx context.Context, location, name string) ([]*Backup, error) {
	r, err := OpenRepository(location)
	if err != nil {
		return nil, err
	}
	return r.Find(ctx, name)
}

// Find is like the function [Find], for the backup of that name, or all if it is empty.
func (r *Repository) Find(ctx context.Context, name string) (backups []*Backup, err error) {
	if name != "" {
		b, err := r.get(ctx, name)
		if b == nil && err == nil {
			err = fmt.Errorf("%s has %w %s", r, errNone, name)
		}
		return []*Backup{b}, err
	}
	if backups, err = r.List(ctx); err == nil && len(backups) == 0 {
		err = fmt.Errorf("%s has %w", r, errNone)
		if r.Absent() {
			err = fmt.Errorf("%w: the folder does not exist, or its disk is not mounted", err)
		}
	}
	used := slices.DeleteFunc(slices.Clone(backups), func(b *Backup) bool { return b.Empty })
	return append(used, slices.DeleteFunc(backups, func(b *Backup) bool { return !b.Empty })...), err
}

// NameOf returns the name of a backup that location shows as [Backup.String] does, without credentials, or "".
func (r *Repository) NameOf(location string) string {
	rest, inside := strings.CutPrefix(location, r.String()+"/")
	if parent, name := splitName(rest); inside && parent == "." {
		return name
	}
	return ""
}

// Others returns the candidates of other servers, if this one has data and backups of it are among the candidates. A
// restored copy counts as another server for those of its backups that are newer than this instance's.
func (s Server) Others(ctx context.Context, candidates []*Backup) []*Backup {
	used := slices.DeleteFunc(slices.Clone(candidates), func(b *Backup) bool { return b.Empty || b.Server == "" })
	if !slices.ContainsFunc(used, func(b *Backup) bool { return b.identity != used[0].identity }) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pollInterval)
	defer cancel()
	own, err := s.identity(ctx) // a lost or broken database is the usual reason for a restore
	if err != nil || own.Empty || !slices.ContainsFunc(used, func(b *Backup) bool { return b.Server == own.Server }) {
		return nil
	}
	var others []*Backup
	newestOwn := slices.IndexFunc(used, func(b *Backup) bool { return b.identity == own })
	for i, b := range used {
		if b.Server != own.Server || i < newestOwn {
			others = append(others, b)
		}
	}
	return others
}

// Choice is a backup whose database is verified.
type Choice struct {
	*Backup

	// Skipped says what is wrong with each backup that was preferred to it.
	Skipped []error
	// Foreign is the newest candidate with the data of another server or instance, or nil.
	Foreign *Backup
	// Future is another candidate that is dated in the future, or nil.
	Future *Backup

	contents *contents
}

// Choose returns the first candidate whose database and manifest are intact. A single candidate may have a damaged
// manifest, since it has no alternative. The caller closes the Choice.
func Choose(ctx context.Context, candidates []*Backup, progress Progress) (*Choice, error) {
	var skipped []error
	for _, b := range candidates {
		if b.Empty && !candidates[0].Empty {
			break // restoring nothing must not look like a success
		}
		c, err := b.fetch(ctx, progress)
		if _, outage := errors.AsType[unreadableError](err); outage || ctx.Err() != nil && err != nil {
			return nil, err
		}
		if err == nil && c.manifestErr != nil && len(candidates) > 1 {
			err = errors.Join(fmt.Errorf("%w (name %s to restore it without its keys)", c.manifestErr, b), c.remove())
		}
		if err != nil {
			skipped = append(skipped, err)
			continue
		}
		choice := &Choice{Backup: b, Skipped: skipped, contents: c}
		isOther := func(o *Backup) bool { return o.foreign(b.identity) || o.Server != "" && o.sibling(b.identity) }
		if i := slices.IndexFunc(candidates, isOther); i >= 0 {
			choice.Foreign = candidates[i]
		}
		if i := slices.IndexFunc(candidates, (*Backup).InFuture); i >= 0 && !b.InFuture() {
			choice.Future = candidates[i]
		}
		return choice, nil
	}
	return nil, errors.Join(skipped...)
}

// Close removes temporary files.
func (c *Choice) Close() error { return c.contents.remove() }

// ManifestErr says why the keys and settings cannot be restored, although the backup had them.
func (c *Choice) ManifestErr() error { return c.contents.manifestErr }

// Setting returns the content of one of the backup's [Server.Settings], or "".
func (c *Choice) Setting(name string) string {
	if c.contents.manifest == nil {
		return ""
	}
	return c.contents.manifest.settings[name]
}

// FromPostgres reports whether the server that was backed up used PostgreSQL.
func (c *Choice) FromPostgres() bool {
	return c.contents.manifest != nil && c.contents.manifest.Postgres
}
