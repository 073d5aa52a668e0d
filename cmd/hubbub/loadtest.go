package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"hubbub/api/identity"
	"hubbub/cmd/internal/loadtest"
	"hubbub/room"
)

// loadtestCommand generates load for capacity planning. Run the server with --limits=off if all load comes from one IP
// address.
type loadtestCommand struct {
	URL              []string        `name:"url" default:"http://127.0.0.1:8080" help:"The server's URL. Repeat for cluster nodes: each room's participants are spread round-robin."`
	Rooms            int             `default:"1" help:"Number of rooms."`
	Participants     int             `default:"10" help:"Participants per room."`
	Speakers         int             `default:"1" help:"Participants per room who speak continuously."`
	SpeakersTogether bool            `help:"Connect all speakers of a room to the same node."`
	Slots            int             `default:"8" help:"Audio slots (concurrent speakers received) per participant."`
	Mix              bool            `help:"Listeners accept the server's mix, as the web app does. Its latency is not measured."`
	Duration         time.Duration   `default:"30s" help:"Measurement time after all participants have joined."`
	RampUp           time.Duration   `default:"5s" help:"Time over which the participants join."`
	Rush             bool            `help:"Join on schedule without waiting for earlier joins, and also measure audio during ramp-up."`
	Addresses        int             `help:"Number of source addresses in 127.0.0.0/8, to avoid the per-IP limits of a local server (Linux only). 0 uses one address."`
	Payload          int             `default:"80" help:"Audio payload bytes per packet."`
	APIKey           identity.APIKey `name:"api-key" help:"Key for signing access tokens, as ID:SECRET. Required if the server does not allow guests."`
	JSON             bool            `name:"json" help:"Print the report as JSON."`

	MaxFailed  int           `default:"0" help:"Fail if more participants than this cannot join or are disconnected."`
	MaxJoin    time.Duration `help:"Fail if the p95 join time (until media flows) exceeds this."`
	MaxSlowest time.Duration `help:"Fail if the slowest join exceeds this."`
	MaxLatency time.Duration `help:"Fail if the p99 latency exceeds this."`
	MaxJitter  time.Duration `help:"Fail if the mean jitter exceeds this."`
	MaxLoss    float64       `default:"-1" help:"Fail if packet loss exceeds this percentage. -1 disables the check."`
	MaxGap     time.Duration `help:"Fail if any gap in received audio exceeds this."`
}

// Run prints the report. It fails if the run fails or a threshold is exceeded.
func (c *loadtestCommand) Run(stdout results) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	speech := loadtest.Speech
	speech.PayloadBytes = c.Payload
	report, err := loadtest.Run(ctx, loadtest.Config{
		Plan: loadtest.Plan{
			Rooms: c.Rooms, Participants: c.Participants, Speakers: c.Speakers, Microphones: c.Speakers,
			Slots: c.Slots, Audio: speech, Addresses: c.Addresses, SpeakersTogether: c.SpeakersTogether, Mix: c.Mix,
		},
		Server:   loadtest.Server{URLs: c.URL, Token: c.token()},
		Duration: c.Duration, RampUp: c.RampUp, Rush: c.Rush, Progress: showProgress,
	})
	if report == nil {
		return err
	}
	if c.JSON {
		encoder := json.NewEncoder(stdout)
		encoder.SetIndent("", "  ")
		err = errors.Join(err, encoder.Encode(report))
	} else {
		err = errors.Join(err, report.Print(stdout))
	}
	return errors.Join(err, c.checkThresholds(report))
}

// token returns a function that signs access tokens, or nil without --api-key.
func (c *loadtestCommand) token() func(user, room string) (string, error) {
	if c.APIKey.ID == "" {
		return nil
	}
	return func(user, name string) (string, error) {
		return identity.Token{
			User: user, Name: user, Expires: time.Now().Add(c.RampUp + c.Duration + time.Hour),
			Grants: identity.Grants{Room: name, Role: room.Speaker},
		}.Sign(c.APIKey)
	}
}

// checkThresholds compares the report with the --max-* flags. Audio thresholds apply to each node separately.
func (c *loadtestCommand) checkThresholds(r *loadtest.Report) error {
	var exceeded []error
	check := func(flag string, value, limit float64, enabled bool, where string) {
		if enabled && value > limit {
			exceeded = append(exceeded, fmt.Errorf("--%s: %.3g exceeds %.3g%s", flag, value, limit, where))
		}
	}
	ms := func(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
	check("max-failed", float64(r.Failed), float64(c.MaxFailed), true, "")
	check("max-join", r.Media.P95, ms(c.MaxJoin), c.MaxJoin > 0, "")
	check("max-slowest", r.Media.Max, ms(c.MaxSlowest), c.MaxSlowest > 0, "")
	for _, n := range r.Nodes {
		where := ""
		if len(r.Nodes) > 1 {
			where = " on node " + n.Name
		}
		check("max-latency", n.Latency.P99, ms(c.MaxLatency), c.MaxLatency > 0, where)
		check("max-jitter", n.JitterMs, ms(c.MaxJitter), c.MaxJitter > 0, where)
		check("max-loss", n.LossPercent, c.MaxLoss, c.MaxLoss >= 0, where)
		check("max-loss", float64(n.Unheard), 0, c.MaxLoss >= 0, where)
		check("max-gap", n.LongestGapMs, ms(c.MaxGap), c.MaxGap > 0, where)
	}
	return errors.Join(exceeded...)
}

// showProgress writes to standard error so that standard output contains only the report.
func showProgress(p loadtest.Progress) {
	fmt.Fprintf(os.Stderr, "%5.0fs  %-8s  participants %d  failed %d  received %d\n",
		p.Elapsed.Seconds(), p.Phase, p.Participants, p.Failed, p.Received)
}
