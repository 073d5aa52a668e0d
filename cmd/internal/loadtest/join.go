package loadtest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"hubbub/signaling/client"
)

// Server is the node or cluster under test.
type Server struct {
	// URLs are the nodes' HTTP or WebSocket URLs. Participants are spread round-robin; see Plan.SpeakersTogether.
	URLs []string
	// Token signs an access token for a user and room. If nil, participants join as guests.
	Token func(user, room string) (string, error)
}

// Pace limits the join rate.
type Pace struct {
	Concurrency int           // maximum concurrent joins
	Interval    time.Duration // minimum interval between join starts
}

// Join is the result of one participant's join.
type Join struct {
	Node string // name of the connected node
	// Times from dial until:
	Opened    time.Duration // the WebSocket is open
	Answered  time.Duration // the `join` response
	Checked   time.Duration // the first ICE response
	Connected time.Duration // DTLS completes and media can flow
	Err       error

	started time.Time
}

const (
	joinTimeout = 30 * time.Second
	// maxLeaving limits concurrent leaves.
	maxLeaving = 16
)

// Join joins all participants and returns when each has succeeded or failed. Call it only once.
func (g *Generator) Join(ctx context.Context, s Server, pace Pace) []Join {
	g.running.Go(func() { g.keepConsent(g.ctx) })
	g.running.Go(func() { g.sendReports(g.ctx) })
	if g.plan.Video.Bitrate > 0 {
		g.running.Go(func() { g.sendFeedback(g.ctx) })
	}
	rooms := "load-" + strings.ToLower(rand.Text()[:8])
	joins := make([]Join, len(g.participants))
	var joining errgroup.Group
	joining.SetLimit(pace.Concurrency)
	begin := time.Now()
	for i, p := range g.participants {
		select {
		case <-time.After(time.Until(begin.Add(time.Duration(i) * pace.Interval))):
		case <-ctx.Done():
		}
		joining.Go(func() error {
			joins[i] = g.join(ctx, p, s, fmt.Sprintf("%s-%d", rooms, g.plan.room(i)))
			if joins[i].Err != nil {
				g.failed.Add(1)
			} else {
				g.joined.Add(1)
			}
			return nil
		})
	}
	_ = joining.Wait() // errors are in joins
	return joins
}

// join runs signaling, ICE and DTLS for one participant, and disconnects it on failure.
func (g *Generator) join(ctx context.Context, p *participant, s Server, room string) (j Join) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	j.started = time.Now()
	a, err := g.signal(ctx, p, s, room, &j)
	if err == nil {
		g.receiver.assign(p.number, j.Node)
		err = g.connectMedia(ctx, p, a, &j)
	}
	if err != nil {
		j.Err = fmt.Errorf("participant %d cannot join: %w", p.number, errors.Join(err, p.leave()))
	}
	return j
}

// signal pipelines `connect` and `join`, as real clients do.
func (g *Generator) signal(ctx context.Context, p *participant, s Server, room string, j *Join) (a answer, err error) {
	name := fmt.Sprintf("load-%d", p.number)
	who := client.ConnectParams{Name: name, Client: &client.Agent{Name: "hubbub-loadtest", Version: "1"}, Groups: true}
	if s.Token != nil {
		if who.Token, err = s.Token(name, room); err != nil {
			return a, err
		}
	}
	address, err := signalURL(s.URLs[g.plan.serverIndex(p.number, len(s.URLs))])
	if err != nil {
		return a, err
	}
	options := client.Options{NetDial: g.dialFrom(p.number)}
	if g.plan.isMeeting() {
		options.OnNotification = p.followLayers
	}
	if p.client, err = client.Dial(ctx, address, options); err != nil {
		return a, err
	}
	j.Opened = time.Since(j.started)
	connecting, err := p.client.Start("connect", who)
	if err != nil {
		return a, err
	}
	params := client.JoinParams{Room: room, Offer: g.offer(p), Mix: g.plan.Mix, Sources: map[string]string{}}
	if g.plan.hasMicrophone(p.number) {
		params.Sources["0"] = "microphone"
	}
	if g.plan.hasCamera(p.number) {
		params.Sources[cameraMid] = "camera"
	}
	var connected struct {
		Node string `json:"node"`
	}
	var joined json.RawMessage
	err = errors.Join(p.client.Call(ctx, "join", params, &joined), connecting.Wait(ctx, &connected))
	j.Node, j.Answered = connected.Node, time.Since(j.started)
	if err == nil && g.plan.isMeeting() {
		p.id, err = readParticipantID(joined)
	}
	if err != nil {
		return a, err
	}
	return readAnswer(joined)
}

// readAnswer extracts the SDP answer from the `join` result. It skips the participant list, since decoding thousands of
// entries would dominate the generator's CPU time.
func readAnswer(joined json.RawMessage) (a answer, err error) {
	var description string
	text, err := client.Member(joined, "answer")
	if err == nil {
		err = json.Unmarshal(text, &description)
	}
	if err != nil {
		return a, fmt.Errorf("decode join result: %w", err)
	}
	return parseAnswer(description)
}

// dialFrom returns a dialer bound to the participant's address, or nil for the default.
func (g *Generator) dialFrom(number int) func(context.Context, string, string) (net.Conn, error) {
	from := g.plan.address(number)
	if from.IsUnspecified() {
		return nil
	}
	return (&net.Dialer{LocalAddr: &net.TCPAddr{IP: from.AsSlice()}}).DialContext
}

func (g *Generator) connectMedia(ctx context.Context, p *participant, a answer, j *Join) error {
	server, err := p.connectICE(ctx, a)
	if err != nil {
		return err
	}
	j.Checked = time.Since(j.started)
	out, in, err := p.handshake(ctx, server, g.certificate)
	if err != nil {
		return err
	}
	p.start(out, in, a.levelID)
	j.Connected = time.Since(j.started)
	return nil
}

func (g *Generator) leave() error {
	var leaving errgroup.Group
	leaving.SetLimit(maxLeaving)
	for _, p := range g.participants {
		leaving.Go(p.leave)
	}
	return leaving.Wait()
}

// leave closes the participant's connections.
func (p *participant) leave() error {
	var err error
	if p.conn != nil {
		err = p.conn.Close()
		p.conn = nil
	}
	if p.client != nil {
		err = errors.Join(err, p.client.Leave())
		p.client = nil
	}
	if err != nil {
		return fmt.Errorf("participant %d cannot leave: %w", p.number, err)
	}
	return nil
}

// signalURL derives the WebSocket URL from the server's URL.
func signalURL(address string) (string, error) {
	u, err := url.Parse(address)
	if err != nil {
		return "", fmt.Errorf("parse server URL: %w", err)
	}
	switch u.Scheme {
	case "http", "ws":
		u.Scheme = "ws"
	case "https", "wss":
		u.Scheme = "wss"
	default:
		return "", fmt.Errorf("server URL %q must start with http:// or https://", address)
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = "/v1/signal"
	}
	return u.String(), nil
}
