package sdp

import (
	"strings"

	"hubbub/sfu/transport"
)

// Session attributes of media over a WebSocket, which has neither ICE nor DTLS.
const (
	// webSocketKey has a token that the client has chosen for its connection.
	webSocketKey = "websocket"
	ticketKey    = "websocket-ticket"
)

// useWebSocket sets the offer's transport, and rejects its video, which does not fit a TCP connection with voice.
func (o *Offer) useWebSocket(connection string) error {
	if !isToken(connection) {
		return badOffer("a=%s needs a token of at most %d characters", webSocketKey, maxTokenLength)
	}
	o.Transport = transport.Parameters{WebSocket: strings.Clone(connection)}
	for i := range o.sections {
		if o.sections[i].media == mediaVideo {
			o.sections[i].acceptable = false
		}
	}
	return nil
}

func (a *Answer) isWebSocket() bool { return a.Transport.Ticket != "" }
