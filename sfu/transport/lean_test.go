package transport

import (
	"net/netip"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/port"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

func sendOne(t *lean) error {
	return t.SendRTP(&rtp.Header{Version: 2, SSRC: 1}, []byte("sound"))
}

// Sending stops after 30 seconds without consent and resumes when the client is heard again (RFC 7675).
func TestConsentExpiresAndResumes(t *testing.T) {
	s := newTestServer(t)
	c := media.NewClient(t, "anna", nil)
	anna, _ := s.connect(c)
	require.NoError(t, sendOne(anna), "send to a live client")
	s.ahead.Store(int64(consentTimeout + time.Second))
	require.ErrorIs(t, sendOne(anna), errNoConsent, "send to a silent client")
	c.Check()
	wait.Until(t, "the next check restores consent", func() bool { return sendOne(anna) == nil })
}

func TestNothingIsSentOnClosedConnection(t *testing.T) {
	anna, _ := newTestServer(t).connect(media.NewClient(t, "anna", nil))
	link := &port.TCPLink{}
	anna.receiving.Lock()
	anna.paths.current.Link = link
	anna.receiving.Unlock()
	anna.Disown(link)
	require.ErrorIs(t, sendOne(anna), ErrClosed)
}

// Packets from an unauthenticated address cost nothing and change no state.
func TestOnlyAuthenticatedAddressesAreAccepted(t *testing.T) {
	s := newTestServer(t)
	anna, _ := s.connect(media.NewClient(t, "anna", nil))
	used := *anna.path.Load()
	stranger := port.Path{Link: used.Link, Address: checkFrom}
	for _, packet := range [][]byte{
		media.Check(t, anna.answer.ICEUfrag+":"+anna.offered.ICEUfrag, "not the password, really"),
		{22, 254, 253, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0}, // DTLS
		append([]byte{0x80, 111}, make([]byte, 40)...),  // RTP
		append([]byte{0x80, 200}, make([]byte, 40)...),  // RTCP
		{}, {255},
	} {
		anna.Receive(packet, stranger)
	}
	anna.receiving.Lock()
	defer anna.receiving.Unlock()
	assert.True(t, anna.paths.find(stranger) == nil && *anna.path.Load() == used, "an unverified address was trusted")
}

func TestAddressesPerClientAreLimited(t *testing.T) {
	s := newTestServer(t)
	anna, _ := s.open(media.NewClient(t, "anna", nil).Fingerprint())
	request := media.Check(t, anna.answer.ICEUfrag+":"+media.Ufrag, anna.answer.ICEPassword)
	for n := range uint16(1000) {
		if n%100 == 0 {
			s.Gate.Tick()
		}
		from := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), 1000+n)
		if c := s.Gate.Filter(request, from); c != nil {
			c.Receiver.Receive(request, port.Path{Link: discard{}, Address: from})
		}
	}
	assert.LessOrEqual(t, s.Gate.Entries(), 1+2*port.MaxAddresses, "the gate")
	require.NoError(t, anna.Close())
	assert.Zero(t, s.Gate.Entries())
}

// discard takes datagrams and sends none.
type discard struct{}

func (discard) WriteToAddrPort(datagram []byte, _ netip.AddrPort) (int, error) {
	return len(datagram), nil
}

// Clients like GStreamer send no checks once connected. They stay while they respond to ours or send RTP or RTCP.
func TestClientsWithoutChecksStayConnected(t *testing.T) {
	for _, tt := range []struct {
		name   string
		silent bool // does not respond to checks
		act    func(*media.Client)
	}{
		{"by responses", false, func(*media.Client) {}},
		{"by media", true, func(c *media.Client) { c.Speak([]byte("sound"), 20, true) }},
		{"by reports", true, func(c *media.Client) { c.Report(&rtcp.ReceiverReport{SSRC: 5000}) }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newTestServer(t)
			c := media.NewClient(t, "anna", nil)
			c.Lose = func(datagram []byte) bool { return tt.silent && datagram[0] == 0 && s.ahead.Load() > 0 }
			anna, _ := s.connect(c)
			indication, err := stun.Build(stun.TransactionID, stun.NewType(stun.MethodBinding, stun.ClassIndication),
				stun.Fingerprint)
			require.NoError(t, err)
			for range 6 {
				s.ahead.Add(int64(consentTimeout/2 + time.Second))
				now := s.clock()
				c.Send(indication.Raw)
				tt.act(c)
				wait.Until(t, "the client has given consent", func() bool {
					anna.Tick()
					return time.Duration(anna.consent.Load()) >= now
				})
				require.NoError(t, sendOne(anna), "send to a live client")
			}
		})
	}
}
