package worker

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/internal/task"
	"hubbub/sfu/metrics"
	"hubbub/sfu/port"
	"hubbub/sfu/transport"
)

const (
	// reportInterval is the receiver report interval. Browsers derive RTT and loss from these reports.
	reportInterval = time.Second
	// ReportBatch is the number of clients sent RTCP before queued audio gets a turn.
	ReportBatch = 16
)

// Group holds what all workers of a node share: the clock and the stream ID counter.
type Group struct {
	Epoch   time.Time
	Now     func() time.Duration // time since Epoch
	Streams atomic.Uint64        // last stream ID assigned
	// Overloaded counts the workers that are near saturation.
	Overloaded atomic.Int32
}

// WallClock converts a time on the workers' clock to wall time.
func (g *Group) WallClock(now time.Duration) time.Time { return g.Epoch.Add(now) }

// Worker is one media port and its clients. Only the holder of mu may send. That is usually the port's read goroutine,
// which forwards inline to save a goroutine switch per packet. Packets from other workers are sent by the worker's own
// goroutine.
type Worker struct {
	*Group
	Counters metrics.Worker
	Port     *port.Port
	Opener   transport.Opener // opens the clients' transports
	// ManualReports is for tests, which set it before the first client and call Report themselves.
	ManualReports bool

	reports    *time.Timer // armed while there are clients
	load       loadMeter
	audioQueue Queue
	backlog    backlog

	entered atomic.Int32  // goroutines between Enter and Leave
	wake    chan struct{} // capacity 1; wakes the worker's goroutine to drain the queue
	stop    chan struct{}
	done    sync.WaitGroup

	mu     sync.Mutex
	closed bool // guarded by mu

	// clients has its own lock, so that a join to a large room need not wait for a whole fan-out under mu.
	clientsMu sync.Mutex
	clients   map[*Client]struct{}
}

// Queue holds a worker's audio, which has priority over all other packets. Its methods, except Ready, are called with
// the worker locked.
type Queue interface {
	// Ready reports whether packets are queued.
	Ready() bool
	// Send sends one burst. Flushed is called once the kernel has taken it.
	Send()
	Flushed()
}

// Config configures a Worker.
type Config struct {
	Group      *Group
	Addresses  port.Addresses
	Number     int // port number; 0: any free port
	AudioQueue Queue
	Logger     *slog.Logger
	// OpenTransports selects the transport implementation and starts reading the port.
	OpenTransports func(*port.Port) (transport.Opener, error)
}

// Open starts a worker.
func Open(c Config) (*Worker, error) {
	l := &Worker{
		Group: c.Group, audioQueue: c.AudioQueue,
		wake: make(chan struct{}, 1), stop: make(chan struct{}), clients: make(map[*Client]struct{}),
	}
	var err error
	l.Port, err = port.Open(
		port.Config{Addresses: c.Addresses, Number: c.Number, Counters: &l.Counters, Sender: l, Logger: c.Logger},
	)
	if err != nil {
		return nil, err
	}
	if l.Opener, err = c.OpenTransports(l.Port); err != nil {
		return nil, errors.Join(fmt.Errorf("open media worker: %w", err), l.Port.Close())
	}
	l.reports = time.NewTimer(reportInterval)
	l.reports.Stop()
	l.done.Go(l.run)
	return l, nil
}

// Close stops the goroutine and closes the port. The worker must not be used afterwards.
func (l *Worker) Close() error {
	close(l.stop)
	l.done.Wait()
	l.Do(func() { l.closed = true })
	return l.Opener.Close()
}

// AddClient adds a client to the worker.
func (l *Worker) AddClient(c *Client) {
	l.Counters.Peers.Add(1)
	l.clientsMu.Lock()
	defer l.clientsMu.Unlock()
	l.clients[c] = struct{}{}
	if len(l.clients) == 1 && !l.ManualReports {
		l.reports.Reset(task.UntilTick(reportInterval))
	}
}

// RemoveClient removes a client. It gets no reports after this returns.
func (l *Worker) RemoveClient(c *Client) {
	l.Do(func() {
		l.clientsMu.Lock()
		defer l.clientsMu.Unlock()
		delete(l.clients, c)
	})
	l.Counters.Peers.Add(-1)
}

func (l *Worker) has(c *Client) bool {
	l.clientsMu.Lock()
	defer l.clientsMu.Unlock()
	_, has := l.clients[c]
	return has
}

// Notify ensures that the queue is drained soon. Call it after enqueueing.
func (l *Worker) Notify() {
	if l.entered.Load() == 0 {
		task.Wake(l.wake)
	}
}

// Enter marks the start of handling received datagrams. What is queued until Leave is sent by that call, without waking
// the worker's goroutine.
func (l *Worker) Enter() (began time.Duration) {
	l.entered.Add(1)
	return l.Now()
}

// Leave ends an Enter and sends one burst of queued audio and one of deferred packets. The worker's goroutine sends the
// rest, or all of it if the lock is contended.
func (l *Worker) Leave(began time.Duration) {
	if l.ready() && l.mu.TryLock() {
		l.burst(l.sendBacklog)
		l.mu.Unlock()
	}
	l.entered.Add(-1)
	l.worked(began)
	if l.ready() {
		task.Wake(l.wake)
	}
}

func (l *Worker) ready() bool { return l.audioQueue.Ready() || l.backlog.ready() }

// Do runs f with the worker locked, unless it is closed. f must not block or call Do.
func (l *Worker) Do(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.closed {
		f()
	}
}

// Send sends a burst of queued audio, then runs f with the worker locked and its packets batched.
func (l *Worker) Send(f func()) { l.Do(func() { l.burst(f) }) }

func (l *Worker) run() {
	defer l.reports.Stop()
	for {
		select {
		case <-l.wake:
			l.mu.Lock()
			began := l.Now()
			l.burst(l.sendBacklog)
			l.mu.Unlock()
			l.worked(began)
			if l.ready() {
				task.Wake(l.wake)
			}
		case <-l.reports.C:
			began := l.Now()
			l.Report()
			l.worked(began)
			l.scheduleReport()
		case <-l.stop:
			return
		}
	}
}

// scheduleReport lets a worker without clients sleep, once it has noticed the end of an overload.
func (l *Worker) scheduleReport() {
	l.clientsMu.Lock()
	defer l.clientsMu.Unlock()
	if len(l.clients) > 0 || l.Counters.Overloaded.Load() {
		l.reports.Reset(task.UntilTick(reportInterval))
	}
}

// burst sends queued audio, followed by the packets of then, in as few system calls as possible. It never waits for more.
func (l *Worker) burst(then func()) {
	l.Port.Begin()
	defer l.audioQueue.Flushed()
	defer l.Port.Flush()
	l.audioQueue.Send()
	then()
}

// Report sends all clients their RTCP reports. It runs once a second and unlocks between batches, so audio waits for
// one batch at most.
func (l *Worker) Report() {
	l.Port.Gate.Tick()
	l.clientsMu.Lock()
	clients := slices.Collect(maps.Keys(l.clients))
	l.clientsMu.Unlock()
	for batch := range slices.Chunk(clients, ReportBatch) {
		l.Send(func() {
			now := l.Now()
			for _, c := range batch {
				if l.has(c) { // not removed meanwhile
					c.report(now)
				}
			}
		})
		for _, c := range batch {
			c.Transport.Tick() // unlocked: transports take the worker's lock after their own
		}
	}
}
