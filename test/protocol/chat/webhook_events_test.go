package chat

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/server"
	"hubbub/service/integration/webhook"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

// event is an event as delivered to a receiver.
type event struct {
	ID        string
	Attempt   time.Time
	Type      string
	Timestamp time.Time
	Data      struct {
		Room                string
		Reason              string
		State               string
		User, EndedBy       string
		Pending             bool
		Duration, ExpiresAt int64
		Call                struct{ ID string }
		Participant         struct{ User string }
		Automatic           bool
		Message             struct {
			Text string
			Seq  int
			User struct{ ID string }
		}
	}
}

func (e event) String() string {
	return strings.Join(
		strings.Fields(
			fmt.Sprintln(
				e.Type,
				e.Data.Room,
				e.Data.Participant.User,
				e.Data.Reason,
				e.Data.Message.Text,
				e.Data.State,
			),
		),
		" ",
	)
}

// receiver is an in-memory webhook receiver.
type receiver struct {
	*testing.T
	secret string
	header http.Header // of its responses

	mu       sync.Mutex
	handler  func(event) (status int, err error) // nil: 204
	attempts []event
	accepted []event
}

// RoundTrip implements http.RoundTripper.
func (r *receiver) RoundTrip(request *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(request.Body)
	require.NoError(r, err)
	verifier, err := standardwebhooks.NewWebhook(r.secret)
	require.NoError(r, err)
	require.NoError(r, verifier.Verify(body, request.Header))
	e := event{ID: request.Header.Get("webhook-id"), Attempt: time.Now()}
	require.NoError(r, json.Unmarshal(body, &e))
	r.mu.Lock()
	handler := r.handler
	r.attempts = append(r.attempts, e)
	r.mu.Unlock()
	status := http.StatusNoContent
	if handler != nil {
		if status, err = handler(e); err != nil {
			<-request.Context().Done() // it hangs
			return nil, request.Context().Err()
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if status < 300 {
		r.accepted = append(r.accepted, e)
	}
	return &http.Response{
		StatusCode: status,
		Status:     http.StatusText(status),
		Header:     r.header,
		Body:       http.NoBody,
		Request:    request,
	}, nil
}

func (r *receiver) respond(f func(event) (int, error)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handler = f
}

// events returns the accepted events in order.
func (r *receiver) events() []event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.accepted)
}

// texts summarizes the accepted events in order.
func (r *receiver) texts() (all []string) {
	for _, e := range r.events() {
		all = append(all, e.String())
	}
	return all
}

// newReceiver starts a receiver and returns the server configuration for it.
func newReceiver(t *testing.T, events ...string) (*receiver, func(*server.Config)) {
	r := &receiver{T: t, secret: "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz"}
	return r, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Nodes = cluster.Standalone(node.Process{Name: "test", Boot: rand.Text()}) // another run after a restart
		to := webhook.Receiver{Name: "crm", URL: "https://crm.example/hubbub", Events: events}
		// The second secret replaces the first.
		cfg.Webhooks.Receivers, cfg.Webhooks.Transport = []webhook.Receiver{to}, r
		for _, secret := range []string{"crm=whsec_bmV3bmV3bmV3bmV3bmV3bmV3bmV3bmV3", "crm=" + r.secret} {
			var s webhook.Secret
			require.NoError(t, s.UnmarshalText([]byte(secret)))
			cfg.Webhooks.Receivers[0].Secrets = append(cfg.Webhooks.Receivers[0].Secrets, s)
		}
	}
}

func TestWebhooksReportEvents(t *testing.T) {
	r, change := newReceiver(t)
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
		ada.MustMakeRoom("tea", client.RoomSettings{})
		for _, next := range []func(){
			func() { ada.In("tea") },
			func() { ada.MustChat("kept") },
			func() { bea.In("tea") },
			func() { ada.MustModerate(client.Order{Action: "remove", Participant: bea.ID()}) },
			ada.MustLeaveRoom,
		} {
			next()
		}
		time.Sleep(time.Second)
		require.Equal(t, []string{
			"room.began tea", "participant.joined tea ada", "message.created tea kept", "participant.joined tea bea",
			"participant.left tea bea removed", "participant.left tea ada left", "room.ended tea",
		}, r.texts())

		cem := s.Reader(t, "cem").In("brief")
		cem.MustChat("not kept")
		cem.Abort()
		time.Sleep(inprocess.Grace + time.Second)
		require.Equal(t, []string{
			"room.began brief", "participant.joined brief cem", "message.created brief not kept",
			"participant.left brief cem timeout", "room.ended brief",
		}, r.texts()[7:])
	})
}

