// Package echotest implements an echo test: it loops a client's audio back, outside any room, so that the client can test
// each media transport.
package echotest

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/sfu"
)

const (
	// lifetime is enough for a browser to connect and measure for a few seconds.
	lifetime = 20 * time.Second
	// maxEchoes limits concurrent tests across all clients. A client that tests every transport uses three.
	maxEchoes = 600
)

// Media is this node's SFU. Only NewPeer may block.
type Media interface {
	// NewRouter creates a router, which the caller must close.
	NewRouter() *sfu.Router
	// NewPeer creates a peer and answers its offer. The error wraps sfu.ErrBadOffer for an invalid offer.
	NewPeer(ctx context.Context, o sfu.Offer) (p *sfu.Peer, answer string, err error)
	// Connectivity returns the media ports, and over which protocols clients have reached them.
	Connectivity() sfu.Connectivity
}

// Config holds the dependencies of Echoes.
type Config struct {
	SFU Media
	// Tasks owns the goroutines, which end with New's context.
	Tasks *task.Group
}

// Echoes runs echo tests. It is safe for concurrent use.
type Echoes struct {
	cfg     Config
	ctx     context.Context
	permits *quota.Pool
}

// New returns an echo service whose tests end with ctx.
func New(ctx context.Context, cfg Config) *Echoes {
	return &Echoes{cfg: cfg, ctx: ctx, permits: quota.NewPool(maxEchoes)}
}

type echoParams struct {
	// The SDP offer of a dedicated PeerConnection.
	Offer string `json:"offer"`
}

type echoResult struct {
	// The SDP answer.
	Answer string `json:"answer"`
	// The protocols over which any client has reached this node's media ports from the internet.
	Reached []string `json:"reached" enum:"udp,tcp"`
	// The node's UDP and TCP media ports.
	Ports []int `json:"ports"`
}

// begin starts an echo test, which loops the client's audio back outside any room to test a media transport.
func (e *Echoes) begin(_ context.Context, c caller.Caller, in echoParams) (caller.Continuation, error) {
	return func() (any, error) {
		if !e.permits.Acquire(c.QuotaKey, 1) {
			return nil, wire.RateLimited(lifetime)
		}
		router := e.cfg.SFU.NewRouter()
		peer, answer, err := e.cfg.SFU.NewPeer(
			e.ctx,
			sfu.Offer{SDP: in.Offer, Remote: c.HasRemoteOrigin(), From: c.Address},
		)
		if err == nil {
			err = router.Attach(peer, sfu.Attachment{Participant: c.Session, CSRC: 1, Publishing: true, Loopback: true})
		}
		end := func() {
			defer e.permits.Release(c.QuotaKey, 1)
			if peer != nil {
				_ = peer.Close() // nothing depends on a clean close
			}
			router.Close()
		}
		if err != nil {
			end()
			return nil, fmt.Errorf("answer an offer: %w", err)
		}
		e.cfg.Tasks.Go(func() {
			defer end()
			e.await(peer)
		})
		media := e.cfg.SFU.Connectivity()
		return echoResult{Answer: answer, Reached: media.Reached, Ports: media.Ports}, nil
	}, nil
}

// await returns when the client closes the connection or the test times out.
func (e *Echoes) await(peer *sfu.Peer) {
	timer := time.NewTimer(lifetime)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-peer.Done():
	case <-e.ctx.Done():
	}
}
