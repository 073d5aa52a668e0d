package push

import (
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"hubbub/api/caller"
	"hubbub/api/endpoint"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/chat/push/webpush"
	"hubbub/service/voice/call"
)

// maxEndpoint is the maximum endpoint URL length in bytes. Real ones have up to 700.
const maxEndpoint = 2000

// Another of the user's devices changed the quiet hours.
const noticeQuiet wire.Notice[quietEvent] = "quiet_hours"

// forDevice wraps a method that requires a signed-in device.
func (n *Notifier) forDevice(c caller.Caller, f func() (any, error)) (caller.Continuation, error) {
	if wait := n.changes.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	if webpush.IsContact(c.Origin) {
		n.origin.Store(&c.Origin)
	}
	return func() (any, error) {
		result, err := f()
		switch {
		case errors.Is(err, pushdb.ErrNotFound):
			return nil, wire.Unauthorized("this device is signed out")
		case errors.Is(err, storage.ErrUnavailable):
			return nil, wire.Unavailable("database unavailable")
		}
		return result, err
	}, nil
}

// settingsResult is a NotificationSettings of the protocol: the push settings of the caller's device.
type settingsResult struct {
	// The VAPID public key (`applicationServerKey`), in base64url.
	Key string `json:"key"`
	// Whether this device has a push subscription.
	Subscribed bool         `json:"subscribed"`
	Quiet      *quietObject `json:"quiet,omitempty"`
}

// settings returns the device's push subscription status and the account's quiet hours.
func (n *Notifier) settings(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return n.forDevice(c, func() (any, error) {
		signer, err := n.loadSigner(ctx)
		if err != nil {
			return nil, err
		}
		subscribed, quiet, err := n.store.Settings(ctx, c.User.ID, c.Device)
		return settingsResult{signer.PublicKey(), subscribed, (*quietObject)(quiet)}, err
	})
}

// subscribeParams are the JSON of a browser's PushSubscription.
type subscribeParams struct {
	// The push service URL for this device.
	Endpoint string   `json:"endpoint"`
	Keys     pushKeys `json:"keys"`
}

// pushKeys are the keys of a push subscription, in base64url.
type pushKeys struct {
	Public string `json:"p256dh"`
	Secret string `json:"auth"`
}

// subscribe enables Web Push for the caller's device, replacing its previous subscription.
func (n *Notifier) subscribe(ctx context.Context, c caller.Caller, in subscribeParams) (caller.Continuation, error) {
	to, err := decodeKeys(in.Keys)
	if err != nil {
		return nil, wire.Invalid("keys: %s", err)
	}
	if len(in.Endpoint) > maxEndpoint {
		return nil, wire.Invalid("endpoint is %d bytes, maximum is %d", len(in.Endpoint), maxEndpoint)
	}
	u, err := url.Parse(in.Endpoint)
	if err != nil {
		return nil, wire.Invalid("endpoint is not a valid URL")
	}
	if err := n.options.Check(u); err != nil {
		return nil, wire.Invalid("endpoint: %s", err)
	}
	sub := pushdb.Subscription{Device: c.Device, Endpoint: in.Endpoint, Key: to.Public, Secret: to.Secret}
	if c.QuotaKey.Network.IsValid() {
		sub.Network = c.QuotaKey.Network.String()
	}
	return n.forDevice(c, func() (any, error) { return struct{}{}, n.store.Subscribe(ctx, sub, c.Received) })
}

func decodeKeys(texts pushKeys) (to webpush.Keys, err error) {
	if to.Public, err = base64.RawURLEncoding.DecodeString(texts.Public); err != nil {
		return to, errors.New("p256dh is not base64url")
	}
	if to.Secret, err = base64.RawURLEncoding.DecodeString(texts.Secret); err != nil {
		return to, errors.New("auth is not base64url")
	}
	return to, to.Check()
}

// unsubscribe disables Web Push for the caller's device.
func (n *Notifier) unsubscribe(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return n.forDevice(c, func() (any, error) { return struct{}{}, n.store.Unsubscribe(ctx, c.Device) })
}

type quietParams struct {
	// Null disables quiet hours.
	Quiet *quietObject `json:"quiet,omitempty"`
}

type quietEvent struct {
	// Null if quiet hours are disabled.
	Quiet *quietObject `json:"quiet"`
}

// setQuiet sets the hours during which the account's devices get no notifications.
func (n *Notifier) setQuiet(ctx context.Context, c caller.Caller, in quietParams) (caller.Continuation, error) {
	if in.Quiet != nil {
		if err := checkQuiet(*in.Quiet); err != nil {
			return nil, err
		}
	}
	return n.forDevice(c, func() (any, error) {
		if err := n.store.SetQuiet(ctx, c.User.ID, (*pushdb.Quiet)(in.Quiet)); err != nil {
			return nil, err
		}
		n.Conversations.NotifyUser(c.User.ID, c.Session, noticeQuiet.Frame(quietEvent(in)))
		return struct{}{}, nil
	})
}

