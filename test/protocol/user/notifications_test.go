package user

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/pushservice"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// push is a Web Push payload.
type push struct {
	Conversation string `json:"conversation"`
	Seq          int    `json:"seq"`
	Call         string `json:"call"`
	Ring         string `json:"ring"`
	ExpiresAt    int64  `json:"expiresAt"`
	Over         string `json:"over"`
	Quietly      bool   `json:"quietly"`
}

// pushServer is a server with a fake push service, for users who are offline.
type pushServer struct {
	*accountServer

	push *pushservice.Receiver
}

// servePush starts a pushServer. refusal returns the push service's error status for a path, or 0.
func servePush(t *testing.T, refusal func(path string) int) *pushServer {
	t.Helper()
	service := pushservice.New(t, refusal)
	return &pushServer{push: service, accountServer: serve(t, func(cfg *server.Config) {
		cfg.AllowRequestsTo, cfg.Unlimited = []string{service.Host()}, true
	})}
}

// subscribe subscribes a browser to Web Push and returns its endpoint path.
func (h *pushServer) subscribe(b *browser) (path string) {
	h.t.Helper()
	return h.subscribeAt(h.push, b)
}

// subscribeAt is like subscribe, with the given push service.
func (h *pushServer) subscribeAt(service *pushservice.Receiver, b *browser) (path string) {
	h.t.Helper()
	p := b.connect(client.ConnectParams{})
	defer p.MustLeave()
	s := service.Subscribe()
	p.MustCall("subscribe", s, nil)
	_, id, _ := strings.Cut(s.Endpoint, "/push/")
	return "/push/" + id
}

// signedInAs signs in as a new device of the account and connects.
func (b *browser) signedInAs(login string) *person {
	b.t.Helper()
	require.NoError(b.t, b.signIn(login, secret))
	return b.connect(client.ConnectParams{Conversations: true})
}

// next returns the next n pushes by endpoint path.
func (h *pushServer) next(n int) map[string]push {
	h.t.Helper()
	received := make(map[string]push)
	for range n {
		m := wait.Receive(h.t, "a push", h.push.Messages)
		var p push
		require.NoError(h.t, json.Unmarshal(m.Text, &p))
		received[m.Path] = p
	}
	require.Len(h.t, received, n, "a device was notified twice")
	return received
}

// wantShown checks the single unread message that a device fetches after a push.
func (b *browser) wantShown(c client.Conversation, text string) {
	b.t.Helper()
	var news struct {
		Posts  []client.Post
		Unread int
	}
	require.NoError(b.t, b.Do(b.t.Context(), http.MethodGet, "/v1/notifications/conversations/"+c.ID, "", nil, &news))
	require.Len(b.t, news.Posts, 1)
	require.Equal(b.t, []any{"The ada", text, 1}, []any{news.Posts[0].From.Name, news.Posts[0].Text, news.Unread})
}

// reads connects, marks a conversation read up to seq, and disconnects.
func (b *browser) reads(c client.Conversation, seq int) {
	b.t.Helper()
	p := b.connect(client.ConnectParams{Conversations: true})
	p.MustCall("read", object{"conversation": c.ID, "seq": seq}, nil)
	p.MustLeave()
}

