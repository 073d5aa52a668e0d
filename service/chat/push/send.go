package push

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/quota"
	"hubbub/internal/redact"
	"hubbub/internal/retry"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/chat/push/webpush"
	"hubbub/service/user/privacy"
	"hubbub/service/voice/call"
)

const (
	sendTimeout      = 10 * time.Second // per request
	maxResponseBytes = 4 << 10          // bytes
	// lease covers the request and the database update of a claimed push.
	lease = time.Minute
	// claimBatch is the number of pushes claimed together. maxSending limits in-flight requests; one account or network
	// may hold as many as remain free.
	claimBatch = 50
	maxSending = 100
	// pollInterval determines how soon another node's pushes are taken over.
	pollInterval  = 5 * time.Second
	sweepInterval = time.Minute
	// Exponential backoff.
	minBackoff = 2 * time.Second
	maxBackoff = time.Hour
	busyDelay  = time.Second // retry delay when no permit is free
)

// Rate limits.
const (
	// Per device, and per push service not in browserServices.
	deviceEvery = 2 * time.Second
	deviceBurst = 30
	hostEvery   = 100 * time.Millisecond
	hostBurst   = 50
)

// browserServices are the host suffixes of the browser vendors' push services, which are not rate limited.
var browserServices = []string{
	".googleapis.com",
	".google.com",
	".push.services.mozilla.com",
	".push.apple.com",
	".notify.windows.com",
}

// rejectionLogInterval throttles the log of rejected pushes. acceptedTTL is how long an accepted push proves that the
// VAPID credentials are valid.
const (
	rejectionLogInterval = time.Hour
	acceptedTTL          = 24 * time.Hour
)

// send is the delivery loop.
func (n *Notifier) send() {
	swept := time.Now()
	for {
		wait := n.dispatch()
		if time.Since(swept) > sweepInterval {
			swept = time.Now()
			if err := n.store.Sweep(n.ctx, swept); err != nil && n.ctx.Err() == nil {
				n.Log.Debug("failed to sweep expired pushes", "err", err)
			}
		}
		timer := time.NewTimer(wait)
		select {
		case <-n.ctx.Done():
			timer.Stop()
			n.client.CloseIdleConnections()
			return
		case <-n.wake:
			timer.Stop()
		case <-timer.C:
		}
	}
}

// dispatch starts due deliveries and returns how long to sleep.
func (n *Notifier) dispatch() time.Duration {
	due, err := n.store.Next(n.ctx)
	now := time.Now()
	if err != nil || due.IsZero() {
		return pollInterval
	}
	if wait := due.Sub(now); wait > 0 {
		return min(wait, pollInterval)
	}
	claimed, err := n.store.Claim(n.ctx, now, now.Add(lease), claimBatch)
	if err != nil {
		return pollInterval
	}
	for _, p := range claimed {
		quotaKey := quota.Key{User: p.User}
		quotaKey.Network, _ = netip.ParsePrefix(p.Network) // empty if unknown
		if !n.permits.Acquire(quotaKey, 1) {
			n.settle(n.ctx, p, outcome{retry: busyDelay})
			continue
		}
		n.Tasks.Go(func() {
			defer n.permits.Release(quotaKey, 1)
			ctx, cancel := context.WithTimeout(n.ctx, lease/2)
			defer cancel()
			n.settle(n.ctx, p, n.deliver(ctx, p))
		})
	}
	return 0
}

// outcome is a delivery result. The zero value means the push is no longer needed.
type outcome struct {
	sent  bool
	gone  bool          // the subscription has expired
	retry time.Duration // delay before the next attempt; 0 for none
	err   error
}

