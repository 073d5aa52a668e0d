package broadcast

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/room/live"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
)

const (
	// The bitrates of the mix, in bit/s.
	monoBitrate, stereoBitrate = 64_000, 128_000

	// followInterval is how often a station looks for its room and selects the video.
	followInterval = 200 * time.Millisecond
	// countInterval limits how often participants are notified of the number of listeners.
	countInterval = time.Second

	// framesPerBatch is the number of packets that HTTP listeners get together, in one Ogg page.
	framesPerBatch = 5
	// maxBatches is how far an HTTP listener may fall behind before it is dropped: 5 s.
	maxBatches = 50
)

var errTooSlow = errors.New("listener is too slow")

// station mixes one room for all its players on this node. It runs while there are any, and sends silence while the
// room is empty.
type station struct {
	service *Service
	room    string
	opener  quota.Key // charged for the mix
	viewers *sfu.Audience
	voices  voiceActivity
	readers readers
	players map[*player]struct{} // guarded by Service.mu

	ctx    context.Context // its cause is why the players must leave
	cancel context.CancelCauseFunc

	mu     sync.Mutex
	feed   *sfu.Feed // nil while the room is empty
	queues map[*queue]struct{}
}

// queue carries the mix to one HTTP listener. Batches are shared, and must not be modified.
type queue struct {
	batches chan [][]byte
	drop    func(reason error)
}

// player is one listener of a station, by WHEP or HTTP.
type player struct {
	grant

	station *station
	since   time.Time
	ctx     context.Context // its cause is why the player must leave
	cancel  context.CancelCauseFunc
}

