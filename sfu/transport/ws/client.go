package ws

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"github.com/pion/rtp"
)

// The payload type and the audio level's extension ID in [Offer].
const (
	PayloadType = 111
	LevelID     = 1
)

// Offer returns an SDP offer with a microphone on mid 0, followed by audio slots.
func Offer(slots int) string {
	var bundle, sections strings.Builder
	for mid := range slots + 1 {
		direction := "recvonly"
		if mid == 0 {
			direction = "sendonly"
		}
		fmt.Fprintf(&bundle, " %d", mid)
		fmt.Fprintf(&sections, "m=audio 9 RTP/AVP %d\r\na=mid:%d\r\na=%s\r\n", PayloadType, mid, direction)
		fmt.Fprintf(&sections, "a=rtpmap:%d opus/48000/2\r\n", PayloadType)
		fmt.Fprintf(&sections, "a=extmap:%d urn:ietf:params:rtp-hdrext:ssrc-audio-level\r\n", LevelID)
	}
	return "v=0\r\na=websocket:" + rand.Text() + "\r\na=group:BUNDLE" + bundle.String() + "\r\n" + sections.String()
}

var ticketLine = regexp.MustCompile(`(?m)^a=websocket-ticket:(\S+)`)

// TicketOf returns the ticket of an SDP answer, or "".
func TicketOf(answer string) string {
	if found := ticketLine.FindStringSubmatch(answer); found != nil {
		return found[1]
	}
	return ""
}

// Client is the client's side of a connection, for checks and tests. It is safe for one reader and any senders.
type Client struct {
	ws    *websocket.Conn
	began time.Time
	flow  *flow

	writing sync.Mutex
}

// Dial connects the media of an SDP answer at a server's signaling URL, and waits until the server has accepted it.
func Dial(
	ctx context.Context,
	dialer websocket.Dialer,
	url string,
	header http.Header,
	answer string,
) (*Client, error) {
	ticket := TicketOf(answer)
	if ticket == "" {
		return nil, errors.New("the SDP answer has no WebSocket ticket")
	}
	dialer.Subprotocols = []string{Subprotocol}
	conn, response, err := dialer.DialContext(ctx, url, header)
	if err != nil {
		return nil, fmt.Errorf("open media WebSocket: %w", err)
	}
	_ = response.Body.Close() // it is empty
	c := &Client{ws: conn, began: time.Now(), flow: newFlow()}
	stop := context.AfterFunc(ctx, c.Close)
	defer stop()
	if err = conn.WriteMessage(websocket.TextMessage, []byte(ticket)); err == nil {
		_, err = c.Receive()
	}
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("present ticket: %w", err)
	}
	return c, nil
}

// Send sends a packet, unless the connection is congested.
func (c *Client) Send(packet *rtp.Packet) error {
	if c.flow.congested.Load() {
		return nil
	}
	framed, err := framePacket(new(packetBuffer), &packet.Header, packet.Payload)
	if err != nil {
		return err
	}
	return c.write(framed)
}

func (c *Client) write(packets []byte) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	h := c.flow.send(stampOf(time.Since(c.began)), len(packets) > 0)
	return c.ws.WriteMessage(websocket.BinaryMessage, append(h.appendTo(nil), packets...))
}

// Receive returns the packets of the next message, which may have none. The connection lasts only while it is called.
func (c *Client) Receive() (packets []rtp.Packet, err error) {
	_, b, err := c.ws.ReadMessage()
	if err != nil {
		return nil, err
	}
	m, err := parseMessage(b)
	if err != nil {
		return nil, err
	}
	for raw := range m.packets() {
		var packet rtp.Packet
		if err := packet.Unmarshal(raw); err != nil {
			return nil, fmt.Errorf("parse RTP: %w", err)
		}
		packets = append(packets, packet)
	}
	if c.flow.receive(stampOf(time.Since(c.began)), m.header).needsAcknowledge {
		err = c.write(nil)
	}
	return packets, err
}

// Close ends the connection, and with it the server's peer.
func (c *Client) Close() { _ = c.ws.Close() }