func TestOfflineDevicesReceiveMessageAndCallPushes(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	laptop := h.browser()
	require.NoError(t, laptop.signIn("ben", secret))
	onPhone, onLaptop := h.subscribe(phone), h.subscribe(laptop)
	both := func(p push) map[string]push { return map[string]push{onPhone: p, onLaptop: p} }

	// A message.
	c := ada.MustOpenConversation(client.OpenParams{User: ben})
	ada.MustPost(c.ID, "Are you there?")
	require.Equal(t, both(push{Conversation: c.ID, Seq: 1}), h.next(2))
	phone.wantShown(c, "Are you there?")
	path := "/v1/notifications/conversations/" + c.ID
	stranger, _ := h.member(ada, "cem")
	require.Equal(t, http.StatusNotFound, client.Code(stranger.Do(t.Context(), http.MethodGet, path, "", nil, nil)))
	require.Equal(t, http.StatusUnauthorized,
		client.Code(h.browser().Do(t.Context(), http.MethodGet, path, "", nil, nil)))

	// Reading it on one device clears the other.
	laptop.reads(c, 1)
	require.Equal(t, map[string]push{onPhone: {Conversation: c.ID, Seq: 1, Over: "read"}}, h.next(1))

	// A notification dismissed on a device needs no clearing push there.
	ada.MustPost(c.ID, "Still there?")
	h.next(2)
	require.NoError(t, phone.Post(t.Context(), path+"/told?seq=2", object{}, nil))
	require.Equal(t, http.StatusBadRequest, client.Code(phone.Post(t.Context(), path+"/told", object{}, nil)))
	p := h.browser().signedInAs("ben")
	p.MustCall("read", object{"conversation": c.ID, "seq": 2}, nil)
	p.MustLeave()
	require.Equal(t, map[string]push{onLaptop: {Conversation: c.ID, Seq: 2, Over: "read"}}, h.next(1))

	// A call rings on all devices, and is delivered to a client that connects.
	call := ada.MustRing(ben, "audio")
	require.Equal(t, "The ben", call.To.Name)
	require.Equal(t, both(push{Call: call.ID, ExpiresAt: call.ExpiresAt}), h.next(2))
	p = phone.connect(client.ConnectParams{})
	require.Len(t, p.Hello.Calls, 1)
	p.MustCall("answer", object{"call": call.ID, "accept": true}, nil)
	require.Equal(t, both(push{Call: call.ID, Over: "accepted"}), h.next(2))
	p.MustHangUp(call.ID)
	p.MustLeave()

	// A call is declined from the notification, or cancelled.
	call = ada.MustRing(ben, "video")
	h.next(2)
	require.NoError(t, laptop.Post(t.Context(), "/v1/notifications/calls/"+call.ID+"/decline", object{}, nil))
	require.Equal(t, both(push{Call: call.ID, Over: "declined"}), h.next(2))
	call = ada.MustRing(ben, "audio")
	h.next(2)
	ada.MustHangUp(call.ID)
	require.Equal(t, both(push{Call: call.ID, Over: "cancelled"}), h.next(2))

	// A signed-out device gets no more pushes.
	require.NoError(t, laptop.post("sign_out", object{}, nil))
	seq := ada.MustPost(c.ID, "Later, then").Seq
	require.Equal(t, map[string]push{onPhone: {Conversation: c.ID, Seq: seq}}, h.next(1))
}

// Virtual time does not advance while a socket is open, so the push service disables keep-alives.
func TestRingIsPushedAndDeclinedFromTheNotification(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	onPhone := h.subscribe(phone)
	var result struct {
		Ring struct {
			ID, Room  string
			ExpiresAt int64
		}
	}
	ada.In("tea").MustCall("ring", object{"to": ben}, &result)
	ring := result.Ring
	require.Equal(t, map[string]push{onPhone: {Ring: ring.ID, ExpiresAt: ring.ExpiresAt}}, h.next(1))

	path := "/v1/notifications/rings/" + ring.ID
	stranger, _ := h.member(ada, "cem")
	require.Equal(t, http.StatusNotFound, client.Code(stranger.Do(t.Context(), http.MethodGet, path, "", nil, nil)))
	result.Ring.Room = ""
	require.NoError(t, phone.Do(t.Context(), http.MethodGet, path, "", nil, &result))
	require.Equal(t, "tea", result.Ring.Room)
	require.NoError(t, phone.Post(t.Context(), path+"/decline", object{}, nil))
	require.Equal(t, map[string]push{onPhone: {Ring: ring.ID, Over: "declined"}}, h.next(1))
}

func TestPromptlyHandledMessagesAreNotPushed(t *testing.T) {
	var pushed atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { pushed.Add(1) }))
	service.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(service.Close)
	keys := pushservice.New(t, nil).Subscribe().Keys
	inprocess.Test(t, func(cfg *server.Config) {
		cfg.AllowRequestsTo = []string{service.Listener.Addr().String()}
	}, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		ada := s.ada()
		phone, _ := s.member(ada, "ben")
		ben := phone.connect(client.ConnectParams{Conversations: true})
		ben.MustCall("subscribe", object{"endpoint": service.URL, "keys": keys}, nil)
		for method, by := range map[string]*person{"read": ben, "told": ben, "delete": ada} {
			c := ada.MustOpenConversation(client.OpenParams{Users: []string{ben.User()}, Name: method})
			seq := ada.MustPost(c.ID, "hello").Seq
			time.Sleep(2 * time.Second)
			by.MustCall(method, object{"conversation": c.ID, "seq": seq}, nil)
			time.Sleep(time.Minute)
			require.Zero(t, pushed.Load(), method)
		}
		ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: ben.User()}).ID, "hello")
		time.Sleep(time.Minute)
		require.EqualValues(t, 1, pushed.Load())
	})
}

