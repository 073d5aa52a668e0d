package video

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/rtcp"

	"hubbub/internal/task"
	"hubbub/sfu/sdp"
	"hubbub/sfu/worker"
)

const (
	// tickInterval is how often a worker sends the video that pacers have held back, and requests missing packets. With
	// frames every 33 ms, a shorter interval is not worth the wakeups.
	tickInterval = 5 * time.Millisecond
	// calmInterval replaces it while there is only periodic work.
	calmInterval = feedbackInterval / 2
	// burstLength is the number of video packets sent before audio gets a turn.
	burstLength = 8
)

// Client is the video state of one client: Receiver for what it publishes, Subscriber for what it receives.
type Client struct {
	*worker.Client
	Scheduler *Scheduler
	Fanout    *Fanout // the room's; set before Subscriber or an active input
	// OnLayers, if not nil, is called when the layers wanted from a source change. It must not block.
	OnLayers   func(Layers)
	Publishing atomic.Bool                // the client's video is forwarded
	scheduled  atomic.Bool                // the client is in Scheduler.clients
	deferred   atomic.Bool                // the client is in the worker's backlog
	Receiver   atomic.Pointer[Receiver]   // nil until the client has a source
	Subscriber atomic.Pointer[Subscriber] // nil until the client is in a room
}

// Configure returns the sources of an answer, reusing unchanged ones.
func (c *Client) Configure(plans []sdp.VideoSource) []*Source {
	if c.Receiver.Load() == nil && len(plans) > 0 {
		c.Receiver.Store(newReceiver(c))
	}
	if r := c.Receiver.Load(); r != nil {
		return r.configure(plans)
	}
	return nil
}

// SetPublishing sets whether the client's video is forwarded. If not, it loses its slots.
func (c *Client) SetPublishing(publishing bool) {
	if c.Publishing.Swap(publishing) && !publishing {
		if r := c.Receiver.Load(); r != nil {
			r.unpublish()
		}
	}
}

// schedule registers the client with the Scheduler until it is idle. It is cheap enough to call per packet, with any
// lock held.
func (c *Client) schedule() {
	if c.scheduled.Load() || c.scheduled.Swap(true) {
		return
	}
	c.Scheduler.add(c)
}

// hurry is like schedule, for work that should not wait for calmInterval.
func (c *Client) hurry() {
	c.schedule()
	task.Wake(c.Scheduler.wake)
}

// dispatch has queued packets sent, given the pacer's Wait: by the worker if they are due, otherwise by the Scheduler.
func (c *Client) dispatch(wait time.Duration) {
	switch {
	case wait > 0:
		c.hurry()
	case wait == 0 && !c.deferred.Swap(true):
		c.Worker.Defer(c)
	}
}

// SendDeferred implements worker.Deferred.
func (c *Client) SendDeferred(limit int) int {
	defer c.RecoverPanic()
	c.deferred.Store(false)
	v := c.Subscriber.Load()
	if v == nil {
		return 0
	}
	now := c.Worker.Now()
	sent := v.send(now, limit)
	c.dispatch(v.wait(now))
	return sent
}

// urgent reports whether the client has work that should not wait for calmInterval.
func (c *Client) urgent() bool {
	if r := c.Receiver.Load(); r != nil && r.urgent() {
		return true
	}
	v := c.Subscriber.Load()
	return v != nil && v.wait(c.Worker.Now()) >= 0
}

// Busy reports whether the client may soon need video or RTCP feedback.
func (c *Client) Busy() bool {
	select {
	case <-c.Ended:
		return false
	default:
	}
	if r := c.Receiver.Load(); r != nil && r.busy(c.Worker.Now()) {
		return true
	}
	v := c.Subscriber.Load()
	return v != nil && v.busy()
}

// Scheduler is the goroutine that sends the video that pacers have held back, and the feedback to publishers. It sends
// in small bursts so that audio is not delayed, and sleeps while all clients are idle.
type Scheduler struct {
	worker *worker.Worker
	wake   chan struct{} // capacity 1
	stop   chan struct{}
	done   sync.WaitGroup
	end    sync.Once

	mu      sync.Mutex
	clients []*Client // scheduled clients
}

