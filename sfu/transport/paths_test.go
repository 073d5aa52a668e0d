package transport

import (
	"net/netip"
	"testing"
	"time"

	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/port"
	"hubbub/test/helpers/media"
)

// sentChecks is a socket that records what is sent.
type sentChecks struct {
	sent  map[netip.AddrPort][][]byte
	bytes map[netip.AddrPort]int
}

func (w *sentChecks) WriteToAddrPort(datagram []byte, to netip.AddrPort) (int, error) {
	w.sent[to] = append(w.sent[to], datagram)
	w.bytes[to] += len(datagram)
	return len(datagram), nil
}

// pathsUnderTest holds a client's paths and simulates the client.
type pathsUnderTest struct {
	*leanPaths
	t    *testing.T
	wire *sentChecks
	now  time.Duration
}

const usualCheck, usualAnswer = 100, 64 // bytes

func newPathsUnderTest(t *testing.T) *pathsUnderTest {
	return newPathsBehind(t, port.NewGate(&metrics.Worker{}))
}

func newPathsBehind(t *testing.T, g *port.Gate) *pathsUnderTest {
	p := &leanPaths{gate: g, client: &port.Client{}, newest: NewICESession(checkCredentials, theirCredentials)}
	return &pathsUnderTest{
		leanPaths: p,
		t:         t,
		wire:      &sentChecks{map[netip.AddrPort][][]byte{}, map[netip.AddrPort]int{}},
	}
}

func (p *pathsUnderTest) path(address netip.AddrPort) port.Path {
	return port.Path{Link: p.wire, Address: address}
}

// check receives an authenticated check from an address.
func (p *pathsUnderTest) check(from netip.AddrPort, nominated bool) {
	p.wire.bytes[from] += usualAnswer
	p.onCheck(p.now, p.path(from), p.newest, nominated, usualCheck, usualAnswer)
}

// media receives media from an address.
func (p *pathsUnderTest) media(from netip.AddrPort) {
	path := p.find(p.path(from))
	path.sawMedia = true
	if path != p.current {
		p.onMediaElsewhere(p.now, path, 100)
	}
}

// respond responds to all checks that were sent to an address.
func (p *pathsUnderTest) respond(from netip.AddrPort) {
	p.t.Helper()
	for _, question := range p.wire.sent[from] {
		response, err := media.Respond(question, theirCredentials.ICEPassword)
		require.NoError(p.t, err)
		p.onResponse(p.now, response, p.path(from))
	}
	p.wire.sent[from] = nil
}

func (p *pathsUnderTest) expect(what string, address netip.AddrPort) {
	p.t.Helper()
	assert.True(p.t, p.current != nil && p.current.Address == address, "%s: media go to %+v, not to %v", what,
		p.current, address)
}

// seconds advances n seconds, calling f in each.
func (p *pathsUnderTest) seconds(n int, f func()) {
	for range n {
		p.now += time.Second
		f()
		p.tick(p.now)
	}
}

var homeAddress, otherAddress = netip.MustParseAddrPort("192.0.2.1:5000"), netip.MustParseAddrPort("192.0.2.2:6000")

// connected returns a client that has nominated its home path.
func connected(t *testing.T) *pathsUnderTest {
	p := newPathsUnderTest(t)
	p.check(homeAddress, true)
	assert.Nil(t, p.current, "an unverified path is used")
	p.respond(homeAddress)
	p.expect("after the first answer", homeAddress)
	return p
}

func TestMediaMovesOnlyToValidatedPath(t *testing.T) {
	p := connected(t)
	p.check(otherAddress, true)
	p.seconds(10, func() { p.check(homeAddress, false) })
	p.expect("after a nomination by whoever does not answer", homeAddress)
	assert.LessOrEqual(t, p.wire.bytes[otherAddress], maxAmplification*usualCheck, "bytes for %d", usualCheck)
	p.check(otherAddress, true)
	p.respond(otherAddress)
	p.expect("after a nomination by whoever answers", otherAddress)
}

func TestForeignResponsesAreIgnored(t *testing.T) {
	p := connected(t)
	p.check(otherAddress, true)
	question := p.wire.sent[otherAddress][0]
	good, _ := media.Respond(question, theirCredentials.ICEPassword)
	forged, err := stun.Build(&stun.Message{TransactionID: [12]byte(question[8:])}, stun.BindingSuccess,
		&stun.XORMappedAddress{IP: []byte{127, 0, 0, 1}, Port: 1},
		stun.NewShortTermIntegrity("some other password, too"), stun.Fingerprint)
	require.NoError(t, err)
	unsigned, err := stun.Build(&stun.Message{TransactionID: [12]byte(question[8:])}, stun.BindingSuccess,
		stun.Fingerprint)
	require.NoError(t, err)
	another := newPathsUnderTest(t)
	another.check(otherAddress, true)
	foreign, _ := media.Respond(another.wire.sent[otherAddress][0], theirCredentials.ICEPassword)
	for name, response := range map[string][]byte{"by another password": forged.Raw, "without one": unsigned.Raw, "to another check": foreign, "truncated": good[:30]} {
		assert.False(t, p.onResponse(p.now, response, p.path(otherAddress)), "a response %s moves media", name)
	}
	assert.False(
		t,
		p.onResponse(p.now, good, p.path(netip.MustParseAddrPort("192.0.2.3:1"))) ||
			p.onResponse(p.now, good, p.path(homeAddress)),
		"a response from another address moves media",
	)
	p.expect("after wrong answers", homeAddress)
	assert.True(t, p.onResponse(p.now, good, p.path(otherAddress)), "the valid response is ignored")
	assert.False(t, p.onResponse(p.now, good, p.path(otherAddress)), "a response counts twice")
}