func TestPushRespectsNotificationSettings(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, _ := h.member(ada, "ben")
	onPhone := h.subscribe(phone)
	ben := h.browser().signedInAs("ben") // on a tablet without a subscription
	sleeper, _ := h.member(ada, "cem")
	onSleeper := h.subscribe(sleeper)
	cem := sleeper.connect(client.ConnectParams{Conversations: true})
	now := time.Now().UTC()
	minute := now.Hour()*60 + now.Minute()
	quiet := object{"from": (minute + 24*60 - 60) % (24 * 60), "to": (minute + 60) % (24 * 60), "zone": "UTC"}
	cem.MustCall("set_quiet_hours", object{"quiet": quiet}, nil)
	var settings struct {
		Subscribed bool
		Quiet      object
	}
	cem.MustCall("notifications", nil, &settings)
	require.True(t, settings.Subscribed)
	require.Equal(t, "UTC", settings.Quiet["zone"])
	for _, wrong := range []object{{"from": 0, "to": 0, "zone": "UTC"}, {"from": 0, "to": 1440, "zone": "UTC"}, {"from": 1, "to": 2, "zone": "../etc/passwd"}, {"from": "1"}} {
		require.Equal(t, http.StatusBadRequest, cem.ErrorCode("set_quiet_hours", object{"quiet": wrong}), "%v", wrong)
	}

	group := func(notify string) client.Conversation {
		c := ada.MustOpenConversation(client.OpenParams{Users: []string{ben.User()}, Name: notify})
		ben.MustCall("change_conversation", object{"conversation": c.ID, "notify": notify}, nil)
		return c
	}
	nothing, mentions, mentioned, all := group("nothing"), group("mentions"), group("mentions"), group("all")
	open, night := group("all"), ada.MustOpenConversation(client.OpenParams{User: cem.User()})
	ben.MustCall("looking", object{"conversation": open.ID}, nil)

	ada.MustPost(nothing.ID, "hello", ben.User())
	ada.MustPost(mentions.ID, "hello")
	ada.MustPost(open.ID, "hello")
	ada.MustPost(night.ID, "hello")
	ben.MustPost(all.ID, "one's own")
	ada.MustPost(mentioned.ID, "hello", ben.User())
	require.Equal(t, map[string]push{onPhone: {Conversation: mentioned.ID, Seq: 1}}, h.next(1))

	// During quiet hours, only a repeated call rings.
	cem.MustLeave()
	ada.MustHangUp(ada.MustRing(cem.User(), "audio").ID)
	call := ada.MustRing(cem.User(), "audio")
	require.Equal(t, map[string]push{onSleeper: {Call: call.ID, ExpiresAt: call.ExpiresAt}}, h.next(1))
}

