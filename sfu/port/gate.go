package port

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"hubbub/sfu/metrics"
	"hubbub/sfu/wire"
)

const (
	// MaxAddresses is the maximum number of remote addresses per client. A legitimate client has only a few interfaces.
	MaxAddresses = 32

	// maxCheckRate limits a client's connectivity checks per second from unknown addresses. A connecting browser sends
	// 20 per interface. Each costs an HMAC over 100 bytes, and anyone who has seen the ufrag can send them.
	maxCheckRate = 400

	// maxRate limits a client's datagrams per second; voice needs just over 50. It protects pion, whose queue is
	// unbounded.
	maxRate = 2000

	// MaxVideoRate limits the datagrams per second of a video publisher. Three simulcast layers and a screen need up to
	// 1,000, RTX may double that, and browsers add probe bursts. 5,000 full-size datagrams are 50 Mbit/s.
	MaxVideoRate = 5000
)

// Gate is the packet filter between a worker's sockets and its transports. It admits STUN requests with a known ufrag,
// responses to our own checks, and anything from a client's authenticated address. It cheaply drops the rest: noise,
// floods, packets of closed clients and the RTP of muted ones.
type Gate struct {
	Counters *metrics.Worker
	second   atomic.Uint32 // current second; see Tick
	// Before is called before a known client's packet is admitted, if it is set. It may block.
	Before atomic.Pointer[func()]

	mu        sync.RWMutex
	ufrags    map[string]*Client
	addresses map[netip.AddrPort]*Client
	// transactions holds our outstanding checks, at most one per path.
	transactions map[TransactionID]*Client
}

// NewGate returns a gate without clients.
func NewGate(counters *metrics.Worker) *Gate {
	return &Gate{
		Counters: counters, ufrags: make(map[string]*Client),
		addresses: make(map[netip.AddrPort]*Client), transactions: make(map[TransactionID]*Client),
	}
}

// Tick advances the rate limit window. Call it once a second.
func (g *Gate) Tick() { g.second.Add(1) }

// Entries returns the number of ufrags, addresses and transactions tracked.
func (g *Gate) Entries() int {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return len(g.ufrags) + len(g.addresses) + len(g.transactions)
}

// Register registers a client under its server-side ufrag. The previous ufrag stays valid until the next Register or
// Unregister, since media continues during an ICE restart. session is set only for pion transports.
func (g *Gate) Register(c *Client, ufrag string, session authenticator) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if c.ufrag == ufrag {
		return
	}
	delete(g.ufrags, c.oldUfrag)
	c.oldUfrag, c.ufrag, c.session = c.ufrag, ufrag, session
	g.ufrags[ufrag] = c
	if last := len(c.addresses) - 1; session != nil && last > 0 {
		// The pion transport never releases addresses, so make room here. The client uses the most recent one.
		for _, a := range c.addresses[:last] {
			delete(g.addresses, a)
		}
		c.addresses = c.addresses[last:]
	}
}

// Unregister removes a client.
func (g *Gate) Unregister(c *Client) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.ufrags, c.ufrag)
	delete(g.ufrags, c.oldUfrag)
	for _, a := range c.addresses {
		delete(g.addresses, a)
	}
	c.ufrag, c.oldUfrag, c.addresses = "", "", nil
}

// Claim binds the source address of an authenticated check to a client. It returns false if another client has it.
func (g *Gate) Claim(c *Client, address netip.AddrPort) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	owner := g.addresses[address]
	if owner == nil {
		g.addresses[address] = c
		c.addresses = append(c.addresses, address)
	}
	return owner == nil || owner == c
}

// Reassign binds an address to a client even if another one has it. The client must have proven that it receives there.
func (g *Gate) Reassign(c *Client, address netip.AddrPort) {
	g.mu.Lock()
	defer g.mu.Unlock()
	owner := g.addresses[address]
	if owner == c {
		return
	}
	if owner != nil {
		owner.addresses = slices.DeleteFunc(owner.addresses, func(a netip.AddrPort) bool { return a == address })
	}
	g.addresses[address] = c
	c.addresses = append(c.addresses, address)
}

// Release unbinds an address if it belongs to c.
func (g *Gate) Release(c *Client, address netip.AddrPort) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.addresses[address] == c {
		delete(g.addresses, address)
		c.addresses = slices.DeleteFunc(c.addresses, func(a netip.AddrPort) bool { return a == address })
	}
}

// Expect admits the response to a check, from any address.
func (g *Gate) Expect(id TransactionID, c *Client) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.transactions[id] = c
}

