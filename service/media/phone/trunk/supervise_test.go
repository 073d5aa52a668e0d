package trunk

import (
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/task"
	"hubbub/service/media/phone/line"
	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/wait"
)

// connect returns both ends of an answered call. The Handset has sent its headers with the INVITE.
func connect(t *testing.T, headers ...string) (*Call, *sipphone.Handset) {
	t.Helper()
	loopback, log := netip.MustParseAddr("127.0.0.1"), slog.New(slog.DiscardHandler)
	a, err := Open(
		t.Context(),
		telephony.Config{
			Listen:    "127.0.0.1:0",
			Allow:     []netip.Prefix{netip.PrefixFrom(loopback, 32)},
			Addresses: func() []netip.Addr { return nil },
			Log:       log,
		},
	)
	require.NoError(t, err)
	tasks, calls := task.NewGroup(task.NewGuard(log, prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"}))),
		make(chan *Call, 1)
	t.Cleanup(tasks.Wait)
	t.Cleanup(a.Close)
	a.Start(tasks, func(in telephony.Incoming) {
		c, err := in.Answer(t.Context())
		assert.NoError(t, err)
		calls <- c.Dialog.(*Call)
	})
	h, err := sipphone.New(loopback, "1")
	require.NoError(t, err)
	t.Cleanup(h.Close)
	_, err = h.Dial(wait.Context(t), a.Address(), headers...)
	require.NoError(t, err)
	c := wait.Receive(t, "the call", calls)
	t.Cleanup(c.HangUp)
	return c, h
}

// checkAfter runs the check that would happen after a time with media.
func checkAfter(c *Call, d time.Duration) error { return c.check(time.Now().Add(d), 0, new(time.Time)) }

func TestSessionExpiresUnlessRefreshed(t *testing.T) {
	c, h := connect(t, "Supported: timer", "Session-Expires: 1800")
	require.NoError(t, checkAfter(c, 20*time.Minute))
	require.ErrorIs(t, checkAfter(c, 1800*time.Second-32*time.Second), errExpired)
	_, err := h.Request(wait.Context(t), "UPDATE", "", "Supported: timer", "Session-Expires: 7200")
	require.NoError(t, err)
	wait.Success(t, "the new interval", func() error { return checkAfter(c, time.Hour) })
	assert.False(t, h.Got("INVITE") || h.Got("UPDATE"))
}

func TestRefreshesWhenAsked(t *testing.T) {
	c, h := connect(t, "Supported: timer", "Session-Expires: 1800;refresher=uas", "Allow: INVITE, UPDATE",
		"Record-Route: <sip:proxy.test;lr>")
	require.NoError(t, checkAfter(c, 16*time.Minute))
	update := h.Received(func(m sipphone.Message) bool { return m.Is("UPDATE") })[0]
	assert.Equal(t, "1800;refresher=uac", update.Header("Session-Expires"))
	assert.Equal(t, "<sip:proxy.test;lr>", update.Header("Route"))

	h.RespondWith(func(m sipphone.Message) string { return map[bool]string{true: "405 Not Allowed"}[m.Is("UPDATE")] })
	require.NoError(t, checkAfter(c, 16*time.Minute))
	require.NoError(t, checkAfter(c, 16*time.Minute))
	wait.Until(t, "the re-INVITE and its ACK", func() bool { return h.Got("INVITE") && h.Got("ACK") })

	h.RespondWith(func(sipphone.Message) string { return "481 Gone" })
	require.ErrorIs(t, checkAfter(c, 16*time.Minute), errLost)
}

func TestCallWithoutMedia(t *testing.T) {
	c, h := connect(t)
	idleFor := func(d time.Duration) error { return c.check(time.Now(), d, new(time.Time)) }
	require.ErrorContains(t, idleFor(mediaTimeout), "--sip-media-ports")

	c.Receive(func(line.Packet) {})
	wait.Until(t, "a packet", func() bool { return c.Line.Status().Received })
	require.NoError(t, idleFor(mediaTimeout), "a phone may be silent while the trunk knows its call")
	require.ErrorIs(t, idleFor(maxSilence), errSilent)
	h.RespondWith(func(sipphone.Message) string { return "481 Gone" })
	require.ErrorIs(t, idleFor(mediaTimeout), errLost)
}
