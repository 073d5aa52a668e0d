package webhook

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"hubbub/internal/redact"
	"hubbub/internal/retry"
	"hubbub/internal/safehttp"
	"hubbub/internal/task"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	// writeTimeout limits a transaction. retryInterval applies while the database is unavailable.
	writeTimeout  = 10 * time.Second
	retryInterval = time.Second
	// sendTimeout is for one request, as the specification recommends.
	sendTimeout      = 15 * time.Second
	maxResponseBytes = 4 << 10 // bytes
	// lease covers one event's request and database update.
	lease = 45 * time.Second
	// maxConcurrent limits a node's requests to a receiver, one per subject. Retries get at most maxConcurrentRetries,
	// so that events which keep timing out cannot delay other subjects.
	maxConcurrent        = 8
	maxConcurrentRetries = 4
	// maxTurn is how long a busy queue may occupy one of them before the others get a turn.
	maxTurn = 5 * time.Second
	// pollInterval determines how soon another node's queues are taken over. busyDelay applies while all due queues are
	// being sent.
	pollInterval = 5 * time.Second
	busyDelay    = 50 * time.Millisecond
	// Exponential backoff.
	minBackoff = 5 * time.Second
	maxBackoff = 15 * time.Minute
	// maxRetryAfter caps Retry-After.
	maxRetryAfter = time.Hour
	// releaseTimeout limits releasing a claim during shutdown.
	releaseTimeout = time.Second
)

// receiver sends events to one receiver.
type receiver struct {
	Receiver

	hooks     *Hooks
	client    *http.Client
	signers   atomic.Pointer[[]*standardwebhooks.Webhook]
	wake      chan struct{} // signaled when an event may be due
	sending   atomic.Int32
	retrying  atomic.Int32 // of those that are sending
	confirmed atomic.Bool  // a successful delivery is recorded in the database
	pauses    atomic.Int64 // pauses requested from this node
	failing   atomic.Bool  // the last request failed
}

func newReceiver(h *Hooks, r Receiver) *receiver {
	to := &receiver{Receiver: r, hooks: h, wake: make(chan struct{}, 1)}
	// The operator configured this host, so it is exempt from SSRF protection.
	to.client = safehttp.NewClient(
		safehttp.Options{Timeout: sendTimeout, MaxBytes: maxResponseBytes, Allowed: safehttp.Hosts{r.host()}},
	)
	if h.Transport != nil {
		to.client.Transport = h.Transport
	}
	to.sign(r.Secrets)
	return to
}

func (r *receiver) endpoint() webhookdb.Endpoint {
	return webhookdb.Endpoint{Receiver: r.Name, URL: r.URL}
}

// sign replaces the receiver's signing secrets.
func (r *receiver) sign(with []Secret) {
	signers := make([]*standardwebhooks.Webhook, len(with))
	for i, s := range with {
		var err error
		if signers[i], err = standardwebhooks.NewWebhookRaw(s.Key); err != nil {
			panic(err) // the secret is empty, which its UnmarshalText refuses
		}
	}
	r.signers.Store(&signers)
}

// SetSecrets rotates secrets. Receivers without a new one keep theirs.
func (h *Hooks) SetSecrets(secrets []Secret) {
	for _, r := range h.receivers {
		theirs := slices.DeleteFunc(slices.Clone(secrets), func(s Secret) bool { return s.Receiver != r.Name })
		if len(theirs) > 0 {
			r.sign(theirs)
		}
	}
}

// run is the delivery loop.
func (r *receiver) run() {
	for {
		timer := time.NewTimer(r.dispatch())
		select {
		case <-r.hooks.ctx.Done():
			timer.Stop()
			r.client.CloseIdleConnections()
			return
		case <-r.wake:
			timer.Stop()
		case <-timer.C:
		}
	}
}

// dispatch starts due deliveries and returns how long to sleep.
func (r *receiver) dispatch() time.Duration {
	h := r.hooks
	if h.isGone(r.Receiver) {
		return pollInterval
	}
	pauses := r.pauses.Load()
	status, err := h.store.Status(h.ctx, r.endpoint())
	if err != nil {
		return pollInterval
	}
	if wait := time.Until(status.PausedUntil); wait > 0 {
		return min(wait, pollInterval)
	}
	free := func() int { return maxConcurrent - int(r.sending.Load()) }
	retries := r.begin(webhookdb.LaterAttempt, min(free(), maxConcurrentRetries-int(r.retrying.Load())), pauses)
	return min(retries, r.begin(webhookdb.FirstAttempt, free(), pauses))
}

// begin starts sending from up to limit queues that are due, and returns when to look again.
func (r *receiver) begin(which webhookdb.Attempt, limit int, pauses int64) time.Duration {
	if limit <= 0 {
		return pollInterval // the end of a request wakes the loop
	}
	h := r.hooks
	due, err := h.store.Next(h.ctx, r.Name, which)
	now := time.Now()
	if err != nil || due.IsZero() {
		return pollInterval
	}
	if wait := due.Sub(now); wait > 0 {
		return min(wait, pollInterval)
	}
	// Not canceled midway: claims that were committed must be served or released.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(h.ctx), writeTimeout)
	defer cancel()
	claims, err := h.store.Claim(ctx, r.Name, rand.Text(), which, now, now.Add(lease), limit)
	if err != nil {
		return retryInterval
	}
	for _, c := range claims {
		r.sending.Add(1)
		if which == webhookdb.LaterAttempt {
			r.retrying.Add(1)
		}
		h.tasks.Go(func() {
			defer task.Wake(r.wake)
			defer r.sending.Add(-1)
			if which == webhookdb.LaterAttempt {
				defer r.retrying.Add(-1)
			}
			if err := r.serve(c, pauses); err != nil && h.ctx.Err() == nil {
				h.Log.Debug("webhook", "receiver", r.Name, "about", c.Subject, "err", err)
			}
		})
	}
	return busyDelay
}