// settle persists and counts an outcome.
func (n *Notifier) settle(ctx context.Context, p pushdb.Push, o outcome) {
	result := "dropped"
	var err error
	due := time.Now().Add(o.retry)
	switch {
	case o.sent:
		result, err = "sent", n.store.Sent(ctx, p)
	case o.gone:
		result, err = "gone", n.store.Gone(ctx, p.Subscription)
	case o.retry > 0 && due.Before(p.Until):
		result, err = "retried", n.store.Retry(ctx, p, due)
	default:
		if o.err != nil {
			result = "failed"
		}
		err = n.store.Drop(ctx, p)
	}
	n.Counts.WithLabelValues(result).Inc()
	if err = errors.Join(o.err, err); err != nil && n.ctx.Err() == nil {
		n.Log.Debug("push", "result", result, "device", p.Device, "err", err)
	}
}

// deliver sends a push if it is still needed.
func (n *Notifier) deliver(ctx context.Context, p pushdb.Push) outcome {
	wanted, err := n.isWanted(ctx, p)
	if err != nil {
		return outcome{retry: backoff(p.Attempts), err: err}
	}
	if !wanted && p.Over != pushdb.Corrected {
		return outcome{}
	}
	if !wanted && n.mayClose(p) { // nothing is left to show; other devices get the correction, and replace the text
		p.Over = overRead
	}
	endpoint, err := url.Parse(p.Endpoint)
	if err != nil {
		return outcome{err: err}
	}
	if wait := n.admit(p, endpoint.Hostname()); wait > 0 {
		return outcome{retry: wait}
	}
	return n.request(ctx, p)
}

// isWanted reports whether a push is still relevant to its recipient.
func (n *Notifier) isWanted(ctx context.Context, p pushdb.Push) (bool, error) {
	switch {
	case p.Over == overRead:
		return n.mayClose(p), nil
	case p.Over != "" && p.Over != pushdb.Corrected || p.Call != "":
		return true, nil
	}
	who := identity.Member(identity.User{ID: p.User, Name: p.Name}, p.Device, p.Moderates)
	c, allowed, err := n.Conversations.View(ctx, who, p.Conversation)
	if err != nil {
		return false, err
	}
	if !allowed || !hasUnread(c, p) {
		return false, nil
	}
	if blocked, err := n.Conversations.IsAllBlocked(ctx, who, c); blocked || err != nil {
		return false, err
	}
	if p.Over == pushdb.Corrected { // the device shows it already
		return true, nil
	}
	if n.Privacy.Status(p.User) == privacy.DoNotDisturb {
		return false, nil
	}
	quiet, err := n.store.Quiet(ctx, p.User)
	if err != nil {
		return false, err
	}
	return !isQuiet(quiet, time.Now()) && !n.isViewing(ctx, p.User, p.Conversation), nil
}

// overRead dismisses a conversation's notification.
const overRead = "read"

// mayClose is false for Apple, which ends subscriptions whose pushes show nothing.
func (n *Notifier) mayClose(p pushdb.Push) bool {
	return !strings.Contains(p.Endpoint, ".push.apple.com/")
}

// hasUnread reports whether the push covers unread messages that match the user's notification setting. Deleted
// messages do not count.
func hasUnread(c postdb.Conversation, p pushdb.Push) bool {
	if c.Read >= p.Seq && c.EditMentions == 0 {
		return false
	}
	switch c.Notify {
	case postdb.NotifyAll:
		return c.Unread > 0
	case postdb.NotifyMentions:
		return c.Mentions > 0
	case postdb.NotifyNothing:
	}
	return false
}

// admit applies the device and service rate limits and returns the time to wait. Calls are limited separately, so that
// messages cannot delay them.
func (n *Notifier) admit(p pushdb.Push, host string) time.Duration {
	wait, service := time.Duration(0), host
	if p.Call == "" && p.Over == "" {
		if n.devices.Admit(time.Now(), p.Device) > 0 {
			wait = deviceEvery
		}
	} else {
		service = "calls at " + host
	}
	for _, known := range browserServices {
		if strings.HasSuffix(host, known) {
			return wait
		}
	}
	if n.hosts.Admit(time.Now(), service) > 0 {
		return max(wait, hostEvery)
	}
	return wait
}

