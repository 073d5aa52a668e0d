package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// hook is a webhook receiver that records accepted events.
type hook struct {
	*testing.T
	*httptest.Server
	refuses atomic.Bool

	mu    sync.Mutex
	ids   map[string]string // by the event
	order []string
}

const hookSecret = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz"

func newHook(t *testing.T) *hook {
	h := &hook{T: t, ids: make(map[string]string)}
	h.Server = httptest.NewServer(http.HandlerFunc(h.take))
	t.Cleanup(h.Close)
	return h
}

// arguments are the server flags that send webhooks to the receiver.
func (h *hook) arguments() []string {
	return []string{cli.TestKey, "--webhook=crm=" + h.URL + "/hubbub?code=SECRET", "--webhook-secret=crm=" + hookSecret}
}

func (h *hook) take(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the server was killed while it was sending
	}
	verifier, err := standardwebhooks.NewWebhook(hookSecret)
	assert.True(h, err == nil && verifier.Verify(body, r.Header) == nil, "a request is not signed: %s", body)
	var e struct {
		Type string
		Data struct {
			Room, State string
			Participant struct{ ID, User string }
			Message     struct{ Text string }
		}
	}
	assert.NoError(h, json.Unmarshal(body, &e))
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.refuses.Load() {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	id := r.Header.Get("webhook-id")
	if (e.Data.Room == "tea" || e.Type == "call.changed") && h.ids[id] == "" {
		h.ids[id] = e.Type + " " + e.Data.Participant.ID + e.Data.Message.Text + e.Data.State
		h.order = append(h.order, h.ids[id])
	}
}

// events returns all events in order.
func (h *hook) events() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clip(h.order)
}

// last returns the most recent event.
func (h *hook) last() string {
	all := append([]string{""}, h.events()...)
	return all[len(all)-1]
}

func (h *hook) wants(event string) {
	h.Helper()
	wait.Until(h, event, func() bool { return h.last() == event })
}

func TestWebhooksAreDeliveredAfterCrashes(t *testing.T) {
	t.Parallel()
	h := newHook(t)
	arguments := append(h.arguments(), "--data="+t.TempDir())
	s := cli.StartServer(t, nil, arguments...)
	ada := s.Reader(t, "ada")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	var texts []string
	for kill := range 4 {
		ada.In("tea")
		texts = append(texts, "participant.joined "+ada.ID())
		h.refuses.Store(kill == 2)
		for i := range 5 {
			text := fmt.Sprintf("text %d%d", kill, i)
			ada.MustChat(text)
			texts = append(texts, "message.created "+text)
		}
		texts = append(texts, "participant.left "+ada.ID())
		if kill == 0 {
			h.wants("message.created text 04")
		}
		s.Signal(syscall.SIGKILL)
		s = cli.StartServer(t, nil, arguments...)
		ada = s.Reader(t, "ada")
	}
	operate := func(args ...string) string {
		return runHere(t, nil, slices.Concat([]string{"webhooks"}, args, []string{"--admin=" + s.Admin})...).Printed(t)
	}
	operate("retry", "crm") // avoids waiting for the backoff
	// Room events are interleaved.
	var got []string
	wait.Until(t, "all events are delivered", func() bool {
		got = slices.DeleteFunc(slices.Clone(h.events()),
			func(event string) bool { return strings.HasPrefix(event, "room.") })
		return len(got) >= len(texts)
	})
	require.Equal(t, texts, got)

	// An operator can list, retry and drop pending deliveries.
	h.refuses.Store(true)
	ada.In("tea")
	wait.Until(t, "the list has the failure", func() bool {
		listed := operate()
		require.NotContains(t, listed, "SECRET")
		return strings.Contains(listed, "failing") && strings.Contains(listed, "room tea") &&
			strings.Contains(listed, "500 Internal Server Error")
	})
	require.Equal(t, "1 events dropped\n", operate("drop", "crm", "--about=room tea", "--first"))
	// Deliveries already in flight are not counted.
	wait.Until(t, "a subject is retried",
		func() bool { return strings.Contains(operate("retry", "crm"), "retrying 1 queues") })
	h.refuses.Store(false)
	wait.Until(t, "the new first event is delivered", func() bool {
		operate("retry", "crm")
		return strings.HasPrefix(h.last(), "participant.joined ")
	})
}

