package database

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver "pgx"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

// Postgres is a server with one empty database. It listens only on a private Unix socket.
type Postgres struct {
	t      testing.TB
	folder string // data and socket; short, since socket paths are limited to 107 bytes (unix(7))
	stdin  io.WriteCloser
	cmd    *exec.Cmd
}

// NewPostgres starts a server that stops with the test, even if the test is killed. Tests that do not disrupt the
// server should use [PostgresURL].
func NewPostgres(t testing.TB) *Postgres {
	t.Helper()
	p := start(t)
	t.Cleanup(func() {
		p.Kill()
		if err := os.RemoveAll(p.folder); err != nil {
			t.Error(err)
		}
	})
	return p
}

// shared is the server behind PostgresURL. It stops with the process.
var shared struct {
	sync.Mutex
	*Postgres
	databases int
}

// PostgresURL returns the URL of a new, migrated database. It copies a template, which is faster than migrating.
func PostgresURL(t testing.TB) string {
	t.Helper()
	shared.Lock()
	defer shared.Unlock()
	if shared.Postgres == nil {
		server := start(t)
		server.create(t, "tables", "template1")
		db, err := storage.Open(t.Context(), storage.Location{Postgres: server.url("tables")},
			slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		require.NoError(t, db.Close())
		shared.Postgres = server
	}
	shared.databases++
	name := fmt.Sprint("test", shared.databases)
	shared.create(t, name, "tables")
	return shared.url(name)
}

// create copies a template database, retrying while it is in use.
func (p *Postgres) create(t testing.TB, name, template string) {
	t.Helper()
	db, err := sql.Open("pgx", p.URL())
	require.NoError(t, err)
	defer db.Close() //nolint:errcheck // nothing is left to write
	wait.Success(t, "a new database", func() error {
		_, err := db.ExecContext(t.Context(), "CREATE DATABASE "+name+" TEMPLATE "+template)
		return err
	})
}

func start(t testing.TB) *Postgres {
	t.Helper()
	p := &Postgres{t: t}
	initdb := p.command("initdb", "--username=hubbub", "--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8",
		"--no-sync", "--no-instructions")
	var err error
	if p.folder, err = os.MkdirTemp("", "pg"); err != nil { //nolint:usetesting // that has a long path
		t.Fatal(err)
	}
	if id := initdb.SysProcAttr.Credential; id != nil {
		if err := os.Chown(p.folder, int(id.Uid), int(id.Gid)); err != nil {
			t.Fatal(err)
		}
	}
	initdb.Args = append(initdb.Args, "--pgdata", p.data())
	if said, err := initdb.CombinedOutput(); err != nil {
		t.Fatalf("initdb: %v: %s", err, said)
	}
	p.launch()
	return p
}

func (p *Postgres) data() string { return filepath.Join(p.folder, "data") }

// URL returns the connection URL.
func (p *Postgres) URL() string { return p.url("postgres") }

func (p *Postgres) url(database string) string {
	return "postgres://hubbub@/" + database + "?host=" + url.QueryEscape(p.folder)
}

// Kill sends SIGKILL and waits for the server to exit.
func (p *Postgres) Kill() {
	if p.cmd == nil {
		return
	}
	_, _ = io.WriteString(p.stdin, "keep")
	_ = p.stdin.Close()
	_ = p.cmd.Wait() // always fails after a kill
	p.cmd = nil
}

// Restart starts the server again after Kill, with its committed data.
func (p *Postgres) Restart() {
	p.t.Helper()
	p.launch()
}

func (p *Postgres) launch() {
	p.t.Helper()
	// A killed server leaves lock files whose PID may have been reused.
	locks, _ := filepath.Glob(filepath.Join(p.folder, ".s.PGSQL.*.lock"))
	for _, lock := range append(locks, filepath.Join(p.data(), "postmaster.pid")) {
		_ = os.Remove(lock)
	}
	// The shell kills the server and its children when stdin closes, on Kill or when the test process dies. It waits
	// for all of them, since a new server refuses to start while one holds the shared memory. It deletes the data
	// unless the input is "keep".
	//
	// A killed server leaks shared memory until reboot, so the shell removes the System V segment, whose ID is on line
	// 7 of postmaster.pid (PostgreSQL's utils/pidfile.h). With dynamic_shared_memory_type=mmap, the other segments are
	// files in the data directory instead of /dev/shm (PostgreSQL's storage/dsm_impl.h).
	const script = `folder=$1; shift; "$0" "$@" & server=$!; input=$(cat); kill -STOP $server
		all="$(cat /proc/$server/task/$server/children 2>/dev/null) $server"; kill -9 $all; wait
		for one in $all; do
			while read -r _ _ state _ 2>/dev/null </proc/$one/stat && [ "$state" != Z ]; do sleep 0.01; done
		done
		ipcrm -m "$(awk 'NR == 7 { print $2 }' "$folder/data/postmaster.pid")"
		[ "$input" = keep ] || rm -r "$folder"`
	server := p.command(
		"postgres",
		"-D",
		p.data(),
		"-c",
		"listen_addresses=",
		"-c",
		"unix_socket_directories="+p.folder,
		"-c",
		"fsync=off",
		"-c",
		"shared_buffers=16MB",
		"-c",
		"max_connections=200",
		"-c",
		"max_wal_senders=0",
		"-c",
		"autovacuum=off",
		"-c",
		"logging_collector=off",
		"-c",
		"dynamic_shared_memory_type=mmap",
	)
	//nolint:gosec,noctx // ends with its input
	cmd := exec.Command("sh", append([]string{"-c", script, server.Path, p.folder}, server.Args[1:]...)...)
	cmd.SysProcAttr = server.SysProcAttr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		p.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		p.t.Fatalf("start PostgreSQL: %v", err)
	}
	p.stdin, p.cmd = stdin, cmd
	p.await()
}

