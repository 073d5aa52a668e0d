package check

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"hubbub/internal/task"
	"hubbub/signaling/client"
)

const (
	// connectTimeout is generous for a working path, which needs a few round trips.
	connectTimeout = 8 * time.Second
	frames         = 100 // of 20 ms
	frameTime      = 20 * time.Millisecond
	// drainTime is the wait for the last frames to return.
	drainTime = time.Second
	// maxLoss is the loss percentage above which speech degrades.
	maxLoss = 5

	adviceRefused = "The server refused the echo test: see its log."
)

// mediaPath is a transport that media can use.
type mediaPath struct {
	name   string
	engine client.EngineConfig
	relays json.RawMessage
	advice string // shown if blocked; if empty, see adviceForBlocked
}

// checkAudio runs an echo test over each media path.
func (r *run) checkAudio(ctx context.Context, relays json.RawMessage) {
	paths := []mediaPath{
		{name: "UDP"},
		{name: "TCP", engine: client.EngineConfig{TCP: true}},
	}
	hasTURN := len(relays) > 2 // not []
	if hasTURN {
		paths = append(paths, mediaPath{name: "TURN", relays: relays, advice: r.adviceForTURN(relays)})
	}
	for _, w := range paths {
		r.hasWebRTC = r.checkPath(ctx, w) || r.hasWebRTC
	}
	r.checkMediaPorts(ctx, r.lastEcho)
	if !hasTURN {
		r.advise("TURN", "not configured", "Clients on networks that allow only port 443 get no video. "+
			"That needs TURN on port 443, which the server has with --domain and no proxy in front of it.")
	}
	hasWebSocket := r.checkWebSocketVoice(ctx)
	switch {
	case r.hasWebRTC:
	case hasWebSocket:
		r.advise("video", "only the WebSocket is open",
			"Voice works in browsers. Video, screen sharing and native clients need UDP or TCP: see above.")
	default:
		r.failed("audio", "all media paths are blocked",
			"No audio can flow from this machine. Check that --media-ip is the address that clients can reach.")
	}
}

var turnPort = regexp.MustCompile(`"turns?:[^"?]*:(\d+)\?`)

// adviceForTURN says what to do if no TURN server of the `iceServers` responds.
func (r *run) adviceForTURN(relays json.RawMessage) string {
	_, pagePort, _ := net.SplitHostPort(r.address())
	for _, m := range turnPort.FindAllSubmatch(relays, -1) {
		if port := string(m[1]); port != pagePort {
			return "Allow inbound TCP on port " + port + " in the server's firewall and the hosting provider's. " +
				"If it is open, this network is blocking it."
		}
	}
	return "Port " + pagePort + " is open, but a proxy terminates TLS before the server. " +
		"Have it pass TLS through, or give TURN its own port with --turn-listen."
}

func (r *run) checkPath(ctx context.Context, w mediaPath) (open bool) {
	var received reception
	ec, err := r.echo(ctx, w, &received)
	var blocked *blockedError
	switch {
	case errors.As(err, &blocked):
		r.advise(w.name, "no response from "+blocked.media, cmp.Or(w.advice, r.adviceForBlocked(w, blocked)))
		return false
	case err != nil:
		r.advise(w.name, err.Error(), adviceRefused)
		return false
	}
	defer ec.leave()
	return r.measure(ctx, w.name, ec.took, ec.media.Send, &received)
}

// measure speaks on a path that took some time to connect, and reports what came back.
func (r *run) measure(
	ctx context.Context, path string, took time.Duration, send func(client.Frame) error, received *reception,
) (open bool) {
	if err := speak(ctx, send); err != nil {
		r.advise(path, err.Error(), "The connection dropped during the test: try again.")
		return false
	}
	loss, delay := received.stats()
	detail := fmt.Sprintf("connected in %d ms; round-trip time %d ms, packet loss %d %%", took.Milliseconds(),
		delay.Milliseconds(), loss)
	if loss > maxLoss {
		r.advise(
			path,
			detail,
			"Audio will break up. Try a wired connection instead of Wi-Fi. If all locations show loss, the server's uplink is saturated.",
		)
		return true
	}
	r.found(path, detail)
	return true
}

