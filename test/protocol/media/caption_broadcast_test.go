package media

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/media/caption/utterance"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

type listenerEvent struct {
	Type, Text   string
	Transcribing bool
	Speaker      struct{ Name string }
}

// captionFeed follows the captions of tea from outside.
type captionFeed struct {
	t     *testing.T
	close func() error
	ended chan struct{}

	mu    sync.Mutex
	lines []string
}

func openCaptions(t *testing.T, at testclient.Endpoint, token string) *captionFeed {
	t.Helper()
	answer := do(t, at, http.MethodGet, "/v1/listen/tea/captions?token="+token, "", "")
	require.Equal(t, http.StatusOK, answer.StatusCode)
	f := &captionFeed{t: t, close: answer.Body.Close, ended: make(chan struct{})}
	go func() {
		defer close(f.ended)
		for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
			f.mu.Lock()
			f.lines = append(f.lines, strings.TrimPrefix(lines.Text(), "data: "))
			f.mu.Unlock()
		}
	}()
	return f
}

// want waits for an event, and returns its JSON.
func (f *captionFeed) want(want listenerEvent) (found string) {
	f.t.Helper()
	wait.Until(f.t, "the event "+want.Type, func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return slices.ContainsFunc(f.lines, func(line string) bool {
			var event listenerEvent
			found = line
			return json.Unmarshal([]byte(line), &event) == nil && event == want
		})
	})
	return found
}

// phrasePackets returns a phrase that the fake service transcribes as "400".
func phrasePackets(t *testing.T) (packets [][]byte) {
	t.Helper()
	encoder := codec.NewMonoEncoder(utterance.Rate, 32_000)
	pcm := slices.Concat(fakestt.Silence(200*time.Millisecond), fakestt.Phrase(400, time.Second),
		fakestt.Silence(time.Second))
	for frame := range slices.Chunk(pcm, utterance.Rate/50) {
		packet, err := encoder.Encode(frame)
		require.NoError(t, err)
		packets = append(packets, bytes.Clone(packet))
	}
	return packets
}

func TestStreamIsCaptionedForListenersAndTranscribed(t *testing.T) {
	t.Parallel()
	engine := new(fakestt.Engine)
	log, _ := newLog(t)
	s := startMediaServer(t, sfu.Config{VideoSlots: 2}, log, withEngine(engine),
		func(cfg *server.Config) { cfg.Storage = database.File(t) })
	host := s.Reader(t, "ada")
	host.MustMakeRoom(tea, client.RoomSettings{})
	require.NoError(t, host.In(tea).RecordWithTranscript(t.Context()))
	feed := openCaptions(t, s.Endpoint, setLink(host, true))
	feed.want(listenerEvent{Type: "status", Transcribing: true})

	publishPackets(t, s.Endpoint, streamKey(host).Token, "actpass", phrasePackets(t))
	feed.want(listenerEvent{Type: "pending"})
	feed.want(listenerEvent{Type: "caption", Text: "400"})

	require.NoError(t, host.Record(t.Context(), false))
	lines, err := s.HTTPClient(host.Hello.Resume).Transcript(t.Context(), wantTranscript(host, "ready").Files[0].ID)
	require.NoError(t, err)
	require.NotEmpty(t, lines)
	require.Equal(t, "400", lines[0].Text)
}

func TestListenersReadCaptionsByTheRulesOfTheLink(t *testing.T) {
	inprocess.TestPair(t, withEngine(new(fakestt.Engine)), func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		link := setLink(host, true)
		time.Sleep(time.Second) // virtual; until the other node knows the room
		feed := openCaptions(t, b.Endpoint, link)
		feed.want(listenerEvent{Type: "status", Transcribing: true})
		wantCaptionStatus(host, transcribing())
		wantBroadcastStatus(host, client.BroadcastStatus{Listeners: 1, Public: true})
		send(host, "nameless")
		require.NotContains(t, feed.want(listenerEvent{Type: "caption", Text: "nameless"}), "Name of")

		showSpeakers(host, true)
		send(host, "named")
		named := listenerEvent{Type: "caption", Text: "named"}
		named.Speaker.Name = "Name of ada"
		require.NotContains(t, feed.want(named), `"user"`)

		setLink(host, false)
		wait.Receive(t, "the feed to end", feed.ended)
		wantCaptionStatus(host, nil)
	})
}

func TestListenersNeedThePermissionOfTheLinksCreator(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		c := newClub(t, s)
		c.owner.MustCall("change_server", object{"transcription": "members"}, nil)
		guest := s.Guest(t, "Gus").In(tea)
		c.owner.MustCall("moderate", object{"room": tea, "user": guest.User(), "action": "role", "role": "host"}, nil)
		link := setLink(guest, true)
		feed := openCaptions(t, s.Endpoint, link)
		wantCaptionStatus(guest, &client.CaptionStatus{})
		c.owner.MustCall("change_server", object{"transcription": "all"}, nil)
		wantCaptionStatus(guest, transcribing())
		require.NoError(t, feed.close())
		time.Sleep(time.Minute)
		wantCaptionStatus(guest, nil)

		wait.Until(t, "the rate limit", func() bool {
			answer := do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea/captions", link, "")
			require.NoError(t, answer.Body.Close())
			return answer.StatusCode == http.StatusTooManyRequests
		})
	})
}

func TestVisitorsWhoComeAndGoNotifyTheRoomOnce(t *testing.T) {
	inprocess.TestPair(t, withEngine(new(fakestt.Engine)), func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		link := setLink(host, true)
		time.Sleep(time.Second) // virtual; until the other node knows the room
		for _, s := range []*inprocess.Server{b, b, a, b} {
			feed := openCaptions(t, s.Endpoint, link)
			feed.want(listenerEvent{Type: "status", Transcribing: true})
			require.NoError(t, feed.close())
			time.Sleep(40 * time.Second)
		}
		time.Sleep(time.Minute)
		var shown []bool
		for _, e := range testclient.Received[client.RoomEvent](host, "room_updated") {
			shown = append(shown, e.Room.Captions != nil && e.Room.Captions.Transcribing)
		}
		require.Equal(t, []bool{false, true, false}, slices.Compact(shown))
	})
}

func TestNoAudioIsTranscribedAfterTheLastVisitor(t *testing.T) {
	t.Parallel()
	engine := new(fakestt.Engine)
	log, _ := newLog(t)
	s := startMediaServer(t, sfu.Config{VideoSlots: 2}, log, withEngine(engine))
	host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
	link, key := setLink(host, true), streamKey(host)
	feed := openCaptions(t, s.Endpoint, link)
	feed.want(listenerEvent{Type: "status", Transcribing: true})
	require.NoError(t, feed.close())
	wantBroadcastStatus(host, client.BroadcastStatus{Public: true})

	heard, _ := listen(t, s.Endpoint, link)
	publishPackets(t, s.Endpoint, key.Token, "actpass", phrasePackets(t))
	wait.Until(t, "two phrases", func() bool { return heard.count() > 250 })
	wantCaptionStatus(host, transcribing())
	require.Empty(t, engine.Heard())
}
