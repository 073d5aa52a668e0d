// Package sizes measures the server's CPU time per operation and its memory at ten times the usual scale. The results
// are in README.md.
//
//	make sizes
//	make sizes SIZES=History/posts=1000000 KEEP=/tmp/sizes
package sizes_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/signin/password"
	"hubbub/signaling/client"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

var (
	kept   = flag.String("keep", "", "folder where data that take long to make are kept for the next run")
	memory = flag.String("memory", "256MiB", "GOMEMLIMIT of the server")
)

// Each server has two accounts with the same password.
const (
	owner  = "ada"
	member = "bea"
	secret = "correct horse battery"
)

// data is a stopped server's data directory.
type data struct{ folder string }

func (d data) database() string { return filepath.Join(d.folder, "hubbub.db") }

// prepare creates a data directory with two accounts and whatever fill adds, or reuses one of that name from an earlier
// run. Unnamed directories are not kept.
func prepare(b *testing.B, name string, fill func(d data)) data {
	b.Helper()
	if flag.Lookup("test.benchtime").Value.String() != "1x" {
		b.Skip("each size is measured once: use make sizes, or -benchtime=1x")
	}
	d := data{filepath.Join(b.TempDir(), "data")}
	keep, from := *kept != "" && name != "", filepath.Join(*kept, name)
	if _, err := os.Stat(from); keep && err == nil {
		require.NoError(b, os.CopyFS(d.folder, os.DirFS(from)))
		return d
	}
	began := time.Now()
	require.NoError(b, os.MkdirAll(d.folder, 0o700))
	d.write(b, func(db *storage.DB) {
		hash, err := password.NewHasher(password.Cost{}).Hash(b.Context(), quota.Key{}, secret)
		require.NoError(b, err)
		for login, role := range map[string]accountdb.Role{owner: accountdb.Owner, member: accountdb.Member} {
			a := accountdb.Account{
				User:     login,
				Login:    login,
				Name:     login,
				Password: hash,
				Role:     role,
				State:    accountdb.Active,
			}
			_, _, err = accountdb.New(db).Create(b.Context(), a, "", time.Now())
			require.NoError(b, err)
		}
	})
	fill(d)
	b.Logf("%s: created in %s", name, time.Since(began).Round(time.Second))
	if keep {
		require.NoError(b, os.CopyFS(from, os.DirFS(d.folder)))
	}
	return d
}

// write changes the data.
func (d data) write(b *testing.B, change func(db *storage.DB)) {
	b.Helper()
	db, err := storage.Open(b.Context(), storage.Location{File: d.database()}, slog.New(slog.DiscardHandler))
	require.NoError(b, err)
	change(db)
	require.NoError(b, db.Close())
}

// instance is a real server process running on some data.
type instance struct {
	*process.Process
	client.HTTP
	ctx context.Context
}

// serve starts a server without rate limits that stops with the benchmark.
func (d data) serve(b *testing.B, flags ...string) *instance {
	b.Helper()
	binary, err := process.Build(b.Context())
	require.NoError(b, err)
	p, err := process.Start(process.Config{
		Command: append([]string{
			binary, "serve", "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0",
			"--media-ip=127.0.0.1",
			"--limits=off", "--data=" + d.folder,
		}, flags...),
		Env: []string{"GOMEMLIMIT=" + *memory},
	})
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, p.Stop()) })
	url, err := p.Ready(wait.Timeout)
	require.NoError(b, err)
	s := &instance{Process: p, HTTP: client.HTTP{URL: url, Client: http.DefaultClient}, ctx: b.Context()}
	s.Token = s.signIn(b, owner).Token
	return s
}

func (s *instance) signIn(b *testing.B, login string) client.SignedIn {
	b.Helper()
	in, err := s.SignIn(s.ctx, login, secret)
	require.NoError(b, err)
	return in
}

// connect connects a client that closes with the benchmark.
func (s *instance) connect(b *testing.B, as client.ConnectParams, hear func(client.Notification)) *client.Client {
	b.Helper()
	c, err := client.Dial(s.ctx, "ws"+strings.TrimPrefix(s.URL, "http")+"/v1/signal",
		client.Options{OnNotification: hear})
	require.NoError(b, err)
	b.Cleanup(c.Abort)
	as.Conversations, as.Groups = true, true
	_, err = c.Connect(s.ctx, as)
	require.NoError(b, err)
	return c
}

// asOwner connects the server's owner.
func (s *instance) asOwner(b *testing.B) *client.Client {
	b.Helper()
	return s.connect(b, client.ConnectParams{Token: s.Token}, nil)
}

// command measures a subcommand of the binary on its data.
func (d data) command(b *testing.B, name string, arguments ...string) {
	b.Helper()
	binary, err := process.Build(b.Context())
	require.NoError(b, err)
	b.Run(name, func(b *testing.B) {
		command := exec.CommandContext(b.Context(), binary, append(arguments, "--data="+d.folder)...)
		command.Env = append(os.Environ(), "GOMEMLIMIT="+*memory)
		began := time.Now()
		output, err := command.CombinedOutput()
		require.NoError(b, err, string(output))
		used, known := command.ProcessState.SysUsage().(*syscall.Rusage)
		require.True(b, known)
		report(b, command.ProcessState.UserTime()+command.ProcessState.SystemTime(), time.Since(began),
			float64(used.Maxrss)*1024/1e6)
	})
}

// measure reports the server's mean CPU time and peak memory for f.
func (s *instance) measure(b *testing.B, name string, times int, f func(b *testing.B)) {
	b.Helper()
	b.Run(name, func(b *testing.B) {
		// Reset the peak RSS (proc_pid_clear_refs(5)).
		require.NoError(b, os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", s.ID()), []byte("5"), 0))
		began, used := time.Now(), s.processor(b)
		for range times {
			f(b)
		}
		each := time.Duration(times)
		report(b, (s.processor(b)-used)/each, time.Since(began)/each, s.peak(b))
	})
}

func report(b *testing.B, processor, clock time.Duration, megabytes float64) {
	b.Helper()
	b.ReportMetric(processor.Seconds()*1000, "CPU-ms")
	b.ReportMetric(clock.Seconds()*1000, "clock-ms")
	b.ReportMetric(megabytes, "peak-MB")
	b.ReportMetric(0, "ns/op") // redundant with clock-ms
}

// processor returns the CPU time of all server threads (clock_getcpuclockid(3)).
func (s *instance) processor(b *testing.B) time.Duration {
	b.Helper()
	const scheduled = 2 // CPUCLOCK_SCHED of the kernel's posix-timers_types.h
	var spent unix.Timespec
	require.NoError(b, unix.ClockGettime(int32(^s.ID()<<3|scheduled), &spent))
	return time.Duration(spent.Nano())
}

func (s *instance) peak(b *testing.B) float64 {
	b.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.ID()))
	require.NoError(b, err)
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	var kilobytes float64
	_, err = fmt.Sscan(rest, &kilobytes)
	require.NoError(b, err)
	return kilobytes * 1024 / 1e6
}