// Clients that do not renominate, like pion and Firefox, may change address without noticing.
func TestMediaFollowsClientToNewAddress(t *testing.T) {
	for _, tt := range []struct {
		name   string
		speaks func(p *pathsUnderTest)
		within int // seconds
	}{
		{"by checks", func(p *pathsUnderTest) { p.check(otherAddress, false) }, 4},
		{"by media", func(p *pathsUnderTest) { p.media(otherAddress) }, 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := connected(t)
			p.check(otherAddress, false)
			p.seconds(10, func() { p.media(homeAddress); tt.speaks(p); p.respond(otherAddress) })
			p.expect("while the first path is in use", homeAddress)
			p.seconds(tt.within, func() { tt.speaks(p); p.respond(otherAddress) })
			p.expect("when that is silent", otherAddress)
			p.check(homeAddress, false)
			p.respond(homeAddress)
			p.expect("after a late check", otherAddress)
		})
	}
}

// Media moves from a closed connection to another live path, if any.
func TestMediaLeavesClosedConnection(t *testing.T) {
	p := connected(t)
	first := p.wire
	p.wire = &sentChecks{map[netip.AddrPort][][]byte{}, map[netip.AddrPort]int{}}
	p.check(otherAddress, false)
	p.onLinkClosed(p.now, first)
	p.respond(otherAddress)
	p.expect("after the first connection", otherAddress)
	p.onLinkClosed(p.now, p.wire)
	p.seconds(3, func() { assert.Nil(t, p.current, "media use a closed connection") })
	p.check(homeAddress, false)
	p.respond(homeAddress)
	p.expect("after another connection", homeAddress)
}

// Browsers check backup paths, which must not attract media.
func TestBackupPathsAreNotSelected(t *testing.T) {
	p := connected(t)
	for range 20 {
		p.now += 2500 * time.Millisecond
		p.check(otherAddress, false)
		p.respond(otherAddress)
		p.expect("after a check of a path in reserve", homeAddress)
		p.check(homeAddress, true)
	}
}

func TestConsentIsRefreshedBeforeExpiry(t *testing.T) {
	p := connected(t)
	p.seconds(100, func() { p.respond(homeAddress) }) // the client does nothing else
	assert.LessOrEqual(t, p.current.idle(p.now), consentTimeout/2+consentCheckInterval)
	p.seconds(100, func() {})
	assert.InDelta(t, 3, len(p.wire.sent[homeAddress]), 1, "checks to a client that is gone")
}

func TestICERestartOverridesOldPaths(t *testing.T) {
	p := connected(t)
	old := p.newest
	p.newest = NewICESession(newICECredentials(), theirCredentials)
	p.check(otherAddress, true)
	p.respond(otherAddress)
	p.expect("after an ICE restart", otherAddress)
	p.onCheck(p.now, p.path(homeAddress), old, true, usualCheck, usualAnswer)
	p.respond(homeAddress)
	p.expect("after a late nomination from before it", otherAddress)
}

// An address belongs to the client that last responded to a check on it.
func TestAddressBelongsToValidatedClient(t *testing.T) {
	anna := connected(t)
	boris := newPathsBehind(t, anna.gate)
	owner := func() *port.Client { return anna.gate.Filter([]byte{22}, homeAddress) }
	boris.check(homeAddress, true)
	assert.Same(t, anna.client, owner(), "a check took over the address")
	boris.respond(homeAddress)
	assert.Same(t, boris.client, owner(), "the address does not belong to the client that responds there")
	anna.check(homeAddress, false)
	anna.respond(homeAddress)
	assert.Same(t, anna.client, owner(), "the address is not restored")
	anna.close()
	boris.close()
	assert.LessOrEqual(t, anna.gate.Entries(), 0)
}

// A nomination that is superseded before the server's check completes has no effect.
func TestTheLastNominationWins(t *testing.T) {
	p := connected(t)
	p.now += time.Second
	p.check(otherAddress, true)
	p.now += time.Second
	p.check(homeAddress, true)
	p.respond(otherAddress)
	p.expect("after nominating the first path again", homeAddress)
}

func TestFenceLastsUntilANewCheckIsAnswered(t *testing.T) {
	p, from := newPathsUnderTest(t), netip.MustParseAddrPort("192.0.2.1:5000")
	p.check(from, true)
	p.respond(from)
	p.sendCheck(p.now, p.current)
	earlier := p.wire.sent[from]

	p.fence(p.now)
	p.wire.sent[from] = earlier // the new check is lost
	p.respond(from)
	require.True(t, p.current.fenced, "the response to an earlier check may precede earlier audio")

	p.tick(p.now)
	p.respond(from)
	assert.False(t, p.current.fenced)
}
