package main

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// smallDisk mounts an empty file system, and returns a function that fills it and one that frees it again.
func smallDisk(t *testing.T) (folder string, fill, free func()) {
	t.Helper()
	const size = 32 << 20
	folder = t.TempDir()
	if err := syscall.Mount("tmpfs", folder, "tmpfs", 0, "size=32m"); err != nil {
		t.Skip("cannot mount a file system:", err)
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(folder, syscall.MNT_DETACH)) })
	filler := filepath.Join(folder, "filler")
	fill = func() { require.ErrorIs(t, os.WriteFile(filler, make([]byte, size), 0o600), syscall.ENOSPC) }
	return folder, fill, func() { require.NoError(t, os.Remove(filler)) }
}

// serverOnFullDisk starts a server, fills its disk, and sends messages until three of them are buffered.
func serverOnFullDisk(t *testing.T) (s *cli.Server, free func()) {
	t.Helper()
	folder, fill, free := smallDisk(t)
	s = cli.StartServer(t, nil, "--data="+folder, cli.TestKey)
	ada, _ := s.Reader(t, "ada"), s.Reader(t, "bea")
	between := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
	fill()
	for buffered := 0; buffered < 3; { // the first may fit into the write-ahead log
		receipt, err := ada.Post(wait.Context(t), client.PostParams{Conversation: between, Text: "hello"})
		require.NoError(t, err)
		if receipt.Pending != "" {
			buffered++
		}
	}
	return s, free
}

func TestFullDiskShowsAndShutdownReportsTheLoss(t *testing.T) {
	t.Parallel()
	s, _ := serverOnFullDisk(t)
	_, metrics := cli.Get(t, s.Admin+"/metrics")
	for _, line := range []string{"hubbub_database_up 0", "hubbub_database_disk_full 1", "hubbub_waiting_posts 3"} {
		require.Contains(t, metrics, "\n"+line+"\n")
	}
	var status struct {
		Nodes   []struct{ Buffered int }
		Storage struct{ Available, DiskFull bool }
	}
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	require.NoError(t, backend.Call(wait.Context(t), "server_status", nil, &status))
	require.Equal(t, 3, status.Nodes[0].Buffered)
	require.True(t, status.Storage.DiskFull)
	require.False(t, status.Storage.Available)

	require.Equal(t, exitFailed, s.Signal(syscall.SIGTERM))
	require.Regexp(t, `"level":"ERROR","msg":"shutdown lost data".*messages: 3`, s.Logged())
}

func TestShutdownSavesBufferedMessagesOnceThereIsSpace(t *testing.T) {
	t.Parallel()
	s, free := serverOnFullDisk(t)
	free()
	_, metrics := cli.Get(t, s.Admin+"/metrics")
	require.Contains(t, metrics, "\nhubbub_database_disk_full 0\n")
	require.Zero(t, s.Signal(syscall.SIGTERM), s.Logged())
	require.Contains(t, s.Logged(), "buffered messages persisted")
}

func TestReadDoesNotEndOutageOfWrites(t *testing.T) {
	t.Parallel()
	folder, fill, free := smallDisk(t)
	s := cli.StartServer(t, nil, "--data="+folder)
	boss := s.Owner(t, s.OwnersLink())
	const signIn = `{"login":"boss","password":"correct horse"}`
	fill()
	for s.Account("sign_in", signIn) == http.StatusOK { // the first may fit into the write-ahead log
		continue
	}
	s.Await(&s.Stderr, "(database unavailable, authenticating)")
	boss.MustCall("accounts", nil, nil)
	require.Equal(t, http.StatusServiceUnavailable, s.Account("sign_in", signIn))
	free()
	require.Equal(t, http.StatusOK, s.Account("sign_in", signIn))
	s.Signal(syscall.SIGTERM)
	require.Equal(t, 1, strings.Count(s.Logged(), "sign-in restored"))
}

func TestExportIsRefusedOnFullDisk(t *testing.T) {
	t.Parallel()
	folder, fill, free := smallDisk(t)
	s := cli.StartServer(t, nil, "--data="+folder)
	boss := s.Owner(t, s.OwnersLink())
	runHere(t, nil, "account", "create", "ben", "--data="+folder).Printed(t)
	db, err := storage.OpenShared(t.Context(), storage.Location{File: filepath.Join(folder, databaseFile)})
	require.NoError(t, err)
	ben, err := findAccount(t.Context(), db, "ben")
	require.NoError(t, errors.Join(err, db.Close()))
	params := map[string]any{"user": ben.User, "current": "correct horse"}
	fill()
	require.Equal(t, http.StatusServiceUnavailable, boss.ErrorCode("export_account", params))
	free()
	boss.MustCall("export_account", params, nil)
}
