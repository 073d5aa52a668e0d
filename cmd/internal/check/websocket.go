package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"github.com/pion/rtp"

	"hubbub/sfu/transport/ws"
	"hubbub/signaling/client"
)

const webSocketStep = "fallback"

// checkWebSocketVoice runs an echo test over a WebSocket, which browsers use where no other path is open.
func (r *run) checkWebSocketVoice(ctx context.Context) (open bool) {
	c, _, err := r.connect(ctx)
	if c != nil {
		defer c.Abort()
	}
	var echo client.EchoResult
	if err == nil {
		err = c.Call(ctx, "echo", map[string]string{"offer": ws.Offer(1)}, &echo)
	}
	switch {
	case client.Code(err) == http.StatusBadRequest:
		r.advise(webSocketStep, "off", "Clients that reach no media port get no audio: "+
			"upgrade the server, or start it without --websocket-voice=off.")
		return false
	case err != nil:
		r.advise(webSocketStep, err.Error(), adviceRefused)
		return false
	}
	began := time.Now()
	media, err := r.dialMedia(ctx, echo.Answer)
	if err != nil {
		r.advise(webSocketStep, err.Error(),
			"The proxy must forward the header Sec-WebSocket-Protocol, and allow a second WebSocket.")
		return false
	}
	took := time.Since(began)
	var received reception
	var reading sync.WaitGroup
	defer reading.Wait()
	defer media.Close()
	reading.Go(func() { readEchoes(media, &received) })
	return r.measure(ctx, webSocketStep, took, senderOf(media), &received)
}

func (r *run) dialMedia(ctx context.Context, answer string) (*ws.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	dialer := websocket.Dialer{NetDialContext: r.Dial, TLSClientConfig: r.tlsConfig()}
	media, err := ws.Dial(ctx, dialer, r.signalURL(), http.Header{"Origin": {r.origin()}}, answer)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, fmt.Errorf("no response within %v", connectTimeout)
	}
	return media, err
}

func readEchoes(media *ws.Client, received *reception) {
	for {
		packets, err := media.Receive()
		if err != nil {
			return
		}
		for _, p := range packets {
			received.add(client.Packet{Payload: p.Payload, Arrived: time.Now()})
		}
	}
}

// senderOf returns a function that sends consecutive frames of 20 ms.
func senderOf(media *ws.Client) func(client.Frame) error {
	const samples, voiceFlag = 960, 0x80
	header := rtp.Header{Version: 2, PayloadType: ws.PayloadType}
	return func(f client.Frame) error {
		header.SequenceNumber++
		header.Timestamp += samples
		header.Marker = f.Marker
		if err := header.SetExtension(ws.LevelID, []byte{voiceFlag | f.Level}); err != nil {
			return fmt.Errorf("set audio level: %w", err)
		}
		return media.Send(&rtp.Packet{Header: header, Payload: f.Payload})
	}
}
