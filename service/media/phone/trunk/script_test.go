package trunk

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/task"
	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/wait"
)

// message is one that a scripted server has received.
type message struct {
	sipphone.Message
	// send writes to where the message came from, and hangUp closes that connection.
	send   func(text string)
	hangUp func()
}

// tail returns the end of a message. Its body is SDP unless a header says otherwise.
func tail(body string, headers ...string) string {
	text := strings.Join(append(slices.Clip(headers), ""), "\r\n")
	if body != "" && !strings.Contains(text, "Content-Type") {
		text += "Content-Type: application/sdp\r\n"
	}
	return fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", text, len(body), body)
}

// sdp returns a description whose audio goes to a port of the test.
func sdp(t *testing.T, direction string) (text string, address netip.AddrPort) {
	t.Helper()
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	address = conn.LocalAddr().(*net.UDPAddr).AddrPort()
	return fmt.Sprintf("v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n"+
		"m=audio %d RTP/AVP 0\r\na=%s\r\n", address.Port(), direction), unmapped(address)
}

// respondAs responds from the dialog with a tag.
func (m message) respondAs(tag, status, body string, headers ...string) {
	to, vias := m.Header("To"), ""
	if !strings.Contains(to, "tag=") {
		to += ";tag=" + tag
	}
	for _, via := range splitText([]byte(m.Message)).values("Via") {
		vias += "Via: " + via + "\r\n"
	}
	for _, route := range splitText([]byte(m.Message)).values("Record-Route") {
		vias += "Record-Route: " + route + "\r\n"
	}
	m.send(fmt.Sprintf("SIP/2.0 %s\r\n%sFrom: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: %s\r\n%s",
		status, vias, m.Header("From"), to, m.Header("Call-ID"), m.Header("CSeq"), tail(body, headers...)))
}

func (m message) respond(status string, headers ...string) {
	m.respondAs("trunk", status, "", headers...)
}

// server is a scripted trunk. It shares no parser with the library.
type server struct {
	t       *testing.T
	address netip.AddrPort
	roots   *x509.CertPool // for TLS
	running sync.WaitGroup

	mu       sync.Mutex
	script   func(message)
	received []message
}

// listen starts a server on a loopback address. Its script gets every request but ACK, and may be nil.
func listen(t *testing.T, transport, address string, script func(message)) *server {
	t.Helper()
	s := &server{t: t, script: script}
	t.Cleanup(s.running.Wait)
	if transport == telephony.UDP {
		conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.MustParseAddrPort(address)))
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		s.address = conn.LocalAddr().(*net.UDPAddr).AddrPort()
		s.running.Go(func() { s.readDatagrams(conn) })
		return s
	}
	listener, err := net.Listen("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	s.address = listener.Addr().(*net.TCPAddr).AddrPort()
	if transport == telephony.TLS {
		web := httptest.NewTLSServer(nil) // for its certificate
		web.Close()
		s.roots = x509.NewCertPool()
		s.roots.AddCert(web.Certificate())
		listener = tls.NewListener(listener, &tls.Config{Certificates: web.TLS.Certificates})
	}
	s.running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			s.running.Go(func() { s.readStream(conn) })
		}
	})
	return s
}

func (s *server) readDatagrams(conn *net.UDPConn) {
	for buffer := make([]byte, 1<<16); ; {
		n, from, err := conn.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		send := func(text string) { _, _ = conn.WriteToUDPAddrPort([]byte(text), from) }
		s.handle(message{Message: sipphone.Message(buffer[:n]), send: send})
	}
}

// readStream returns when either side closes the connection.
func (s *server) readStream(conn net.Conn) {
	hangUp := func() { _ = conn.Close() }
	defer hangUp()
	for reader, head := bufio.NewReader(conn), ""; ; {
		line, err := reader.ReadString('\n')
		if head += line; err != nil {
			return
		} else if line != "\r\n" {
			continue
		}
		length, _ := strconv.Atoi(sipphone.Message(head).Header("Content-Length"))
		body := make([]byte, length)
		_, _ = io.ReadFull(reader, body)
		send := func(text string) { _, _ = conn.Write([]byte(text)) }
		s.handle(message{sipphone.Message(head + string(body)), send, hangUp})
		head = ""
	}
}

func (s *server) handle(m message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isRetransmission := slices.ContainsFunc(s.received, func(o message) bool { return o.Message == m.Message })
	if isRetransmission && !m.Is("ACK") {
		return
	}
	if s.received = append(s.received, m); s.script != nil && m.Status() == 0 && !m.Is("ACK") {
		s.script(m)
	}
}

