// Package scratch makes temporary folders that do not outlive a killed process for long.
package scratch

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// Folder creates a private folder in the temporary directory, which stays locked until remove is called. It first
// deletes the folders with the same prefix that killed processes have left.
func Folder(prefix string, log *slog.Logger) (folder string, remove func() error, err error) {
	removeAbandoned(prefix, log)
	for {
		if folder, err = os.MkdirTemp("", prefix); err != nil {
			return "", nil, err
		}
		lock, err := lockFolder(folder)
		if err != nil {
			return "", nil, errors.Join(err, os.Remove(folder))
		}
		if lock != nil {
			return folder, func() error { return errors.Join(os.RemoveAll(folder), lock.Close()) }, nil
		}
		// Another process took it for abandoned. Retry.
	}
}

func removeAbandoned(prefix string, log *slog.Logger) {
	all, _ := os.ReadDir(os.TempDir()) // MkdirTemp reports any error
	for _, entry := range all {
		if !entry.IsDir() || !strings.HasPrefix(entry.Name(), prefix) {
			continue
		}
		folder := filepath.Join(os.TempDir(), entry.Name())
		lock, err := lockFolder(folder)
		if lock != nil {
			err = errors.Join(os.RemoveAll(folder), lock.Close())
		}
		if err != nil && !errors.Is(err, os.ErrPermission) { // owned by another user
			log.Warn("failed to remove a killed process's temporary files", "path", folder, "err", err)
		}
	}
}

// lockFolder locks folder until the file is closed or the process exits. It returns nil if another process has locked
// or removed it.
func lockFolder(folder string) (*os.File, error) {
	//nolint:gosec // our own temporary folder
	f, err := os.OpenFile(folder, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil //nolint:nilnil // see above
	}
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		if _, statErr := os.Lstat(folder); statErr == nil {
			return f, nil
		}
	}
	_ = f.Close()
	if err == nil || errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, nil //nolint:nilnil // see above
	}
	return nil, fmt.Errorf("lock %s: %w", folder, err)
}
