package sfu

import (
	"net/netip"
	"os/exec"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"hubbub/test/helpers/media"
)

// A server started before its network advertises addresses as they appear and drops those that disappear.
func TestInterfacesComeAndGo(t *testing.T) {
	// The thread gets its own network namespace and exits with the test.
	runtime.LockOSThread()
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		t.Skip("network namespaces require root: ", err)
	}
	ip := func(args ...string) {
		t.Helper()
		output, err := exec.CommandContext(t.Context(), "ip", args...).CombinedOutput()
		require.NoError(t, err, string(output))
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip(err)
	}
	ip("link", "set", "lo", "up")
	s, err := New(Config{Workers: 1})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Close()) })
	for _, step := range []struct {
		change []string
		want   []netip.Addr
	}{
		{nil, media.Addresses("127.0.0.1")},
		{[]string{"address", "add", "198.51.100.7/32", "dev", "lo"}, media.Addresses("198.51.100.7", "127.0.0.1")},
		{[]string{"address", "add", "2001:db8::7/128", "dev", "lo", "nodad"}, media.Addresses("198.51.100.7", "127.0.0.1", "2001:db8::7")},
		{[]string{"address", "delete", "198.51.100.7/32", "dev", "lo"}, media.Addresses("127.0.0.1", "2001:db8::7")},
	} {
		if step.change != nil {
			ip(step.change...)
		}
		_, err := s.RefreshAddresses(nil)
		require.NoError(t, err)
		var advertised []netip.Addr
		for _, a := range s.Addresses() {
			advertised = append(advertised, a.Addr())
		}
		assert.Equal(t, step.want, advertised, "after %v", step.change)
	}
}
