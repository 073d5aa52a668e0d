// Package sipphone is a SIP phone for tests and benchmarks. It writes its messages as text, so that it shares no SIP
// code with the server, and speaks µ-law over UDP on loopback.
package sipphone

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Message is a SIP request or response.
type Message string

// Header returns the first value of a header, or "".
func (m Message) Header(name string) string {
	head, _, _ := strings.Cut(string(m), "\r\n\r\n")
	for line := range strings.Lines(head) {
		if key, value, _ := strings.Cut(line, ":"); strings.EqualFold(key, name) {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// Body returns what follows the headers.
func (m Message) Body() string {
	_, body, _ := strings.Cut(string(m), "\r\n\r\n")
	return body
}

// Status returns a response's status code, or 0 for a request.
func (m Message) Status() (code int) {
	_, _ = fmt.Sscanf(string(m), "SIP/2.0 %d", &code) // fails for a request
	return code
}

// Is reports whether the message is a request with this method.
func (m Message) Is(method string) bool { return strings.HasPrefix(string(m), method+" ") }

// Handset is one phone with one call. It is safe for concurrent use.
type Handset struct {
	*Audio

	conn    *net.UDPConn
	running sync.WaitGroup

	mu               sync.Mutex
	server           netip.AddrPort
	callID, from, to string
	sequence         int
	received         []Message
	respond          func(Message) string
}

// New returns a Handset with a number, on a loopback address. The caller must close it.
func New(address netip.Addr, number string) (*Handset, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: address.AsSlice()})
	if err != nil {
		return nil, err
	}
	audio, err := newAudio(address)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	h := &Handset{
		Audio:  audio,
		conn:   conn,
		callID: rand.Text(),
		from:   "<sip:" + number + "@phones.test>;tag=" + rand.Text(),
		to:     "<sip:hubbub@phones.test>",
	}
	h.running.Go(h.read)
	return h, nil
}

// Close stops the Handset without hanging up.
func (h *Handset) Close() {
	_ = h.conn.Close() // fails only if it is already closed
	h.running.Wait()
	h.Audio.close()
}

// Address returns where the Handset receives SIP.
func (h *Handset) Address() netip.AddrPort { return h.conn.LocalAddr().(*net.UDPAddr).AddrPort() }

// RespondWith sets the status, such as "486 Busy Here", for the server's requests. An empty one means "200 OK".
func (h *Handset) RespondWith(status func(request Message) string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.respond = status
}

// Received returns the messages so far that match.
func (h *Handset) Received(match func(Message) bool) []Message {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.received), func(m Message) bool { return !match(m) })
}

// Got reports whether the server has sent a request with this method.
func (h *Handset) Got(method string) bool {
	return len(h.Received(func(m Message) bool { return m.Is(method) })) > 0
}

func (h *Handset) read() {
	buffer := make([]byte, 1<<16)
	for {
		n, from, err := h.conn.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		m := Message(buffer[:n])
		h.mu.Lock()
		if h.received = append(h.received, m); m.Status() == 0 && !m.Is("ACK") {
			h.answer(m, from)
		}
		h.mu.Unlock()
	}
}

// answer responds to a request. h.mu is held.
func (h *Handset) answer(m Message, from netip.AddrPort) {
	status, to, body := "200 OK", m.Header("To"), ""
	if h.respond != nil && h.respond(m) != "" {
		status = h.respond(m)
	}
	if !strings.Contains(to, "tag=") {
		to += ";tag=handset"
	}
	if m.Is("INVITE") && status == "200 OK" {
		h.server, h.callID, h.from, h.to, body = from, m.Header("Call-ID"), to, m.Header("From"), h.SDP("sendrecv")
		h.Connect(m.Body())
	}
	h.Send(from, fmt.Sprintf("SIP/2.0 %s\r\nVia: %s\r\nFrom: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: %s\r\n%s",
		status, m.Header("Via"), m.Header("From"), to, m.Header("Call-ID"), m.Header("CSeq"), h.tail(body)))
}

// tail returns the end of a message. A body is SDP unless a header says otherwise.
func (h *Handset) tail(body string, headers ...string) string {
	if body != "" && !strings.Contains(strings.Join(headers, ""), "Content-Type") {
		headers = append(slices.Clip(headers), "Content-Type: application/sdp")
	}
	return strings.Join(
		append(
			slices.Clip(headers),
			"Contact: <sip:handset@"+h.Address().String()+">",
			"Content-Length: "+strconv.Itoa(len(body)),
			"",
			body,
		),
		"\r\n",
	)
}

// Send sends any datagram from the SIP port.
func (h *Handset) Send(to netip.AddrPort, text string) {
	_, _ = h.conn.WriteToUDPAddrPort([]byte(text), to) // a failure is packet loss
}

// Dial calls a server, and returns its final response.
func (h *Handset) Dial(ctx context.Context, server netip.AddrPort, headers ...string) (Message, error) {
	h.Aim(server)
	return h.Request(ctx, "INVITE", h.SDP("sendrecv"), headers...)
}

// Aim sets the server for Request.
func (h *Handset) Aim(server netip.AddrPort) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.server = server
}

// Request sends a request of the call until it has a final response, and acknowledges that of an INVITE. An INVITE
// without a body gets the SDP answer in its ACK.
func (h *Handset) Request(ctx context.Context, method, body string, headers ...string) (Message, error) {
	h.mu.Lock()
	h.sequence++
	sequence, branch, server := h.sequence, rand.Text(), h.server
	h.mu.Unlock()
	compose := func(method, tail string) string {
		h.mu.Lock()
		defer h.mu.Unlock()
		return fmt.Sprintf(
			"%s sip:hubbub@%s SIP/2.0\r\nVia: SIP/2.0/UDP %s;branch=z9hG4bK%s;rport\r\nMax-Forwards: 70\r\nFrom: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: %d %s\r\n%s",
			method,
			server,
			h.Address(),
			branch,
			h.from,
			h.to,
			h.callID,
			sequence,
			method,
			tail,
		)
	}
	response, err := h.await(ctx, server, compose(method, h.tail(body, headers...)), branch)
	if err != nil || method != "INVITE" {
		return response, err
	}
	answer := ""
	if response.Status() == 200 {
		h.mu.Lock()
		h.to, branch = response.Header("To"), rand.Text()
		h.mu.Unlock()
		if h.Connect(response.Body()); body == "" {
			answer = h.SDP("sendrecv")
		}
	}
	h.Send(server, compose("ACK", h.tail(answer)))
	return response, nil
}

func (h *Handset) await(ctx context.Context, server netip.AddrPort, request, branch string) (Message, error) {
	const poll, pollsPerAttempt = 5 * time.Millisecond, 100
	for i := 0; ctx.Err() == nil; i++ {
		if i%pollsPerAttempt == 0 {
			h.Send(server, request)
		}
		time.Sleep(poll)
		if final := h.Received(
			func(m Message) bool { return m.Status() >= 200 && strings.Contains(m.Header("Via"), branch) },
		); len(
			final,
		) > 0 {
			return final[0], nil
		}
	}
	return "", ctx.Err()
}