func TestPushServiceErrors(t *testing.T) {
	t.Parallel()
	var busy atomic.Int32
	h := servePush(t, func(path string) int {
		switch {
		case path == "/push/1":
			return http.StatusGone
		case path == "/push/2" && busy.Add(1) <= 2:
			return []int{http.StatusServiceUnavailable, http.StatusNotAcceptable}[busy.Load()-1]
		case path == "/push/3": // made for another server key
			return http.StatusForbidden
		}
		return 0
	})
	ada := h.ada()
	gone, _ := h.member(ada, "ben")
	slow, cem := h.member(ada, "cem")
	h.subscribe(gone)
	onSlow := h.subscribe(slow)
	ben := gone.connect(client.ConnectParams{})
	c := ada.MustOpenConversation(client.OpenParams{Users: []string{ben.User(), cem}, Name: "tea"})
	ada.MustPost(c.ID, "hello")
	require.Equal(t, map[string]push{onSlow: {Conversation: c.ID, Seq: 1}}, h.next(1))
	require.Equal(t, int32(3), busy.Load())
	wait.Until(t, "the subscription ends", func() bool { return !isSubscribed(ben) })

	// The push service has accepted this server's key, so a 403 means the subscription belongs to another key.
	foreign, _ := h.member(ada, "dan")
	h.subscribe(foreign)
	dan := foreign.connect(client.ConnectParams{})
	require.True(t, isSubscribed(dan))
	ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: dan.User()}).ID, "hello")
	wait.Until(t, "the subscription ends", func() bool { return !isSubscribed(dan) })

	// Endpoints blocked by SSRF protection, and invalid keys.
	good := h.push.Subscribe()
	for _, endpoint := range []string{
		"https://127.0.0.1/x", "https://[::ffff:10.0.0.1]/", "http://push.example/", "https://push.example:22/",
		"file:///etc/passwd", "x",
	} {
		require.Equal(t, http.StatusBadRequest,
			ben.ErrorCode("subscribe", object{"endpoint": endpoint, "keys": good.Keys}), endpoint)
	}
	require.Equal(t, http.StatusBadRequest,
		ben.ErrorCode("subscribe", object{"endpoint": good.Endpoint, "keys": object{"p256dh": "x", "auth": "y"}}))
	require.Equal(t, http.StatusBadRequest,
		ben.ErrorCode("subscribe", object{"endpoint": good.Endpoint, "keys": object{"p256dh": 1}}))
	require.Equal(t, http.StatusForbidden, h.Guest(t, "Guest").ErrorCode("subscribe", good))
}

func isSubscribed(p *person) bool {
	var settings struct{ Subscribed bool }
	p.MustCall("notifications", nil, &settings)
	return settings.Subscribed
}

// One account subscribes many devices at a push service that never responds.
func TestSlowPushServiceDoesNotStarveOtherAccounts(t *testing.T) {
	t.Parallel()
	const (
		devices, groups = 10, 15
		attackers       = "203.0.113.66"
	)
	end := make(chan struct{})
	var held atomic.Int32
	slow := pushservice.New(t, func(string) int {
		held.Add(1)
		<-end
		return http.StatusGone
	})
	quick := pushservice.New(t, nil)
	h := &pushServer{
		push:          quick,
		accountServer: serve(t, func(cfg *server.Config) { cfg.AllowRequestsTo = []string{quick.Host(), slow.Host()} }),
	}
	defer close(end)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	onPhone := h.subscribe(phone)
	greedy := h.browser().from(attackers)
	mallory := greedy.signUp("mallory", invite(ada, object{})).Account.ID
	h.subscribeAt(slow, greedy)
	for range devices - 1 {
		another := h.browser().from(attackers)
		require.NoError(t, another.signIn("mallory", secret))
		h.subscribeAt(slow, another)
	}
	for range groups {
		ada.MustPost(ada.MustOpenConversation(client.OpenParams{Users: []string{mallory}, Name: "x"}).ID, "hello")
	}
	wait.Until(t, "many pushes hang", func() bool { return held.Load() >= 30 })
	call := ada.MustRing(ben, "audio")
	require.Equal(t, map[string]push{onPhone: {Call: call.ID, ExpiresAt: call.ExpiresAt}}, h.next(1))
}

func TestPushesFollowEditsAndDeletions(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	c := ada.MustOpenConversation(client.OpenParams{User: ben})
	ada.MustCall("delete", object{"conversation": c.ID, "seq": ada.MustPost(c.ID, "a slip, which is never shown").Seq},
		nil)
	on := h.subscribe(phone)
	wantPush := func(want push) {
		t.Helper()
		want.Conversation = c.ID
		require.Equal(t, map[string]push{on: want}, h.next(1))
	}

	tea := ada.MustPost(c.ID, "The tee is ready").Seq
	wantPush(push{Seq: tea})
	phone.wantShown(c, "The tee is ready")

	// A displayed notification is updated, then cleared.
	ada.MustCall("edit", object{"conversation": c.ID, "seq": tea, "text": "The tea is ready"}, nil)
	wantPush(push{Seq: tea, Quietly: true})
	ada.MustCall("delete", object{"conversation": c.ID, "seq": tea}, nil)
	wantPush(push{Seq: tea, Over: "read"})

	// An edit that adds a mention is pushed like a new message, even if the message was read.
	who := ada.MustPost(c.ID, "Who comes?").Seq
	wantPush(push{Seq: who})
	phone.reads(c, who)
	ada.MustCall("edit",
		object{"conversation": c.ID, "seq": who, "text": "@Ben, do you come?", "mentions": []string{ben}}, nil)
	wantPush(push{Seq: who})
	phone.wantShown(c, "@Ben, do you come?")
}

