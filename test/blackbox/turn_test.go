package blackbox

import (
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// TestTURNOnlyClientsReceiveAudio has two clients limited to TCP on one port and one with direct connectivity.
func TestTURNOnlyClientsReceiveAudio(t *testing.T) {
	t.Parallel()
	s := start(t, "--turn-listen=127.0.0.1:0")
	const room = "behind-firewalls"
	var everyone []*testclient.Person
	for _, name := range []string{"Ana", "Ben"} {
		p := s.Guest(t, name)
		everyone = append(everyone,
			p.InWith(room, client.EngineConfig{}, client.MediaConfig{Slots: 4, Relays: p.Hello.ICEServers}))
	}
	everyone = append(everyone, s.Guest(t, "Cem").WithSlots(room, 4))
	for _, from := range everyone {
		for _, to := range everyone {
			if from != to {
				to.WantHears(from)
			}
		}
	}
	s.wantMetric(t, "hubbub_turn_relays", "2")
	var again client.ConnectResult
	everyone[0].MustCall("ice_servers", nil, &again)
	assert.NotEmpty(t, again.ICEServers)
}

// TestMediaFailureIsLogged blocks all of a participant's media paths.
func TestMediaFailureIsLogged(t *testing.T) {
	t.Parallel()
	tier.CI(t)
	s := start(t)
	p := s.Guest(t, "Ana")
	p.PrepareMedia(testclient.Engine(t, client.EngineConfig{LocalIP: func(net.IP) bool { return false }}),
		client.MediaConfig{Slots: 1})
	_, err := p.Media.Join(wait.Context(t), p.Client, client.JoinParams{Room: "silent"})
	require.NoError(t, err)
	s.wantMetric(t, "hubbub_unreached_participants_total", "1")
	wait.Until(t, "the log has the reason", func() bool { return strings.Contains(s.Log(), "blocks the media ports") })
	assert.Contains(t, s.Log(), p.User())
}
