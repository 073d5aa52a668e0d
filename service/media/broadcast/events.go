package broadcast

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"hubbub/internal/quota"
	"hubbub/internal/task"
)

const (
	// statusInterval is how often a room's status is computed.
	statusInterval = 250 * time.Millisecond
	// repeatInterval is how often an unchanged status is sent again, so that clients and proxies see a live connection.
	repeatInterval = 15 * time.Second
)

// showStatus is what the listen page displays.
type showStatus struct {
	Title        string    `json:"title"`
	Live         bool      `json:"live"`             // the room has participants
	Paused       bool      `json:"paused,omitempty"` // the listen link is paused; only the title is disclosed
	Video        string    `json:"video,omitempty"`  // the codec of the video that this node's WHEP players get
	ShowSpeakers bool      `json:"showSpeakers,omitempty"`
	Speakers     []speaker `json:"speakers,omitempty"`
	Transcribes  bool      `json:"transcribes,omitempty"` // the server has a speech-to-text service
}

// speaker is a participant who is audible. A phone caller has no name, since that can be part of their number.
type speaker struct {
	Name  string `json:"name,omitempty"`
	Phone bool   `json:"phone,omitempty"`
}

// statusFeed computes one room's status for all its subscribers on this node. It runs while there are any, and neither
// counts as a listener nor gets media.
type statusFeed struct {
	room   string
	opener quota.Key
	ctx    context.Context
	cancel context.CancelFunc

	// Guarded by Service.mu.
	subscribers map[*subscriber]struct{}
	event       []byte // the latest, or nil; never modified
}

type subscriber struct {
	grant

	waits   atomic.Bool // for the end of a pause
	changed chan struct{}
	cancel  context.CancelFunc
}