func TestWebhooksSendEndEventsAfterRestart(t *testing.T) {
	t.Parallel()
	h := newHook(t)
	arguments := append(h.arguments(), "--data="+t.TempDir())
	s := cli.StartServer(t, nil, arguments...)
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		ada, bea := s.Reader(t, "ada").In("tea"), s.Reader(t, "bea")
		h.wants("participant.joined " + ada.ID())
		bea.MustAccept(ada.MustRing("bea", "audio").ID)
		h.wants("call.changed accepted")
		before := len(h.events())
		s.Signal(signal)
		if signal == syscall.SIGKILL {
			s = cli.StartServer(t, nil, arguments...)
		}
		wait.Until(t, "the end events arrive", func() bool { return len(h.events()) >= before+3 })
		require.ElementsMatch(t, []string{"participant.left " + ada.ID(), "room.ended ", "call.changed ended"},
			h.events()[before:], signal)
	}
}

func TestWebhooksFollowTheCommitOrderOfPostgres(t *testing.T) {
	t.Parallel()
	h := newHook(t)
	nodes := cli.StartNodes(t, 3, append(h.arguments(), "--database="+database.PostgresURL(t), "--files=none")...)
	t.Cleanup(func() { assert.NoError(t, nodes.Stop()) })
	host := testclient.Endpoint{URL: nodes[0].URL}.Reader(t, "host")
	host.MustMakeRoom("tea", client.RoomSettings{})
	host.In("tea")
	const writers, messages = 6, 8
	stays, bySeq := make([][]string, writers), make([]string, writers*messages)
	var all sync.WaitGroup
	for i := range writers {
		p := testclient.Endpoint{URL: nodes[i%len(nodes)].URL}.Reader(t, fmt.Sprint("writer", i)).In("tea")
		stays[i] = []string{"participant.joined " + p.ID()}
		all.Go(func() {
			for n := range messages {
				text := fmt.Sprint(i, " ", n)
				receipt, err := p.Chat(wait.Context(t), text, "")
				if err != nil {
					t.Error(err)
					return
				}
				bySeq[receipt.Seq-1] = "message.created " + text
				stays[i] = append(stays[i], "message.created "+text)
			}
			stays[i] = append(stays[i], "participant.left "+p.ID())
			assert.NoError(t, p.LeaveRoom(wait.Context(t)))
		})
	}
	all.Wait()
	host.MustLeaveRoom()
	h.wants("room.ended ")
	for _, want := range append(stays, bySeq) {
		require.Equal(t, want, slices.DeleteFunc(slices.Clone(h.events()),
			func(event string) bool { return !slices.Contains(want, event) }))
	}
}

// TestNewOwnerSendsLeaveWebhooks kills a room's owner node while it has a participant.
func TestNewOwnerSendsLeaveWebhooks(t *testing.T) {
	t.Parallel()
	h, postgres := newHook(t), database.PostgresURL(t)
	db := database.Open(t, storage.Location{Postgres: postgres})
	nodes := cli.StartNodes(t, 2, append(h.arguments(), "--database="+postgres, "--grace=2s", "--files=none")...)
	t.Cleanup(func() { _ = nodes.Stop() }) // one of them was killed
	ada := testclient.Endpoint{URL: nodes[0].URL}.Reader(t, "ada").In("tea")
	bea := testclient.Endpoint{URL: nodes[1].URL}.Reader(t, "bea").In("tea")
	h.wants("participant.joined " + bea.ID())
	require.NoError(t, nodes[0].Kill())
	// A node killed while sending holds the queue's lease for most of a minute. Expire it.
	database.Exec(t, db, `UPDATE webhook_queues SET due_at = 1 WHERE holder <> ''`)
	h.wants("participant.left " + ada.ID())
	bea.MustLeaveRoom()
	h.wants("room.ended ")
	require.Equal(t, []string{
		"room.began ", "participant.joined " + ada.ID(), "participant.joined " + bea.ID(),
		"participant.left " + ada.ID(), "participant.left " + bea.ID(), "room.ended ",
	}, h.events())
}