// NewScheduler starts a worker's scheduler.
func NewScheduler(l *worker.Worker) *Scheduler {
	k := &Scheduler{worker: l, wake: make(chan struct{}, 1), stop: make(chan struct{})}
	k.done.Go(k.run)
	return k
}

// Close stops the goroutine. It is idempotent.
func (k *Scheduler) Close() {
	k.end.Do(func() { close(k.stop) })
	k.done.Wait()
}

func (k *Scheduler) add(c *Client) {
	k.mu.Lock()
	k.clients = append(k.clients, c)
	k.mu.Unlock()
	task.Wake(k.wake)
}

func (k *Scheduler) run() {
	timer := time.NewTimer(calmInterval)
	defer timer.Stop()
	var clients []*Client
	for {
		clear(clients) // release closed clients for GC
		clients = k.all(clients[:0])
		began := time.Now()
		k.Tick(clients...)
		k.removeIdle(clients)
		wake := k.wake
		switch {
		case len(clients) == 0:
			timer.Stop()
		case slices.ContainsFunc(clients, (*Client).urgent):
			wake = nil
			timer.Reset(tickInterval - time.Since(began))
		default:
			timer.Reset(calmInterval - time.Since(began))
		}
		select {
		case <-timer.C:
		case <-wake:
			// Under load, something is urgent all the time.
			if early := tickInterval - time.Since(began); early > 0 && len(clients) > 0 {
				time.Sleep(early)
			}
		case <-k.stop:
			return
		}
	}
}

func (k *Scheduler) all(to []*Client) []*Client {
	k.mu.Lock()
	defer k.mu.Unlock()
	return append(to, k.clients...)
}

// removeIdle unschedules idle clients.
func (k *Scheduler) removeIdle(clients []*Client) {
	for _, c := range clients {
		if c.Busy() {
			continue
		}
		k.mu.Lock()
		k.clients = slices.DeleteFunc(k.clients, func(other *Client) bool { return other == c })
		k.mu.Unlock()
		c.scheduled.Store(false)
		if c.Busy() { // work arrived since the first check
			c.schedule()
		}
	}
}

// feedback is the RTCP that is due for a client.
type feedback struct {
	client  *Client
	packets []rtcp.Packet
}

func (f feedback) send() {
	defer f.client.RecoverPanic()
	if f.client.Connected.Load() {
		// If this fails, later feedback repeats it.
		_ = f.client.Transport.SendRTCP(f.packets)
	}
}

// Tick sends the clients' due feedback and video.
func (k *Scheduler) Tick(clients ...*Client) {
	var due []feedback
	for _, c := range clients {
		if packets := k.feedback(c); len(packets) > 0 {
			due = append(due, feedback{c, packets})
		}
	}
	for batch := range slices.Chunk(due, worker.ReportBatch) {
		k.worker.Send(func() {
			for _, f := range batch {
				f.send()
			}
		})
	}
	for _, c := range clients {
		k.send(c)
	}
}

// feedback returns a client's due RTCP: feedback on published video and sender reports for its slots.
func (k *Scheduler) feedback(c *Client) (packets []rtcp.Packet) {
	defer c.RecoverPanic()
	now := k.worker.Now()
	if r := c.Receiver.Load(); r != nil {
		r.updateDemand(now)
		packets = r.appendFeedback(packets, now)
	}
	if v := c.Subscriber.Load(); v != nil {
		packets = v.tick(now, packets)
		c.Fanout.Tick(now)
	}
	return packets
}

// send sends what the client's pacer allows, one burst at a time.
func (k *Scheduler) send(c *Client) {
	defer c.RecoverPanic()
	v := c.Subscriber.Load()
	for more := v != nil && v.wait(k.worker.Now()) == 0; more; {
		k.worker.Send(func() { more = v.send(k.worker.Now(), burstLength) == burstLength })
	}
}
