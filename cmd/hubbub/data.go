package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"hubbub/api/identity"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/internal/storage"
)

const (
	keyFile     = "api-key"
	addressFile = locate.AddressFile
	keyID       = "hubbub"

	// serviceFolder is the data folder of a systemd service with StateDirectory=hubbub.
	serviceFolder = "/var/lib/hubbub"
)

// dataFolder returns --data or the platform's default data folder. The certificate and the server's keys are stored
// there even with --data=memory.
func dataFolder(data string) (certs.Folder, error) {
	if strings.HasPrefix(data, "$") || strings.HasPrefix(data, "~") {
		return "", &settings.Error{Setting: "data", Problem: data + " is not expanded here: use the full path"}
	}
	if data != "" && data != settings.InMemory {
		return certs.Folder(data), nil
	}
	// Set by systemd, see systemd.exec(5).
	if folder, _, _ := strings.Cut(os.Getenv("STATE_DIRECTORY"), ":"); folder != "" {
		return certs.Folder(folder), nil
	}
	if folder := os.Getenv("XDG_DATA_HOME"); filepath.IsAbs(folder) {
		return certs.Folder(filepath.Join(folder, "hubbub")), nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", &settings.Error{Setting: "data", Problem: "required because there is no home directory"}
	}
	if runtime.GOOS == "darwin" {
		return certs.Folder(filepath.Join(home, "Library", "Application Support", "hubbub")), nil
	}
	return certs.Folder(filepath.Join(home, ".local", "share", "hubbub")), nil
}

// findData returns the data folder that a command should use, and whether it contains file. Unless a folder is named,
// the candidates are the user's and the systemd service's. If both contain the file, the one in use by a running server
// wins; if neither is in use, the user has to choose.
func findData(named, file string) (folder certs.Folder, found bool, err error) {
	own, err := dataFolder(named)
	switch {
	case err != nil && named != "":
		return "", false, err
	case err != nil: // no home directory
		return findAmong(file, serviceFolder)
	case named != "":
		return findAmong(file, own)
	}
	return findAmong(file, own, serviceFolder)
}

func findAmong(file string, folders ...certs.Folder) (folder certs.Folder, found bool, err error) {
	var existing, withFile, running []string
	var known []os.FileInfo
	var permissionErr error
	for _, candidate := range folders {
		if info, err := os.Stat(string(candidate)); err == nil {
			if slices.ContainsFunc(known, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
				continue // same folder under another path
			}
			known, existing = append(known, info), append(existing, string(candidate))
		}
		if _, statErr := os.Stat(filepath.Join(string(candidate), file)); statErr != nil {
			if errors.Is(statErr, fs.ErrPermission) {
				permissionErr = statErr
			}
			continue
		}
		withFile = append(withFile, string(candidate))
		used, err := storage.InUse(storage.Location{File: filepath.Join(string(candidate), databaseFile)})
		if err != nil {
			return "", false, err
		}
		if used {
			running = append(running, string(candidate))
		}
	}
	switch {
	case len(running) == 1:
		return certs.Folder(running[0]), true, nil
	case len(withFile) > 1:
		return "", false, &settings.Error{
			Setting: "data",
			Problem: "found several data folders, choose one: " + strings.Join(withFile, " or "),
		}
	case permissionErr != nil:
		return "", false, fmt.Errorf("%w: use sudo, or set --data to another folder", permissionErr)
	case len(withFile) == 1:
		return certs.Folder(withFile[0]), true, nil
	case len(existing) == 1:
		return certs.Folder(existing[0]), false, nil
	}
	return folders[0], false, nil
}

// invitationKeys returns the keys for invitations when --api-key is not set. The first signs and all verify. Cluster
// nodes derive them from the cluster keys; a standalone server generates one and stores it.
func invitationKeys(ctx context.Context, cfg *settings.Server, data certs.Folder) ([]identity.APIKey, error) {
	var keys []identity.APIKey
	for _, key := range cfg.ClusterKey {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte("hubbub invitations"))
		keys = append(keys, identity.APIKey{ID: keyID, Secret: hex.EncodeToString(mac.Sum(nil))})
	}
	if len(keys) == 0 {
		stored, err := data.Load(ctx, keyFile)
		if err != nil {
			return nil, err
		}
		if stored != nil {
			var key identity.APIKey
			if err := key.UnmarshalText(bytes.TrimSpace(stored)); err != nil {
				return nil, fmt.Errorf("%s in %s: %w", keyFile, data, err)
			}
			return []identity.APIKey{key}, nil
		}
		secret := make([]byte, sha256.Size)
		_, _ = rand.Read(secret) // never fails
		keys = []identity.APIKey{{ID: keyID, Secret: hex.EncodeToString(secret)}}
	}
	if err := data.Save(ctx, keyFile, []byte(keys[0].ID+":"+keys[0].Secret+"\n")); err != nil {
		return nil, fmt.Errorf("save invitation key: %w", err)
	}
	return keys, nil
}
