package chat

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/integration/webhook"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/wait"
)

func respondWith(status int) func(event) (int, error) {
	return func(event) (int, error) { return status, nil }
}

// operateWebhooks sends a request to the admin endpoint.
func operateWebhooks(t *testing.T, s *inprocess.Server, method, path string) []byte {
	t.Helper()
	w := httptest.NewRecorder()
	s.Node.Webhooks().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), method, path, http.NoBody))
	require.Equal(t, http.StatusOK, w.Code)
	return w.Body.Bytes()
}

func receiverState(t *testing.T, s *inprocess.Server) webhook.State {
	t.Helper()
	var view webhook.View
	require.NoError(t, json.Unmarshal(operateWebhooks(t, s, http.MethodGet, "/"), &view))
	return view.Receivers[0].State
}

func TestRetriesThatTimeOutDelayNoOtherRoom(t *testing.T) {
	r, change := newReceiver(t, "message")
	r.respond(func(e event) (int, error) {
		if e.Data.Room != "tea" {
			return 0, errors.New("no response")
		}
		return http.StatusOK, nil
	})
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		for i := range 12 {
			s.Member(t, fmt.Sprint("user", i), nil).In(fmt.Sprint("stuck", i)).MustChat("never accepted")
		}
		time.Sleep(time.Minute) // each has had its first attempt
		ada := s.Member(t, "ada", nil).In("tea")
		for i := range 60 {
			ada.MustChat("hello")
			time.Sleep(time.Second)
			require.Len(t, r.texts(), i+1)
		}
	})
}

func TestRetryAfterPausesTheWholeReceiver(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			r, change := newReceiver(t, "room.began")
			r.header = http.Header{"Retry-After": {"600"}}
			r.respond(respondWith(status))
			inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
				for i := range 5 {
					s.Member(t, fmt.Sprint("user", i), nil).In(fmt.Sprint("room", i))
					time.Sleep(time.Second)
				}
				r.respond(nil)
				s = s.Restart(t, change)
				time.Sleep(9 * time.Minute)
				require.Empty(t, r.texts())
				require.Equal(t, webhook.Paused, receiverState(t, s))
				time.Sleep(time.Minute)
				require.Len(t, r.texts(), 5)
				require.Len(t, r.attempts, 6)
			})
		})
	}
}

func TestReceiverStates(t *testing.T) {
	r, change := newReceiver(t, "message")
	r.header = http.Header{"Retry-After": {"600"}}
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		require.Equal(t, webhook.Unconfirmed, receiverState(t, s))
		ada := s.Member(t, "ada", nil).In("tea")
		for _, step := range []struct {
			status int
			want   webhook.State
		}{{500, webhook.Failing}, {200, webhook.OK}, {429, webhook.Paused}, {200, webhook.OK}, {410, webhook.Gone}, {200, webhook.OK}} {
			r.respond(respondWith(step.status))
			operateWebhooks(t, s, http.MethodPut, "/crm")
			ada.MustChat("hello")
			time.Sleep(time.Second)
			require.Equal(t, step.want, receiverState(t, s), step.status)
		}
		require.Equal(t, webhook.OK, receiverState(t, s.Restart(t, change)))
	})
}

func TestCredentialsInAWebhookURLAreNeverShown(t *testing.T) {
	t.Parallel()
	hangsUp := httptest.NewServer(
		http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }),
	)
	t.Cleanup(hangsUp.Close)
	var log bytes.Buffer // the handler serializes writes, and it is read after the server has stopped
	_, change := newReceiver(t, "room")
	s := inprocess.Start(t, func(cfg *server.Config) {
		change(cfg)
		cfg.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		cfg.Webhooks.Receivers[0].URL, cfg.Webhooks.Transport = hangsUp.URL+"/SECRET?code=SECRET", nil
	})
	s.Member(t, "ada", nil).In("tea")
	wait.Until(t, "a delivery fails", func() bool { return receiverState(t, s) == webhook.Failing })
	view := string(operateWebhooks(t, s, http.MethodGet, "/"))
	s.Stop()
	for _, shown := range []string{view, log.String()} {
		require.Contains(t, shown, hangsUp.URL)
		require.NotContains(t, shown, "SECRET")
	}
}