// TestEventsAreNotLostDuplicatedOrReordered covers every kind of receiver failure and a server restart.
func TestEventsAreNotLostDuplicatedOrReordered(t *testing.T) {
	for name, handler := range map[string]func(event) (int, error){
		"refuses":   func(event) (int, error) { return http.StatusInternalServerError, nil },
		"hangs":     func(event) (int, error) { return 0, errors.New("no answer") },
		"is slow":   func(event) (int, error) { time.Sleep(10 * time.Second); return http.StatusOK, nil },
		"redirects": func(event) (int, error) { return http.StatusFound, nil },
		"is flaky":  func(e event) (int, error) { return []int{200, 503}[int(e.Attempt.Unix())%2], nil },
	} {
		t.Run(name, func(t *testing.T) {
			r, change := newReceiver(t, "message")
			inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
				r.respond(handler)
				var want []string
				say := func(s *inprocess.Server, from int) {
					for _, room := range []string{"tea", "coffee"} {
						ada := s.Reader(t, "ada-"+room).In(room)
						for i := range 10 {
							text := fmt.Sprint(from+i, " in ", room)
							ada.MustChat(text)
							want = append(want, "message.created "+room+" "+text)
						}
						ada.MustLeave()
					}
				}
				say(s, 100)
				time.Sleep(20 * time.Second)
				s = s.Restart(t, change)
				say(s, 200)
				time.Sleep(10 * time.Minute)
				r.respond(nil)
				time.Sleep(15 * time.Minute)
				r.mu.Lock()
				defer r.mu.Unlock()
				ids, seen := make(map[string]string), make(map[string][]string)
				for _, e := range r.attempts {
					if known := ids[e.String()]; known != "" {
						require.Equal(t, known, e.ID, "an event keeps its ID across retries")
					}
					ids[e.String()] = e.ID
				}
				for _, e := range r.accepted {
					if !slices.Contains(
						seen[e.Data.Room],
						e.String(),
					) { // the last event before shutdown may be redelivered
						seen[e.Data.Room] = append(seen[e.Data.Room], e.String())
					}
				}
				got := slices.Concat(seen["tea"], seen["coffee"])
				require.True(t, slices.IsSorted(seen["tea"]) && slices.IsSorted(seen["coffee"]), got)
				slices.Sort(got)
				slices.Sort(want)
				require.Equal(t, want, got)
				require.LessOrEqual(t, len(r.accepted), len(want)+2)
			})
		})
	}
}

func TestGoneReceiverIsNotRetried(t *testing.T) {
	r, change := newReceiver(t, "room")
	r.respond(func(event) (int, error) { return http.StatusGone, nil })
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil).In("tea")
		time.Sleep(time.Minute)
		ada.MustLeaveRoom()
		time.Sleep(time.Minute)
		require.Len(t, r.attempts, 1)
		r.respond(nil)
		s = s.Restart(t, change)
		s.Member(t, "ada", nil).In("tea")
		time.Sleep(time.Minute)
		require.Len(t, r.attempts, 1)
		s = s.Restart(t, func(cfg *server.Config) {
			change(cfg)
			cfg.Webhooks.Receivers[0].URL += "/new"
		})
		s.Member(t, "ada", nil).In("tea")
		time.Sleep(time.Minute)
		require.NotEmpty(t, r.texts())
	})
}

// TestExampleReceiverRuns runs the receiver from the docs unmodified, if Python is installed.
func TestExampleReceiverRuns(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	page, err := os.ReadFile("../../../docs/protocol/webhooks.md")
	require.NoError(t, err)
	example := regexp.MustCompile("(?s)```python\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, example)
	_, change := newReceiver(t, "room")
	program := exec.CommandContext(t.Context(), "python3", "-c", string(example[1]))
	program.Env = append(os.Environ(), "PORT=0", "SECRET=whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz")
	printed, err := program.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, program.Start())
	t.Cleanup(func() {
		_ = program.Process.Kill()
		_ = program.Wait()
	})
	lines := bufio.NewScanner(printed)
	require.True(t, lines.Scan())
	address := "http://127.0.0.1:" + strings.TrimPrefix(lines.Text(), "Listening at port ")
	s := inprocess.Start(t, func(cfg *server.Config) {
		change(cfg)
		cfg.Webhooks.Receivers[0].URL, cfg.Webhooks.Transport = address, nil
	})
	s.Member(t, "ada", nil).In("tea")
	require.True(t, lines.Scan())
	require.Regexp(t, `^msg_\w+ {'type': 'room.began', 'timestamp': '.+Z', 'data': {'room': 'tea'}}$`, lines.Text())
	handler, err := http.Post(address, "application/json", strings.NewReader("{}"))
	require.NoError(t, err)
	require.NoError(t, handler.Body.Close())
	require.Equal(t, http.StatusUnauthorized, handler.StatusCode)
}