// adviceForBlocked works out on which side the media ports are blocked.
func (r *run) adviceForBlocked(w mediaPath, blocked *blockedError) string {
	if slices.Contains(blocked.server.Reached, strings.ToLower(w.name)) {
		if len(blocked.server.Ports) > 1 {
			return fmt.Sprintf("Other clients reach one of the server's ports over %s. If all of %s are open and "+
				"forwarded, this network is blocking it.", w.name, portsOf(blocked.server.Ports))
		}
		return "Other clients reach the server over " + w.name + ", so this network is blocking it."
	}
	advice := fmt.Sprintf("Allow inbound %s on %s in the server's firewall and the hosting provider's.", w.name,
		portsOf(blocked.server.Ports)) + " At home, also forward them in the router."
	if r.hasWebRTC { // so the server's address is correct
		return advice + " If that is done, this network is blocking it."
	}
	if mismatched := r.mismatchedCandidates(blocked.server.Answer); mismatched != "" {
		return fmt.Sprintf(
			"The server advertises media at %s, which does not match its DNS name: check --public-url and --media-ip, "+
				"and what the name resolves to on the server. If that is correct: %s",
			mismatched,
			advice,
		)
	}
	return advice + " Behind a tunnel or proxy, set --media-ip to the server's own public address or host name. " +
		"If all that is done, this network is blocking it."
}

// portsOf formats the range of media ports, one per media worker.
func portsOf(ports []int) string {
	switch len(ports) {
	case 0:
		return "the media ports"
	case 1:
		return fmt.Sprintf("port %d", ports[0])
	}
	return fmt.Sprintf("ports %d to %d", slices.Min(ports), slices.Max(ports))
}

// mismatchedCandidates returns the SDP answer's candidate addresses if none matches the DNS result.
func (r *run) mismatchedCandidates(answer string) string {
	var found []string
	for _, m := range candidate.FindAllStringSubmatch(answer, -1) {
		if slices.Contains(r.addresses, m[2]) {
			return ""
		}
		if !slices.Contains(found, m[2]) {
			found = append(found, m[2])
		}
	}
	return strings.Join(found, " and ")
}

// blockedError reports that ICE failed on a media path.
type blockedError struct {
	media  string
	server client.EchoResult
}

func (e *blockedError) Error() string { return "no connection to " + e.media }

// echoClient is a client whose audio the server echoes.
type echoClient struct {
	*client.Client
	media *client.Media
	took  time.Duration
}

var candidate = regexp.MustCompile(`a=candidate:\S+ 1 (\S+) \d+ (\S+) (\d+) typ host`)

func (r *run) echo(ctx context.Context, w mediaPath, received *reception) (*echoClient, error) {
	c, hello, err := r.connect(ctx)
	if err != nil {
		return nil, err
	}
	p := &echoClient{Client: c}
	engine, err := client.NewEngine(w.engine)
	if err != nil {
		p.leave()
		return nil, err
	}
	cfg := client.MediaConfig{Slots: 1, OnPacket: received.add}
	if w.relays != nil {
		cfg.Relays = hello.ICEServers
	}
	if p.media, err = engine.NewMedia(cfg); err != nil {
		p.leave()
		return nil, err
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	answer, err := p.media.Echo(ctx, c)
	if err != nil {
		p.leave()
		return nil, fmt.Errorf("request echo: %w", err)
	}
	r.lastEcho = answer
	if p.media.Connected(ctx) != nil {
		p.leave()
		return nil, &blockedError{addresses(answer.Answer, w), answer}
	}
	p.took = time.Since(began)
	return p, nil
}

// addresses lists the candidates in the SDP answer that the path would use.
func addresses(answer string, w mediaPath) string {
	if w.relays != nil {
		return "the relay"
	}
	protocol := "udp"
	if w.engine.TCP {
		protocol = "tcp"
	}
	var found []string
	for _, m := range candidate.FindAllStringSubmatch(answer, -1) {
		if address := m[2] + ", port " + m[3]; strings.EqualFold(m[1], protocol) && !slices.Contains(found, address) {
			found = append(found, address)
		}
	}
	return strings.Join(found, " or ")
}

func (p *echoClient) leave() {
	if p.media != nil {
		_ = p.media.Close()
	}
	_ = p.Leave()
}

// speak sends frames that contain their send time.
func speak(ctx context.Context, send func(client.Frame) error) error {
	tick := time.NewTicker(frameTime)
	defer tick.Stop()
	for i := range frames {
		payload := binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano()))
		if err := send(client.Frame{Payload: payload, Level: 20, Voice: true, Marker: i == 0}); err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return task.Sleep(ctx, drainTime)
}

// reception collects the round-trip times of echoed frames.
type reception struct {
	mu     sync.Mutex
	delays []time.Duration
}

func (r *reception) add(p client.Packet) {
	if len(p.Payload) != 8 {
		return // not one of our frames
	}
	sent := time.Unix(0, int64(binary.BigEndian.Uint64(p.Payload)))
	r.mu.Lock()
	defer r.mu.Unlock()
	r.delays = append(r.delays, p.Arrived.Sub(sent))
}

// stats returns the loss percentage and the median round-trip time.
func (r *reception) stats() (loss int, delay time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.delays) == 0 {
		return 100, 0
	}
	slices.Sort(r.delays)
	return 100 * max(0, frames-len(r.delays)) / frames, r.delays[len(r.delays)/2]
}