// serve sends the events of a queue in order, until it is empty, a request fails, its turn is over,
// or the receiver asks for a pause. pauses is r.pauses at a time when the receiver was not paused.
func (r *receiver) serve(c webhookdb.Claim, pauses int64) error {
	h, ctx, began := r.hooks, context.WithoutCancel(r.hooks.ctx), time.Now()
	var delivered *webhookdb.Event
	for {
		now := time.Now()
		next, err := h.store.Advance(ctx, c, delivered, now, now.Add(lease))
		if err != nil || next == nil {
			return err
		}
		if h.ctx.Err() != nil || r.pauses.Load() != pauses || delivered != nil && now.Sub(began) >= maxTurn {
			return r.release(c)
		}
		o := r.send(*next)
		if o.err != nil && h.ctx.Err() != nil {
			return r.release(c)
		}
		r.report(o)
		switch {
		case o.gone:
			return errors.Join(h.disable(r.Receiver), r.release(c))
		case o.err != nil:
			if o.pause > 0 {
				err = h.store.Pause(ctx, r.endpoint(), time.Now().Add(o.pause))
				r.pauses.Add(1)
			}
			return errors.Join(o.err, err, h.store.Retry(ctx, c,
				time.Now().Add(max(retry.Jitter(retry.Backoff(c.Attempts+1, minBackoff, maxBackoff)), o.retryAfter)),
				o.err.Error()))
		case !r.confirmed.Load():
			r.confirmed.Store(h.store.Confirm(ctx, r.endpoint()) == nil)
		}
		delivered, c.Attempts = next, 0
	}
}

// release returns a claimed queue for another node or the next run.
func (r *receiver) release(c webhookdb.Claim) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.hooks.ctx), releaseTimeout)
	defer cancel()
	return r.hooks.store.Release(ctx, c, time.Now())
}

// outcome is a delivery result. The zero value is success.
type outcome struct {
	err        error
	gone       bool          // 410 Gone
	retryAfter time.Duration // for this event
	pause      time.Duration // for all events of the receiver
}

// report counts an outcome and logs transitions between failure and success.
func (r *receiver) report(o outcome) {
	result := "taken"
	if o.err != nil {
		result = "retried"
	}
	if o.gone {
		result = "gone"
	}
	r.hooks.counts.WithLabelValues(r.Name, result).Inc()
	if failed := o.err != nil; r.failing.Swap(failed) != failed && !o.gone {
		if failed {
			r.hooks.Log.Warn("webhook delivery failed, retrying for up to a day", "receiver", r.Name, "err", o.err)
		} else {
			r.hooks.Log.Info("webhook delivery succeeded again", "receiver", r.Name)
		}
	}
}

// send sends an event once.
func (r *receiver) send(e webhookdb.Event) (o outcome) {
	request, err := r.request(r.hooks.ctx, e, time.Now())
	if err != nil {
		return outcome{err: redact.Error(err)}
	}
	resp, err := r.client.Do(request)
	if err != nil {
		return outcome{err: redact.Error(err)}
	}
	defer resp.Body.Close()               //nolint:errcheck // nothing depends on it
	_, _ = io.Copy(io.Discard, resp.Body) // drained for connection reuse
	switch status := resp.StatusCode; {
	case status >= 200 && status < 300:
		return outcome{}
	case status == http.StatusGone:
		return outcome{gone: true, err: errors.New("receiver responded 410 Gone")}
	default:
		// Not resp.Status: the reason phrase may echo the URL.
		err := fmt.Errorf("receiver responded %d %s", status, http.StatusText(status))
		wait := retry.After(resp.Header, time.Now(), maxRetryAfter)
		return outcome{err: err, retryAfter: wait, pause: pauseAfter(status, wait)}
	}
}

// pauseAfter returns how long no event at all is sent after a response. These statuses are about the
// receiver's load rather than the event: see "Delivery success and failure" of the specification,
// and RFC 9110, section 15.6.4.
func pauseAfter(status int, retryAfter time.Duration) time.Duration {
	switch status {
	case http.StatusTooManyRequests:
		return cmp.Or(retryAfter, minBackoff)
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return retryAfter
	default:
		return 0
	}
}

// request makes and signs a request, see "Webhook headers" of the specification.
func (r *receiver) request(ctx context.Context, e webhookdb.Event, now time.Time) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.URL, strings.NewReader(e.Body))
	if err != nil {
		return nil, err
	}
	var signatures []string
	for _, signer := range *r.signers.Load() {
		signature, err := signer.Sign(e.ID, now, []byte(e.Body))
		if err != nil {
			return nil, fmt.Errorf("sign an event: %w", err)
		}
		signatures = append(signatures, signature)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "Hubbub")
	request.Header.Set(standardwebhooks.HeaderWebhookID, e.ID)
	request.Header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	request.Header.Set(standardwebhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
	return request, nil
}

// disable stops deliveries to a receiver that responded 410.
func (h *Hooks) disable(r Receiver) error {
	h.mu.Lock()
	if h.gone == nil {
		h.gone = make(map[string]string)
	}
	h.gone[r.Name] = r.URL
	h.mu.Unlock()
	h.Log.Warn("webhook receiver disabled (410 Gone)", "receiver", r.Name, "hint", "hubbub webhooks retry "+r.Name)
	return h.store.Gone(context.WithoutCancel(h.ctx), r.Name, r.URL)
}

// enable resumes deliveries to a disabled receiver.
func (h *Hooks) enable(receiver string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.gone, receiver)
}