func (s *server) follow(script func(message)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.script = script
}

// got returns the messages so far that start with a text, and contain others.
func (s *server) got(start string, parts ...string) []message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.received), func(m message) bool {
		return !strings.HasPrefix(string(m.Message), start) ||
			slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(string(m.Message), part) })
	})
}

// await returns the nth such message.
func (s *server) await(n int, start string, parts ...string) message {
	s.t.Helper()
	wait.Until(s.t, fmt.Sprint(start, parts, n), func() bool { return len(s.got(start, parts...)) >= n })
	return s.got(start, parts...)[n-1]
}

func always(status string, headers ...string) func(message) {
	return func(m message) { m.respond(status, headers...) }
}

// accept is the script of a trunk that works.
func accept(t *testing.T) func(message) {
	t.Helper()
	answer, _ := sdp(t, "sendrecv")
	return func(m message) {
		m.respondAs("trunk", "200 OK", map[bool]string{true: answer}[m.Is("INVITE")])
	}
}

// zone is a scripted DNS server.
type zone struct {
	address netip.AddrPort
	records atomic.Pointer[[]dns.RR] // nil: every query fails
}

func newZone(t *testing.T, records ...string) *zone {
	t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	z, started := &zone{address: conn.LocalAddr().(*net.UDPAddr).AddrPort()}, make(chan struct{})
	z.set(t, records...)
	s := &dns.Server{PacketConn: conn, Handler: z, NotifyStartedFunc: func() { close(started) }}
	go func() { _ = s.ActivateAndServe() }()
	<-started
	t.Cleanup(func() { _ = s.Shutdown() })
	return z
}

func (z *zone) set(t *testing.T, lines ...string) {
	t.Helper()
	var records []dns.RR
	for _, line := range lines {
		record, err := dns.NewRR(line)
		require.NoError(t, err)
		records = append(records, record)
	}
	z.records.Store(&records)
}

func (z *zone) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	response := new(dns.Msg).SetReply(query)
	response.Authoritative = true
	if records := z.records.Load(); records == nil {
		response.Rcode = dns.RcodeServerFailure
	} else {
		for _, record := range *records {
			if q, h := query.Question[0], record.Header(); h.Name == q.Name && h.Rrtype == q.Qtype {
				response.Answer = append(response.Answer, record)
			}
		}
	}
	_ = w.WriteMsg(response)
}

// direct returns the configuration for a trunk at an address.
func direct(transport string, s *server) telephony.Config {
	return telephony.Config{RootCAs: s.roots, OptionalSRTP: true, Trunk: telephony.URI{
		User: "ada", Password: "hunter2", Host: s.address.Addr().String(), Port: s.address.Port(), Transport: transport,
	}}
}

// bySRV returns the configuration for a trunk whose SRV records name servers in the order of priority.
func bySRV(t *testing.T, transport string, servers ...netip.AddrPort) (telephony.Config, *zone) {
	t.Helper()
	var records []string
	for i, s := range servers {
		records = append(records, fmt.Sprintf("s%d.trunk.test. 600 A %s", i, s.Addr()),
			fmt.Sprintf("_sip._%s.trunk.test. 600 SRV %d 1 %d s%[2]d.trunk.test.",
				strings.ToLower(transport), i, s.Port()))
	}
	z := newZone(t, records...)
	return telephony.Config{
		Nameserver: z.address,
		Trunk:      telephony.URI{User: "ada", Password: "hunter2", Host: "trunk.test", Transport: transport},
	}, z
}

// testAgent is an Agent that answers every call, and whose clock the test advances.
type testAgent struct {
	*Agent
	t       *testing.T
	log     *logcapture.Text
	calls   chan *Call
	pauses  chan time.Duration // of the registration; each ends when it is received
	elapsed atomic.Int64
}

// impatient has requests give up on a silent server quickly.
func impatient(t *timing) { t.failover, t.probe = 500*time.Millisecond, 500*time.Millisecond }

