package media

import (
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	fake "hubbub/test/helpers/media"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// joinSilently joins muted, with media that sends nothing but responses to checks, and those only until it is suspended.
func joinSilently(p *testclient.Person, suspended *atomic.Bool) *fake.Client {
	p.T.Helper()
	device := fake.NewClient(p.T, p.User(), nil)
	device.Lose = func([]byte) bool { return suspended.Load() }
	p.MustJoin(client.JoinParams{Room: tea, Offer: device.Offer(1), Muted: true})
	attribute := func(name string) string { return fake.SDPAttribute(p.Joined.Answer, name) }
	candidate := strings.Fields(attribute("candidate"))
	device.Connect(netip.MustParseAddrPort(candidate[4]+":"+candidate[5]), attribute("ice-ufrag"), attribute("ice-pwd"))
	return device
}

func TestParticipantIsReconnectingWhileTheirPacketsHaveStopped(t *testing.T) {
	tier.CI(t)
	t.Parallel()
	path, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	for _, transport := range []string{"lean", "pion"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			nodes, err := process.StartCluster(
				t.Context(),
				2,
				wait.Timeout,
				func(flags []string) (*process.Process, error) {
					return process.Start(process.Config{Command: append([]string{
						path, "serve", "--data=memory", "--lanes=1", "--grace=1s",
						"--transport=" + transport, "--api-key=" + testclient.TestKey.Flag(),
					}, flags...)})
				},
			)
			require.NoError(t, err)
			t.Cleanup(func() { _ = nodes.Stop() })
			a, b := testclient.Endpoint{URL: nodes.URLs()[0]}, testclient.Endpoint{URL: nodes.URLs()[1]}

			// These join first, and so are silent for longer than the one who stalls.
			ada := a.Member(t, "ada", nil).In(tea)
			b.Member(t, "bea", nil).WithSlots(tea, 1)
			if transport == "lean" {
				joinSilently(a.Member(t, "cem", nil), new(atomic.Bool))
			}

			var suspended atomic.Bool
			dan := b.Member(t, "dan", nil)
			device := joinSilently(dan, &suspended)
			suspended.Store(true)
			ada.WantState(dan.ID(), "reconnecting")
			late := a.Member(t, "eve", nil).In(tea)
			for _, p := range late.Joined.Room.Participants {
				require.Equal(t, p.ID == dan.ID(), p.State == "reconnecting", p.User)
			}

			suspended.Store(false)
			device.Check()
			late.WantState(dan.ID(), "active")
			dan.WantOpen()
			for _, e := range testclient.Received[client.ParticipantEvent](ada, "participant_updated") {
				require.True(t, e.Participant.ID == dan.ID() || e.Participant.State == "active", e.Participant.User)
			}
		})
	}
}
