package loadtest

import (
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

func TestNewRefusesImpossiblePlans(t *testing.T) {
	for _, plan := range []Plan{
		{Participants: 1, Slots: 1},
		{Rooms: 1, Slots: 1},
		{Rooms: 1, Participants: 2, Slots: 1, Speakers: 1},
		{Rooms: 1, Participants: 2, Slots: 1, Microphones: 3},
		{Rooms: 1, Participants: 2},
		{Rooms: 1, Participants: 2, Slots: 1, Video: Video{Bitrate: 1, Tiles: 2}},
		{Rooms: 1, Participants: 2, Slots: 1, Audio: Audio{PayloadBytes: 1001}},
		{Rooms: 1, Participants: 2, Slots: 1, Audio: Audio{PayloadBytes: 990, Spread: 11}},
		{Rooms: 1, Participants: 2, Slots: 1, Audio: Audio{PayloadBytes: 80, Spread: 81}},
	} {
		if g, err := New(plan); err == nil {
			t.Errorf("%+v was accepted", plan)
			_ = g.Close()
		}
	}
}

func TestParseAnswerFindsTheAddresses(t *testing.T) {
	const head = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\n"
	for _, text := range []string{
		"",
		head,
		head + "a=candidate:1 1 udp 1 ::1 7880 typ host\r\n",
		head + "a=candidate:1 1 tcp 1 127.0.0.1 7880 typ host tcptype passive\r\n",
	} {
		_, err := parseAnswer(text)
		require.Error(t, err, "%q", text)
	}
	a, err := parseAnswer(head + "a=ice-ufrag:u\r\na=ice-pwd:p\r\na=candidate:1 1 udp 2 127.0.0.1 7880 typ host\r\n" +
		"a=candidate:2 1 udp 1 192.0.2.1 7880 typ host\r\na=extmap:3 " + levelURI + "\r\n")
	addresses := []netip.AddrPort{netip.MustParseAddrPort("127.0.0.1:7880"), netip.MustParseAddrPort("192.0.2.1:7880")}
	require.NoError(t, err)
	assert.True(t, a.ufrag == "u" && a.password == "p" && a.levelID == 3 && slices.Equal(a.addresses, addresses),
		"parsed %+v", a)
}

// A server may have addresses that its clients cannot reach, as in a container's network.
func TestParticipantTriesAllAddressesOfTheServer(t *testing.T) {
	g, err := New(Plan{Rooms: 1, Participants: 1, Slots: 1})
	require.NoError(t, err)
	defer func() { assert.NoError(t, g.Close()) }()
	listen := func() (*net.UDPConn, netip.AddrPort) {
		conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn, netip.MustParseAddrPort(conn.LocalAddr().String())
	}
	_, silent := listen()
	conn, answering := listen()
	go func() { // until the connection is closed
		buffer := make([]byte, maxDatagram)
		for {
			n, from, err := conn.ReadFromUDPAddrPort(buffer)
			if err != nil {
				return
			}
			check := &stun.Message{Raw: buffer[:n]}
			assert.NoError(t, check.Decode())
			response := stun.MustBuild(check, stun.BindingSuccess)
			_, _ = conn.WriteToUDPAddrPort(response.Raw, from)
		}
	}()
	got, err := g.participants[0].connectICE(wait.Context(t), answer{addresses: []netip.AddrPort{silent, answering}})
	require.NoError(t, err)
	assert.Equal(t, answering, got)
}

func TestOpenMicrophonesSendSilence(t *testing.T) {
	for open, want := range map[bool]map[int]bool{false: {0: false}, true: {0: false, 1: true, 2: true}} {
		g, err := New(Plan{
			Rooms: 1, Participants: 4, Speakers: 1, Microphones: 3, Slots: 1, Audio: Speech, OpenMicrophones: open,
		})
		require.NoError(t, err)
		silent := make(map[int]bool) // by sender
		for _, s := range g.sender.speakers {
			silent[s.number] = s.silent
		}
		assert.Equal(t, want, silent)
		assert.NoError(t, g.Close())
	}
}