// await waits until the server accepts connections.
func (p *Postgres) await() {
	p.t.Helper()
	db, err := sql.Open("pgx", p.URL()+"&connect_timeout=5")
	if err != nil {
		p.t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // nothing was written
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(wait.Timeout); ; <-ticker.C {
		err := db.PingContext(context.Background())
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			p.Kill()
			p.t.Fatalf("PostgreSQL does not respond: %v", err)
		}
	}
}

// command prepares a PostgreSQL binary, dropping privileges because the server refuses to run as root.
func (p *Postgres) command(name string, arguments ...string) *exec.Cmd {
	p.t.Helper()
	path := program.Find(p.t, name, "/usr/lib/postgresql/*/bin/"+name)
	cmd := exec.Command(path, arguments...) //nolint:gosec,noctx // ends by itself or with its input
	cmd.Dir = "/"
	cmd.SysProcAttr = new(syscall.SysProcAttr)
	if id, ok := unprivileged(); ok {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: id, Gid: id}
	}
	return cmd
}

// unprivileged returns the UID to use if the test runs as root.
func unprivileged() (id uint32, needed bool) {
	if os.Getuid() != 0 {
		return 0, false
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return 65534, true
	}
	n, _ := strconv.ParseUint(nobody.Uid, 10, 32)
	return uint32(n), true
}

// Hang freezes the server until Resume, simulating a network outage.
func (p *Postgres) Hang() { p.signalAll(syscall.SIGSTOP) }

// Resume undoes Hang.
func (p *Postgres) Resume() { p.signalAll(syscall.SIGCONT) }

// signalAll signals the server and its backend processes.
func (p *Postgres) signalAll(signal syscall.Signal) {
	p.t.Helper()
	text, err := os.ReadFile(filepath.Join(p.data(), "postmaster.pid"))
	if err != nil {
		p.t.Fatal(err)
	}
	server, _, _ := strings.Cut(string(text), "\n")
	//nolint:gosec // the id of a process of ours
	children, err := os.ReadFile("/proc/" + server + "/task/" + server + "/children")
	if err != nil {
		p.t.Fatal(err)
	}
	for _, id := range append([]string{server}, strings.Fields(string(children))...) {
		if process, err := strconv.Atoi(id); err == nil {
			_ = syscall.Kill(process, signal) // some may have ended
		}
	}
}