// payload is the JSON body of a push.
type payload struct {
	Conversation string `json:"conversation,omitempty"`
	Seq          int    `json:"seq,omitempty"`
	Call         string `json:"call,omitempty"`
	Ring         string `json:"ring,omitempty"`
	ExpiresAt    int64  `json:"expiresAt,omitempty"`
	Over         string `json:"over,omitempty"`
	// Quietly updates an existing notification without alerting.
	Quietly bool `json:"quietly,omitempty"`
}

func payloadOf(p pushdb.Push) payload {
	c := payload{Seq: p.Seq, Call: p.Call, Over: p.Over}
	if p.Over == pushdb.Corrected {
		c.Over, c.Quietly = "", true
	}
	if p.Call == "" {
		c.Conversation = p.Conversation.String()
	} else if p.Over == "" {
		c.ExpiresAt = p.Until.UnixMilli()
	}
	if call.IsRing(p.Call) {
		c.Call, c.Ring = "", p.Call
	}
	return c
}

// topic returns the opaque Topic header, by which a push replaces an earlier one for the same conversation or call.
func topic(p pushdb.Push) string {
	sum := sha256.Sum256(append([]byte(p.Conversation.String()+"\x00"+p.Call+"\x00"), p.Secret...))
	return base64.RawURLEncoding.EncodeToString(sum[:24])
}

// request sends a push to its push service.
func (n *Notifier) request(ctx context.Context, p pushdb.Push) outcome {
	text, err := json.Marshal(payloadOf(p))
	if err != nil {
		return outcome{err: err}
	}
	signer, err := n.loadSigner(ctx)
	if err != nil {
		return outcome{retry: backoff(p.Attempts), err: err}
	}
	now := time.Now()
	r, err := signer.NewRequest(ctx, webpush.Message{
		Endpoint: p.Endpoint,
		Contact:  n.contact(),
		To:       webpush.Keys{Public: p.Key, Secret: p.Secret},
		Payload:  text,
		TTL:      max(p.Until.Sub(now), time.Second),
		Topic:    topic(p),
	}, now)
	if err != nil {
		return outcome{err: redact.Error(err)}
	}
	resp, err := n.client.Do(r)
	if err != nil {
		return outcome{retry: backoff(p.Attempts), err: redact.Error(err)} // the endpoint's path is a credential
	}
	defer resp.Body.Close()            //nolint:errcheck // nothing depends on it
	reason, _ := io.ReadAll(resp.Body) // drained for connection reuse
	host := r.URL.Host
	switch status := resp.StatusCode; {
	case status >= 200 && status < 300:
		n.lastAccepted.Add(host, now)
		return outcome{sent: true}
	case status == http.StatusNotFound || status == http.StatusGone:
		return outcome{gone: true}
	// Windows' service throttles by 406 (Microsoft, "Push notification service request and response
	// headers").
	case status == http.StatusTooManyRequests || status == http.StatusNotAcceptable || status >= 500:
		return outcome{
			retry: max(backoff(p.Attempts), retry.After(resp.Header, time.Now(), maxBackoff)),
			err:   fmt.Errorf("push service responded %s", resp.Status),
		}
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		// If the service accepts other pushes, this browser subscribed with another key and must resubscribe. Otherwise
		// our credentials are at fault, so keep the subscription.
		if last, known := n.lastAccepted.Get(host); known && now.Sub(last) < acceptedTTL {
			return outcome{gone: true}
		}
	}
	if last, known := n.lastRejected.Get(host); !known || now.Sub(last) >= rejectionLogInterval {
		n.lastRejected.Add(host, now)
		n.Log.Warn("push service rejected notification", "service", host, "status", resp.Status,
			"reason", string(reason[:min(len(reason), 200)]))
	}
	return outcome{err: fmt.Errorf("push rejected: %s", resp.Status)}
}

// backoff returns the delay before the next attempt.
func backoff(attempts int) time.Duration {
	return retry.Jitter(retry.Backoff(attempts, minBackoff, maxBackoff))
}