// tuneIn adds a player to a room's station, starting it if necessary. The caller must call its leave once.
func (s *Service) tuneIn(g grant) (*player, error) {
	key := g.quotaKey()
	if !s.listeners.Acquire(key, 1) {
		return nil, quotaExceeded("listeners")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.stations[g.room]
	if st == nil || st.ctx.Err() != nil {
		if !s.mixes.Acquire(key, 1) {
			s.listeners.Release(key, 1)
			return nil, quotaExceeded("broadcast rooms")
		}
		st = &station{
			service: s,
			room:    g.room,
			opener:  key,
			viewers: s.cfg.NewAudience(),
			players: make(map[*player]struct{}),
			queues:  make(map[*queue]struct{}),
		}
		st.ctx, st.cancel = context.WithCancelCause(s.ctx)
		s.stations[g.room] = st
		s.cfg.Tasks.Go(st.mix)
		s.cfg.Tasks.Go(st.follow)
	}
	p := &player{grant: g, station: st, since: time.Now()}
	p.ctx, p.cancel = context.WithCancelCause(st.ctx)
	st.players[p] = struct{}{}
	p.log("listener joined", "name", g.who.User.Name, "network", g.network)
	return p, nil
}

// log reports a named listener in the access log, and an anonymous one only for debugging.
func (p *player) log(event string, args ...any) {
	s, args := p.station.service, append([]any{"room", p.room, "user", p.who.User.ID}, args...)
	if p.isLink() {
		s.cfg.Log.Debug(event, args...)
	} else {
		s.journal.Write(p.network, event, args...)
	}
}

func quotaExceeded(what string) error {
	e := wire.RateLimited(10 * time.Second)
	e.Message = "too many " + what + " on this server or from this address"
	return e
}

func (p *player) leave() {
	st, s := p.station, p.station.service
	p.cancel(nil)
	p.log("listener left", "reason", context.Cause(p.ctx).Error())
	s.listeners.Release(p.quotaKey(), 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(st.players, p); len(st.players) > 0 {
		return
	}
	st.cancel(nil)
	s.mixes.Release(st.opener, 1)
	if s.stations[st.room] == st {
		delete(s.stations, st.room)
	}
}

func (st *station) playerCount() int {
	st.service.mu.Lock()
	defer st.service.mu.Unlock()
	return max(st.listeners(), 1) // 0 only as the station ends
}

// listeners counts the players. A page with captions has a reader as well as its audio, so the two do not add up.
// Service.mu must be held.
func (st *station) listeners() int {
	reading := st.readers.count()
	return max(len(st.players)-reading, reading)
}

func (st *station) allPlayers() []*player {
	st.service.mu.Lock()
	defer st.service.mu.Unlock()
	return slices.Collect(maps.Keys(st.players))
}

// recheck disconnects the players whose grants have been revoked.
func (st *station) recheck() {
	for _, p := range st.allPlayers() {
		if err := st.service.recheck(st.ctx, p.grant); err != nil {
			p.cancel(err)
		}
	}
}

// follow keeps the station attached to its room. It is separate from mix, which must never wait for the room's lock.
func (st *station) follow() {
	var audience *live.Audience
	defer func() {
		st.cancel(errors.New("station failed")) // only after a panic
		st.viewers.Show(nil)
		if audience != nil {
			audience.Close()
		}
	}()
	tick := time.NewTicker(followInterval)
	defer tick.Stop()
	var countedAt time.Time
	var attached bool
	for st.ctx.Err() == nil {
		if audience == nil {
			// On failure the room is empty, or this is temporary.
			audience, _ = st.service.cfg.Rooms.OpenAudience(st.room, st.playerCount(), st.opener)
		} else if time.Since(countedAt) >= countInterval {
			audience.SetListeners(st.playerCount())
			countedAt = time.Now()
		}
		var feed *sfu.Feed
		if audience != nil {
			var err error
			if feed, err = audience.Feed(); errors.Is(err, live.ErrEmptyRoom) {
				audience = nil
			} else if err != nil {
				st.cancel(err)
			}
		}
		if feed != nil && !attached {
			st.recheck() // this node has only just learned the room's decisions
		}
		attached = feed != nil
		st.mu.Lock()
		st.feed = feed
		st.mu.Unlock()
		st.viewers.Show(feed)
		st.followCaptions(audience)
		select {
		case <-tick.C:
		case <-st.ctx.Done():
		}
	}
}

// mix sends one frame every 20 ms.
func (st *station) mix() {
	defer st.cancel(errors.New("mixer failed")) // only after a panic
	mixer := mix.New(codec.NewDecoder)
	output := mix.NewOutput(
		codec.NewEncoder(codec.EncoderConfig{MonoBitrate: monoBitrate, StereoBitrate: stereoBitrate}),
	)
	var failed bool
	var batch [][]byte
	timer := time.NewTimer(0)
	defer timer.Stop()
	for pace := (pacer{due: time.Now()}); ; {
		select {
		case <-timer.C:
		case <-st.ctx.Done():
			return
		}
		st.mu.Lock()
		feed := st.feed
		st.mu.Unlock()
		if feed != nil {
			feed.Supply(mixer, nil)
		}
		frame := mixer.Next()
		st.voices.observe(frame)
		packet, err := output.Encode(frame, "")
		if err != nil && !failed {
			failed = true
			st.service.cfg.Log.Error("failed to encode the mix", "room", st.room, "err", err)
		}
		st.viewers.SendAudio(packet, frame)
		if batch = append(batch, bytes.Clone(packet)); len(batch) == framesPerBatch {
			st.publish(batch)
			batch = make([][]byte, 0, framesPerBatch)
		}
		wait, skipped := pace.next(time.Now())
		if skipped > 0 {
			st.service.cfg.Log.Warn("the server was stalled, and the mix has a gap", "room", st.room, "gap", skipped)
		}
		timer.Reset(wait)
	}
}

// publish queues a batch for every HTTP listener, and drops those whose queue is full.
func (st *station) publish(batch [][]byte) {
	st.mu.Lock()
	defer st.mu.Unlock()
	for q := range st.queues {
		select {
		case q.batches <- batch:
		default:
			q.drop(errTooSlow)
			delete(st.queues, q)
		}
	}
}

// subscribe returns the mix for an HTTP listener. drop must not block.
func (st *station) subscribe(drop func(reason error)) (batches <-chan [][]byte, unsubscribe func()) {
	q := &queue{batches: make(chan [][]byte, maxBatches), drop: drop}
	st.mu.Lock()
	defer st.mu.Unlock()
	st.queues[q] = struct{}{}
	return q.batches, func() {
		st.mu.Lock()
		defer st.mu.Unlock()
		delete(st.queues, q)
	}
}