type toldParams struct {
	Conversation string `json:"conversation"`
	// The newest message that the user was notified of.
	Seq int `json:"seq"`
	// The user is using this device, so that their other devices need not notify them either.
	Active bool `json:"active,omitempty"`
}

type toldEvent struct {
	Conversation string `json:"conversation"`
	// The newest message that the user was notified of.
	Seq int `json:"seq"`
}

// The device that the user is using has notified them of a conversation.
const noticeTold wire.Notice[toldEvent] = "told"

// told reports that this device has already notified its user of a conversation and needs no push. It may be sent as a
// JSON-RPC notification.
func (n *Notifier) told(_ context.Context, c caller.Caller, in toldParams) (caller.Continuation, error) {
	id, ok := postdb.ParseID(in.Conversation)
	if !ok {
		return nil, wire.NotFound("no such conversation")
	}
	return n.forDevice(c, func() (any, error) {
		n.acknowledge(c.Device, id, in.Seq)
		if in.Active {
			n.enqueue(func(ctx context.Context) (bool, error) {
				return false, n.store.Withdraw(ctx, c.User.ID, id, in.Seq)
			})
			n.Conversations.NotifyUser(c.User.ID, c.Session, noticeTold.Frame(toldEvent{in.Conversation, in.Seq}))
		}
		return struct{}{}, nil
	})
}

// acknowledge removes a device's pending and shown pushes for a conversation up to seq.
func (n *Notifier) acknowledge(device string, id postdb.ID, seq int) {
	// Queued behind the message's own event, which may not be persisted yet.
	n.enqueue(func(ctx context.Context) (bool, error) { return false, n.store.Acknowledge(ctx, device, id, seq) })
}

// Endpoints returns the HTTP endpoints that the service worker uses to fetch and dismiss notifications.
func (n *Notifier) Endpoints() []endpoint.Endpoint {
	return []endpoint.Endpoint{
		endpoint.Of[struct{}, conversation.Digest](
			"GET /v1/notifications/conversations/{id}",
			policy.UseAccount,
			n.showConversation,
		),
		endpoint.Of[dismissQuery, struct{}](
			"POST /v1/notifications/conversations/{id}/told",
			policy.UseAccount,
			n.dismiss,
		),
		endpoint.Of[struct{}, call.Result]("GET /v1/notifications/calls/{id}", policy.UseAccount, n.showCall),
		endpoint.Of[struct{}, call.Result](
			"POST /v1/notifications/calls/{id}/decline",
			policy.UseAccount,
			n.declineCall,
		),
		endpoint.Of[struct{}, call.RingResult]("GET /v1/notifications/rings/{id}", policy.UseAccount, n.showRing),
		endpoint.Of[struct{}, call.RingResult](
			"POST /v1/notifications/rings/{id}/decline",
			policy.UseAccount,
			n.declineRing,
		),
	}
}

// routes describes the endpoints.
func (n *Notifier) routes() []wire.Route {
	var all []wire.Route
	for _, e := range n.Endpoints() {
		all = append(all, e.Route)
	}
	return all
}

// showConversation returns the notification content for a conversation.
func (n *Notifier) showConversation(ctx context.Context, who identity.Identity, r *http.Request) (any, error) {
	id, ok := postdb.ParseID(r.PathValue("id"))
	if !ok {
		return nil, wire.NotFound("no such conversation")
	}
	return n.Conversations.UnreadDigest(ctx, who, id)
}

type dismissQuery struct {
	// The newest message that the notification showed.
	Seq int `json:"seq"`
}

// dismiss records that a notification was dismissed. The device gets no push when its messages are read elsewhere.
func (n *Notifier) dismiss(_ context.Context, who identity.Identity, r *http.Request) (any, error) {
	id, ok := postdb.ParseID(r.PathValue("id"))
	if !ok {
		return nil, wire.NotFound("no such conversation")
	}
	seq, err := strconv.Atoi(r.URL.Query().Get("seq"))
	if err != nil {
		return nil, wire.Invalid("seq is not a number")
	}
	n.acknowledge(who.Device, id, wire.Position(seq))
	return struct{}{}, nil
}

// showCall returns the state of a call.
func (n *Notifier) showCall(ctx context.Context, who identity.Identity, r *http.Request) (any, error) {
	return n.Calls.Find(ctx, who.User.ID, r.PathValue("id"))
}

// showRing returns the state of a ring.
func (n *Notifier) showRing(ctx context.Context, who identity.Identity, r *http.Request) (any, error) {
	return n.Rings.Find(ctx, who.User.ID, r.PathValue("id"))
}

// declineRing declines a ring.
func (n *Notifier) declineRing(ctx context.Context, who identity.Identity, r *http.Request) (any, error) {
	return n.Rings.Stop(ctx, who.User.ID, r.PathValue("id"))
}

// declineCall declines a ringing call.
func (n *Notifier) declineCall(ctx context.Context, who identity.Identity, r *http.Request) (any, error) {
	return n.Calls.Decline(ctx, who.User.ID, r.PathValue("id"), time.Now())
}