func TestAppleDeviceGetsCorrectionForDeletedMessage(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	c := ada.MustOpenConversation(client.OpenParams{User: ben})
	subscription := h.push.Subscribe()
	subscription.Endpoint += "?web.push.apple.com/" // the local service, which this marks as Apple's
	p := phone.connect(client.ConnectParams{})
	p.MustCall("subscribe", subscription, nil)
	p.MustLeave()

	seq := ada.MustPost(c.ID, "a slip").Seq
	h.next(1)
	ada.MustCall("delete", object{"conversation": c.ID, "seq": seq}, nil)
	require.Equal(t, []push{{Conversation: c.ID, Seq: seq, Quietly: true}}, slices.Collect(maps.Values(h.next(1))))
}

func TestBlockAndDoNotDisturbSuppressPushes(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ctx, ada := t.Context(), h.ada()
	phone, ben := h.member(ada, "ben")
	sleeper, cem := h.member(ada, "cem")
	trolling, troll := h.member(ada, "troll")
	onPhone := h.subscribe(phone)
	h.subscribe(sleeper)
	p := phone.connect(client.ConnectParams{})
	require.NoError(t, p.Block(ctx, troll))
	p.MustLeave()
	p = sleeper.connect(client.ConnectParams{})
	require.NoError(t, p.SetStatus(ctx, "dnd"))
	p.MustLeave()

	quiet, mixed := ada.MustOpenConversation(client.OpenParams{Users: []string{ben, cem, troll}}),
		ada.MustOpenConversation(client.OpenParams{Users: []string{ben, cem, troll}})
	p = trolling.connect(client.ConnectParams{Conversations: true})
	p.MustPost(quiet.ID, "from a blocked user", ben)
	require.Equal(t, http.StatusForbidden, p.ErrorCode("call", object{"to": ben, "media": "audio"}))
	require.Equal(t, 486, p.ErrorCode("call", object{"to": cem, "media": "audio"}))
	p.MustPost(mixed.ID, "from a blocked user")
	ada.MustPost(mixed.ID, "hello", cem)
	require.Equal(t, map[string]push{onPhone: {Conversation: mixed.ID, Seq: 2}}, h.next(1))
	var shown struct{ Posts []client.Post }
	require.NoError(t, phone.Do(ctx, http.MethodGet, "/v1/notifications/conversations/"+mixed.ID, "", nil, &shown))
	require.Len(t, shown.Posts, 1, "the notification quotes no blocked user")

	// Pushes are sent in order, so any for the earlier messages would precede this one.
	last := ada.MustOpenConversation(client.OpenParams{User: ben})
	ada.MustPost(last.ID, "the last")
	require.Equal(t, map[string]push{onPhone: {Conversation: last.ID, Seq: 1}}, h.next(1))
}

func TestBackendCallIsPushedToEachPartyInTurn(t *testing.T) {
	t.Parallel()
	service := pushservice.New(t, nil)
	h := &pushServer{push: service, accountServer: serve(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.AllowRequestsTo, cfg.Unlimited = []string{service.Host()}, true
	})}
	ada := h.ada()
	bens, ben := h.member(ada, "ben")
	cems, cem := h.member(ada, "cem")
	onBens, onCems := h.subscribe(bens), h.subscribe(cems)
	key := h.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	call, err := key.CreateCall(t.Context(), ben, cem, "audio")
	require.NoError(t, err)
	require.Equal(t, map[string]push{onBens: {Call: call.ID, ExpiresAt: call.ExpiresAt}}, h.next(1))
	var placed client.CallEvent
	bens.connect(client.ConnectParams{}).MustCall("answer", object{"call": call.ID, "accept": true}, &placed)
	require.Equal(t, map[string]push{
		onBens: {Call: call.ID, Over: "accepted"}, onCems: {Call: call.ID, ExpiresAt: placed.Call.ExpiresAt},
	}, h.next(2))
}
