package cluster

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// registered returns the contacts that a trunk has, oldest first.
func registered(trunk *sipphone.Handset) (contacts []netip.AddrPort) {
	for _, m := range trunk.Received(func(m sipphone.Message) bool { return m.Is("REGISTER") }) {
		_, address, _ := strings.Cut(m.Header("Contact"), "@")
		address, parameters, _ := strings.Cut(address, ">")
		contact := netip.MustParseAddrPort(address)
		if contacts = slices.DeleteFunc(
			contacts, func(c netip.AddrPort) bool { return c == contact },
		); parameters != ";expires=0" {
			contacts = append(contacts, contact)
		}
	}
	return contacts
}

func TestAnotherNodeTakesOverTheTrunk(t *testing.T) {
	t.Parallel()
	newHandset := func(number string) *sipphone.Handset {
		h, err := sipphone.New(netip.MustParseAddr("127.0.0.1"), number)
		require.NoError(t, err)
		t.Cleanup(h.Close)
		return h
	}
	trunk := newHandset("trunk")
	c := startCluster(t, clusterConfig{nodes: 2, args: []string{
		"--database", database.NewPostgres(t).URL(), "--sip-trunk=sip:hubbub:secret@" + trunk.Address().String(),
		"--sip-listen=127.0.0.1:0", "--sip-dial-prefix=+1555",
		"--sip-media-ports=20000-29999",
	}})
	var first netip.AddrPort
	wait.Until(t, "one registration", func() bool {
		contacts := registered(trunk)
		if len(contacts) == 1 {
			first = contacts[0]
		}
		return first.IsValid()
	})
	leader, other := c.members[0], c.members[1]
	if !strings.Contains(leader.Log(), `"sip":"`+first.String()+`"`) {
		leader, other = other, leader
	}
	ada := other.member(t, "ada")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	ada.WithSlots("tea", 2)
	dialIn, err := ada.SetDialIn(wait.Context(t), "tea", true)
	require.NoError(t, err)
	join := func(number string, at netip.AddrPort) client.Participant {
		h := newHandset(number)
		_, err := h.Dial(wait.Context(t), at)
		require.NoError(t, err)
		h.Hum(700)
		h.Press(dialIn.PIN)
		p := testclient.Await(
			ada,
			"participant_joined",
			func(e client.ParticipantEvent) bool { return strings.HasSuffix(e.Participant.Name, number[8:]) },
		).Participant
		wait.Until(t, "the caller's audio", func() bool {
			return slices.ContainsFunc(ada.AudioSink.From(0),
				func(f testclient.AudioFrame) bool { return f.CSRC[0] == p.CSRC })
		})
		return p
	}
	stranded := join("+15550101111", first)

	// The host's node has the leader place the call.
	call, err := ada.CallPhone(wait.Context(t), "tea", "+15550102222")
	require.NoError(t, err)
	testclient.Await(ada, "phone_call", func(e client.PhoneCall) bool { return e.State == "answered" })
	require.NoError(t, ada.CancelPhoneCall(wait.Context(t), call.ID))
	testclient.Await(ada, "phone_call", func(e client.PhoneCall) bool { return e.Reason == "canceled" })

	require.NoError(t, leader.Kill())
	wait.Until(t, "the other node's registration", func() bool { return len(registered(trunk)) == 2 })
	again := join("+15550103333", registered(trunk)[1])
	require.NotEqual(t, stranded.User, again.User)
}