func TestDeletedMessagesAreErasedFromTheQueue(t *testing.T) {
	r, change := newReceiver(t, "message")
	r.respond(respondWith(http.StatusInternalServerError))
	inprocess.Test(
		t,
		func(cfg *server.Config) { change(cfg); cfg.Guests = true },
		func(t *testing.T, s *inprocess.Server) {
			queued := func(text string) (n int) {
				database.Scan(t, s.DB, &n, `SELECT count(*) FROM webhook_events WHERE body LIKE $1`, "%"+text+"%")
				return n
			}
			erases := func(text string, deletion func()) {
				t.Helper()
				time.Sleep(time.Second)
				require.Equal(t, 1, queued(text), text)
				deletion()
				time.Sleep(time.Second)
				require.Zero(t, queued(text), text)
			}
			link, err := s.Node.FirstOwner(t.Context())
			require.NoError(t, err)
			ada := s.Owner(t, link)
			open := func(room string) string {
				return ada.MustOpenConversation(
					client.OpenParams{Room: ada.MustMakeRoom(room, client.RoomSettings{}).Name},
				).ID
			}
			tea := open("tea")
			ada.MustPost(tea, "first")
			regretted := ada.MustPost(tea, "regretted")
			ada.MustPost(tea, "last")
			erases(
				"regretted",
				func() { ada.MustCall("delete", object{"conversation": tea, "seq": regretted.Seq}, nil) },
			)

			ada.MustPost(open("removed"), "with the room")
			erases("with the room", func() { require.NoError(t, ada.RemoveRoom(t.Context(), "removed")) })

			ada.MustPost(open("shortened"), "by retention")
			erases("by retention", func() { ada.MustCall("change_room", object{"room": "shortened", "keep": 0}, nil) })

			var invitation struct{ Secret string }
			ada.MustCall("make_link", object{"kind": "invite"}, &invitation)
			in, err := s.HTTPClient("").SignUp(t.Context(),
				client.NewAccount{Login: "bea", Password: "correct horse", Name: "Bea", Link: invitation.Secret})
			require.NoError(t, err)
			bea := s.Connect(t, client.ConnectParams{Token: in.Token, Conversations: true})
			bea.MustPost(tea, "persistent")
			bea.In("brief").MustChat("ephemeral")
			erases("ephemeral", func() { bea.MustCall("delete_account", object{"current": "correct horse"}, nil) })
			require.Zero(t, queued("persistent"))

			r.respond(nil)
			time.Sleep(time.Minute)
			require.Equal(t, []string{"message.created tea first", "message.created tea last"}, r.texts())
		},
	)
}

func TestPrivateCommunicationReachesNoReceiver(t *testing.T) {
	t.Parallel()
	r, change := newReceiver(t, "room", "participant", "message")
	s := inprocess.Start(t, change)
	ada, bea, cem := s.Reader(t, "ada").In("tea"), s.Reader(t, "bea").In("tea"), s.Reader(t, "cem")
	ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID, "direct")
	ada.MustPost(ada.MustOpenConversation(client.OpenParams{Users: []string{"bea", "cem"}}).ID, "group")
	require.NoError(t, ada.Notify("whisper", object{"to": "bea", "text": "whisper"}))
	bea.WantPost("whisper")
	var voice client.AsideResult
	ada.MustCall("aside", object{"to": []string{"bea"}, "offer": media.Offer(1)}, &voice)
	scenario.JoinVoiceWhisper(bea, voice.Aside)
	dan := s.Reader(t, "dan")
	cem.In(dan.MustAccept(cem.MustRing("dan", "audio").ID).Room).MustChat("in a call")
	s.Stop()
	require.ElementsMatch(t, []string{
		"room.began tea", "participant.joined tea ada", "participant.joined tea bea",
		"participant.left tea ada timeout", "participant.left tea bea timeout", "room.ended tea",
	}, r.texts())
}

func TestMessagesOfBotsAreAutomatic(t *testing.T) {
	r, change := newReceiver(t, "message")
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		link, err := s.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		ada := s.Owner(t, link)
		bot := s.Connect(t, client.ConnectParams{Token: ada.MustMakeBot("Dice").Token})
		ada.MustMakeRoom("persistent", client.RoomSettings{})
		for _, room := range []string{"ephemeral", "persistent"} {
			for text, p := range map[string]*person{"person": ada, "bot": bot} {
				p.In(room).MustChat(text)
				p.MustLeaveRoom()
			}
		}
		time.Sleep(time.Second)
		require.Len(t, r.events(), 4)
		for _, e := range r.events() {
			require.Equal(t, e.Data.Message.Text == "bot", e.Data.Automatic, e)
		}
	})
}