func start(t *testing.T, cfg telephony.Config, changes ...func(*timing)) *testAgent {
	t.Helper()
	a := &testAgent{t: t, log: new(logcapture.Text), calls: make(chan *Call, 8), pauses: make(chan time.Duration)}
	cfg.Listen, cfg.Log, cfg.Addresses = "127.0.0.1:0", a.log.Logger(), func() []netip.Addr { return nil }
	clock, epoch := defaultTiming(), time.Now()
	clock.now = func() time.Time { return epoch.Add(time.Duration(a.elapsed.Load())) }
	clock.sleep = func(ctx context.Context, d time.Duration) error {
		select {
		case a.pauses <- d:
			a.elapsed.Add(int64(d))
		case <-ctx.Done():
		}
		return ctx.Err()
	}
	for _, change := range changes {
		change(&clock)
	}
	a.Agent = newAgent(cfg, clock)
	require.NoError(t, a.listen(t.Context()))
	tasks := task.NewGroup(task.NewGuard(cfg.Log, prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"})))
	t.Cleanup(func() {
		a.Close()
		tasks.Wait()
		assert.Empty(t, a.log.Lines("panic"))
		if t.Failed() {
			t.Log(a.log)
		}
	})
	a.Start(tasks, func(in telephony.Incoming) {
		if a.draining.Load() {
			in.Unavailable()
		} else if call, err := in.Answer(t.Context()); err == nil {
			a.calls <- call.Dialog.(*Call)
			<-call.Context().Done()
			call.Dialog.(*Call).established.Store(false)
			call.HangUp()
		}
	})
	return a
}

func (a *testAgent) advance(d time.Duration) { a.elapsed.Add(int64(d)) }

// register runs the registration until the test ends.
func (a *testAgent) register() {
	var running sync.WaitGroup
	running.Go(func() { a.Register(a.t.Context()) })
	a.t.Cleanup(running.Wait)
}

// pause ends the registration's next pause, and returns its length.
func (a *testAgent) pause() time.Duration {
	a.t.Helper()
	return wait.Receive(a.t, "a pause", a.pauses)
}

func (a *testAgent) dial() (*Call, error) {
	call, err := a.Dial(wait.Context(a.t), "+15550101234")
	if err != nil {
		return nil, err
	}
	a.t.Cleanup(call.HangUp)
	return call.Dialog.(*Call), nil
}

func (a *testAgent) mustDial() *Call {
	a.t.Helper()
	c, err := a.dial()
	require.NoError(a.t, err)
	return c
}

// client is a scripted caller.
type client struct {
	*server
	conn                  net.Conn
	transport, callID, to string
}

func fromLoopback() telephony.Config {
	return telephony.Config{Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}
}

func newClient(t *testing.T, transport string, to netip.AddrPort) *client {
	t.Helper()
	conn, err := net.Dial(strings.ToLower(transport), to.String())
	require.NoError(t, err)
	c := &client{&server{t: t}, conn, transport, rand.Text(), "<sip:hubbub@trunk.test>"}
	c.running.Go(func() { c.readStream(conn) }) // each datagram is a whole message
	t.Cleanup(c.running.Wait)
	t.Cleanup(func() { _ = conn.Close() })
	return c
}

// request returns a request of the call, with a new branch.
func (c *client) request(method string, sequence int, body string, headers ...string) string {
	return fmt.Sprintf("%s sip:hubbub@trunk.test SIP/2.0\r\nVia: SIP/2.0/%s %s;rport;branch=z9hG4bK%s\r\n"+
		"Max-Forwards: 70\r\nFrom: <sip:+15550101234@trunk.test>;tag=caller\r\nTo: %s\r\n"+
		"Call-ID: %s\r\nCSeq: %d %[1]s\r\n%[8]s",
		method, c.transport, c.conn.LocalAddr(), rand.Text(), c.to, c.callID, sequence, tail(body, headers...))
}

func (c *client) key(sequence int, key byte) string {
	return c.request("INFO", sequence, "Signal="+string(key)+"\r\n", "Content-Type: application/dtmf-relay")
}

func (c *client) send(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		_, err := c.conn.Write([]byte(text))
		require.NoError(c.t, err)
	}
}

// exchange sends a request and returns its final response.
func (c *client) exchange(request string) (final message) {
	c.t.Helper()
	c.send(request)
	_, branch, _ := strings.Cut(sipphone.Message(request).Header("Via"), "branch=")
	wait.Until(c.t, "the response to "+request, func() bool {
		for _, final = range c.got("SIP/2.0", branch) {
			if final.Status() >= 200 {
				return true
			}
		}
		return false
	})
	return final
}

// call has the Agent answer an INVITE with the sequence number 100.
func (c *client) call(a *testAgent, direction string) *Call {
	c.t.Helper()
	offer, _ := sdp(c.t, direction)
	response := c.exchange(c.request("INVITE", 100, offer))
	require.Equal(c.t, 200, response.Status())
	c.to = response.Header("To")
	c.send(c.request("ACK", 100, ""))
	return wait.Receive(c.t, "the call", a.calls)
}

func keysOf(t *testing.T, c *Call, n int) (keys string) {
	t.Helper()
	for range n {
		keys += string(wait.Receive(t, "a key", c.Keys()))
	}
	return keys
}