// events streams what the listen page displays as server-sent events, each a JSON object: the room's `title`, whether
// it is `live`, the codec of its `video`, and with `showSpeakers` its `speakers`. Subscribers do not count as
// listeners. While the listen link is paused, it has only `title` and `paused`. The stream ends when the token is revoked or expires.
func (s *Service) events(w http.ResponseWriter, r *http.Request) error {
	g, err := s.admitSubscriber(r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	sub := &subscriber{grant: g, changed: make(chan struct{}, 1), cancel: cancel}
	sub.waits.Store(g.paused)
	feed, err := s.subscribe(sub)
	if err != nil {
		return err
	}
	defer s.unsubscribe(feed, sub)
	defer context.AfterFunc(feed.ctx, cancel)()
	setStreamHeaders(w.Header(), "text/event-stream")
	if r.Method == http.MethodHead {
		return nil
	}
	out := endlessResponse(w)
	defer out.Done()
	repeat := time.NewTicker(repeatInterval)
	defer repeat.Stop()
	for {
		select {
		case <-sub.changed:
		case <-repeat.C:
		case <-ctx.Done():
			return nil
		}
		s.mu.Lock()
		event := feed.event
		s.mu.Unlock()
		if sub.waits.Load() {
			event = eventOf(showStatus{Title: s.titleOf(g.room), Paused: true})
		}
		if _, err := out.Write(event); err != nil || http.NewResponseController(w).Flush() != nil {
			return nil // the client has gone
		}
		out.Done() // in HTTP/2, a deadline also ends an idle response
	}
}

// subscribe adds a subscriber to its room's feed, starting that if necessary.
func (s *Service) subscribe(sub *subscriber) (*statusFeed, error) {
	key := sub.quotaKey()
	if !s.subscribers.Acquire(key, 1) {
		return nil, quotaExceeded("listen pages")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	feed := s.feeds[sub.room]
	if feed == nil || feed.ctx.Err() != nil {
		if !s.watchedRooms.Acquire(key, 1) {
			s.subscribers.Release(key, 1)
			return nil, quotaExceeded("rooms with listen pages")
		}
		feed = &statusFeed{room: sub.room, opener: key, subscribers: make(map[*subscriber]struct{})}
		feed.ctx, feed.cancel = context.WithCancel(s.ctx)
		s.feeds[sub.room] = feed
		s.cfg.Tasks.Go(func() { s.runFeed(feed) })
	}
	if feed.subscribers[sub] = struct{}{}; feed.event != nil {
		task.Wake(sub.changed)
	}
	return feed, nil
}

func (s *Service) unsubscribe(feed *statusFeed, sub *subscriber) {
	s.subscribers.Release(sub.quotaKey(), 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(feed.subscribers, sub); len(feed.subscribers) > 0 {
		return
	}
	feed.cancel()
	s.watchedRooms.Release(feed.opener, 1)
	if s.feeds[feed.room] == feed {
		delete(s.feeds, feed.room)
	}
}

func (s *Service) runFeed(feed *statusFeed) {
	defer feed.cancel() // also after a panic
	tick := time.NewTicker(statusInterval)
	defer tick.Stop()
	var live bool
	for n := 0; feed.ctx.Err() == nil; n++ {
		if n%int(recheckInterval/statusInterval) == 0 { // these may query another node
			s.recheckSubscribers(feed)
			live = s.cfg.State.CreatedAt(feed.ctx, feed.room) != 0
		}
		s.publishStatus(feed, s.statusOf(feed.room, live))
		select {
		case <-tick.C:
		case <-feed.ctx.Done():
		}
	}
}

// recheckSubscribers disconnects those whose grants have been revoked, and has those of a paused link wait. It checks
// the listen link once for all.
func (s *Service) recheckSubscribers(feed *statusFeed) {
	s.mu.Lock()
	all := slices.Collect(maps.Keys(feed.subscribers))
	s.mu.Unlock()
	refusals := make(map[credential]error)
	for _, sub := range all {
		if s.checkTenure(sub.grant) != nil { // it differs between subscribers with one credential
			sub.cancel()
			continue
		}
		c := sub.credential
		if c.isLink() {
			c.network = netip.Prefix{}
		}
		if _, checked := refusals[c]; !checked {
			refusals[c] = s.recheck(feed.ctx, sub.grant)
		}
		if paused := errors.Is(refusals[c], errPaused); refusals[c] != nil && !paused {
			sub.cancel()
		} else if sub.waits.Swap(paused) != paused {
			task.Wake(sub.changed)
		}
	}
}

func (s *Service) titleOf(name string) string {
	stored, _ := s.cfg.Catalog.Find(name)
	return cmp.Or(stored.Title, name)
}

func (s *Service) statusOf(name string, live bool) showStatus {
	status := showStatus{Title: s.titleOf(name), Live: live, Transcribes: s.cfg.Transcribes}
	st := s.stationOf(name)
	if st == nil {
		return status
	}
	status.Video = st.viewers.VideoCodec()
	speakers, shown := s.cfg.State.PublicSpeakers(name, st.voices.participants())
	status.ShowSpeakers = shown
	for _, p := range speakers {
		if p.Attributes["source"] == "phone" {
			status.Speakers = append(status.Speakers, speaker{Phone: true})
		} else {
			status.Speakers = append(status.Speakers, speaker{Name: p.Name})
		}
	}
	return status
}

func eventOf(status showStatus) []byte {
	data, _ := json.Marshal(status) // it has only strings and booleans
	return slices.Concat([]byte("data: "), data, []byte("\n\n"))
}

func (s *Service) publishStatus(feed *statusFeed, status showStatus) {
	event := eventOf(status)
	s.mu.Lock()
	defer s.mu.Unlock()
	if bytes.Equal(event, feed.event) {
		return
	}
	first := feed.event == nil
	feed.event = event
	for sub := range feed.subscribers {
		if first || !sub.waits.Load() { // even the timing of events would show who speaks when
			task.Wake(sub.changed)
		}
	}
}
