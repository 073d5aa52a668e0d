package caption

import (
	"bytes"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/media/caption/utterance"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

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
	log, _ := studio.NewLog(t)
	s := studio.Start(t, sfu.Config{VideoSlots: 2}, log, withEngine(engine),
		func(cfg *server.Config) { cfg.Storage = database.File(t) })
	host := s.Reader(t, "ada")
	host.MustMakeRoom(tea, client.RoomSettings{})
	require.NoError(t, host.In(tea).RecordWithTranscript(t.Context()))
	feed := broadcasts.OpenCaptions(t, s.Endpoint, broadcasts.SetLink(host, true))
	feed.Want(broadcasts.ListenerEvent{Type: "status", Transcribing: true})

	broadcasts.PublishPackets(t, s.Endpoint, broadcasts.StreamKey(host).Token, "actpass", phrasePackets(t))
	feed.Want(broadcasts.ListenerEvent{Type: "pending"})
	feed.Want(broadcasts.ListenerEvent{Type: "caption", Text: "400"})

	require.NoError(t, host.Record(t.Context(), false))
	lines, err := s.HTTPClient(host.Hello.Resume).Transcript(t.Context(), wantTranscript(host, "ready").Files[0].ID)
	require.NoError(t, err)
	require.NotEmpty(t, lines)
	require.Equal(t, "400", lines[0].Text)
}

func TestListenersReadCaptionsByTheRulesOfTheLink(t *testing.T) {
	inprocess.TestPair(t, withEngine(new(fakestt.Engine)), func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		link := broadcasts.SetLink(host, true)
		time.Sleep(time.Second) // virtual; until the other node knows the room
		feed := broadcasts.OpenCaptions(t, b.Endpoint, link)
		feed.Want(broadcasts.ListenerEvent{Type: "status", Transcribing: true})
		wantCaptionStatus(host, transcribing())
		broadcasts.WantStatus(host, client.BroadcastStatus{Listeners: 1, Public: true})
		send(host, "nameless")
		require.NotContains(t, feed.Want(broadcasts.ListenerEvent{Type: "caption", Text: "nameless"}), "Name of")

		broadcasts.ShowSpeakers(host, true)
		send(host, "named")
		named := broadcasts.ListenerEvent{Type: "caption", Text: "named"}
		named.Speaker.Name = "Name of ada"
		require.NotContains(t, feed.Want(named), `"user"`)

		broadcasts.SetLink(host, false)
		wait.Receive(t, "the feed to end", feed.Ended)
		wantCaptionStatus(host, nil)
	})
}

func TestListenersNeedThePermissionOfTheLinksCreator(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		c.Owner.MustCall("change_server", object{"transcription": "members"}, nil)
		guest := s.Guest(t, "Gus").In(tea)
		c.Owner.MustCall("moderate", object{"room": tea, "user": guest.User(), "action": "role", "role": "host"}, nil)
		link := broadcasts.SetLink(guest, true)
		feed := broadcasts.OpenCaptions(t, s.Endpoint, link)
		wantCaptionStatus(guest, &client.CaptionStatus{})
		c.Owner.MustCall("change_server", object{"transcription": "all"}, nil)
		wantCaptionStatus(guest, transcribing())
		require.NoError(t, feed.Close())
		time.Sleep(time.Minute)
		wantCaptionStatus(guest, nil)

		wait.Until(t, "the rate limit", func() bool {
			answer := broadcasts.Do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea/captions", link, "")
			require.NoError(t, answer.Body.Close())
			return answer.StatusCode == http.StatusTooManyRequests
		})
	})
}

func TestVisitorsWhoComeAndGoNotifyTheRoomOnce(t *testing.T) {
	inprocess.TestPair(t, withEngine(new(fakestt.Engine)), func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		link := broadcasts.SetLink(host, true)
		time.Sleep(time.Second) // virtual; until the other node knows the room
		for _, s := range []*inprocess.Server{b, b, a, b} {
			feed := broadcasts.OpenCaptions(t, s.Endpoint, link)
			feed.Want(broadcasts.ListenerEvent{Type: "status", Transcribing: true})
			require.NoError(t, feed.Close())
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
	log, _ := studio.NewLog(t)
	s := studio.Start(t, sfu.Config{VideoSlots: 2}, log, withEngine(engine))
	host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
	link, key := broadcasts.SetLink(host, true), broadcasts.StreamKey(host)
	feed := broadcasts.OpenCaptions(t, s.Endpoint, link)
	feed.Want(broadcasts.ListenerEvent{Type: "status", Transcribing: true})
	require.NoError(t, feed.Close())
	broadcasts.WantStatus(host, client.BroadcastStatus{Public: true})

	heard, _ := broadcasts.Listen(t, s.Endpoint, link)
	broadcasts.PublishPackets(t, s.Endpoint, key.Token, "actpass", phrasePackets(t))
	wait.Until(t, "two phrases", func() bool { return heard.Count() > 250 })
	wantCaptionStatus(host, transcribing())
	require.Empty(t, engine.Heard())
}