// Unexpect undoes Expect.
func (g *Gate) Unexpect(id TransactionID) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.transactions, id)
}

// Filter returns the client a datagram belongs to, or nil to drop it. It does not allocate for media.
func (g *Gate) Filter(packet []byte, from netip.AddrPort) *Client {
	g.Counters.DatagramsIn.Add(1)
	ufrag, request := stunUfrag(packet)
	txID, response := ResponseTransaction(packet)
	g.mu.RLock()
	c := g.addresses[from]
	named := c
	switch {
	case request:
		named = g.ufrags[string(ufrag)]
	case response:
		named = g.transactions[txID]
	}
	g.mu.RUnlock()
	switch {
	case named == nil:
		g.Counters.Drop(metrics.Unknown)
		return nil
	case named != c:
		return g.filterUnknownAddress(named, packet, from, request)
	case !g.allow(c, packet):
		return nil
	}
	return c
}

// filterUnknownAddress filters a client's STUN message from an address not yet bound to it. Lean transports
// authenticate the message and claim the address themselves.
func (g *Gate) filterUnknownAddress(c *Client, packet []byte, from netip.AddrPort, request bool) *Client {
	if request && c.checks.exceeds(g.second.Load(), maxCheckRate) {
		g.Counters.Drop(metrics.Flood)
		return nil
	}
	if c.Receiver != nil {
		return c
	}
	g.mu.RLock()
	session, full := c.session, len(c.addresses) >= MaxAddresses
	g.mu.RUnlock()
	if session == nil || full || !session.Authenticate(packet) || !g.Claim(c, from) {
		g.Counters.Drop(metrics.Unknown)
		return nil
	}
	return c
}

// Admit applies a client's rate limit to one packet. It is for transports that do not read from the port.
func (g *Gate) Admit(c *Client) bool {
	if before := g.Before.Load(); before != nil {
		(*before)()
	}
	if c.overLimit(g.second.Load()) {
		g.Counters.Drop(metrics.Flood)
		return false
	}
	return true
}

// allow applies the client's rate limit and drops the RTP of muted participants.
func (g *Gate) allow(c *Client, packet []byte) bool {
	if !g.Admit(c) {
		return false
	}
	if c.unwanted.Load() && wire.IsRTP(packet) && !c.sample.ShouldDecrypt(packet) {
		g.Counters.Drop(metrics.Muted)
		return false
	}
	if c.Receiver == nil && wire.IsRTCP(packet) {
		// The lean transport checks this after decryption. Here, a spoofed source address can exhaust the client's SSRC
		// limit, but SSRCs already seen stay valid.
		if !c.rtcpSenders.Allow(packet) {
			g.Counters.Drop(metrics.Unexpected)
			return false
		}
		c.rtcpSenders.Add(packet)
	}
	return true
}

// owner returns the client with a ufrag, or nil.
func (g *Gate) owner(ufrag []byte) *Client {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.ufrags[string(ufrag)]
}

// ResponseTransaction returns the transaction ID of a STUN binding success response (RFC 8489, section 5).
func ResponseTransaction(packet []byte) (id TransactionID, ok bool) {
	if len(packet) < 20 || packet[0] != 1 || packet[1] != 1 || !bytes.Equal(packet[4:8], stunMagicCookie) {
		return id, false
	}
	copy(id[:], packet[8:20])
	return id, true
}

var stunMagicCookie = []byte{0x21, 0x12, 0xa4, 0x42}

// stunUfrag returns the server's ufrag from a STUN binding request (RFC 8489, section 5). It is the first part of
// USERNAME (RFC 8445, section 7.2.2).
func stunUfrag(packet []byte) (ufrag []byte, ok bool) {
	const (
		header         = 20
		bindingRequest = 0x0001
		username       = 0x0006
	)
	if len(packet) < header || binary.BigEndian.Uint16(packet) != bindingRequest ||
		!bytes.Equal(packet[4:8], stunMagicCookie) {
		return nil, false
	}
	for attributes := packet[header:]; len(attributes) >= 4; {
		kind := binary.BigEndian.Uint16(attributes)
		length := int(binary.BigEndian.Uint16(attributes[2:]))
		padded := 4 + (length+3)&^3
		if len(attributes) < 4+length {
			return nil, false
		}
		if kind == username {
			ufrag, _, _ = bytes.Cut(attributes[4:4+length], []byte{':'})
			return ufrag, true
		}
		if len(attributes) < padded {
			return nil, false
		}
		attributes = attributes[padded:]
	}
	return nil, false
}
