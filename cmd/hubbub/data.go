package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"hubbub/api/identity"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
)

const (
	keyFile     = "api-key"
	addressFile = locate.AddressFile
	keyID       = "hubbub"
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
	return certs.Folder(dataFolderIn(home)), nil
}

// dataFolderIn returns the default data folder in a home directory.
func dataFolderIn(home string) string {
	if runtime.GOOS == "darwin" {
		return filepath.Join(home, "Library", "Application Support", "hubbub")
	}
	return filepath.Join(home, ".local", "share", "hubbub")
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
