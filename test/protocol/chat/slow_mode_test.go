package chat

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestSlowModeSpacesMessages(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host, ada, phone := a.Reader(t, "host"), a.Reader(t, "ada"), b.Reader(t, "ada")
		id := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		for _, seconds := range []int{-1, 21_601} {
			require.Equal(t, 400, host.ErrorCode("change_room", map[string]any{"room": "tea", "slowMode": seconds}))
		}
		ada.In("tea")
		require.Equal(t, 30, scenario.ChangeRoom(host, "tea", client.RoomSettings{SlowMode: new(30)}).SlowMode)
		testclient.Await(ada, "room_settings", func(e client.RoomSettingsEvent) bool { return e.SlowMode == 30 })
		log, err := host.RoomLog(t.Context(), "tea", 0)
		require.NoError(t, err)
		require.Contains(
			t,
			[]*client.RoomSettings{log[0].Changes, log[1].Changes},
			&client.RoomSettings{SlowMode: new(30)},
		)

		first := client.PostParams{Conversation: id, Text: "one", Nonce: "n"}
		sent, err := ada.Post(t.Context(), first)
		require.NoError(t, err)
		again, err := phone.Post(t.Context(), first)
		require.NoError(t, err)
		require.Equal(t, sent.Seq, again.Seq)
		ada.MustCall("delete", map[string]any{"conversation": id, "seq": sent.Seq}, nil)
		next := client.PostParams{Conversation: id, Text: "two"}
		require.Equal(t, 429, ada.ErrorCode("chat", map[string]any{"text": "two"}))
		testclient.WantError(t, overHTTP(ada, "post", next, nil), 429)
		_, err = phone.Post(t.Context(), next)
		require.ErrorContains(t, err, "slow mode")
		refusal, _ := errors.AsType[*client.Error](err)
		require.InDelta(t, 30, refusal.RetryAfter.Seconds(), 5)
		require.True(t, refusal.Cooldown)
		host.MustPost(id, "hosts")
		host.MustPost(id, "are exempt")

		guest, renewed := a.From("192.0.2.7").Guest(t, "G"), b.From("192.0.2.7").Guest(t, "G")
		guest.MustPost(id, "guest")
		require.Equal(t, 429, renewed.ErrorCode("post", next))
		b.From("198.51.100.1").Guest(t, "H").MustPost(id, "another network")

		time.Sleep(refusal.RetryAfter) // virtual
		phone.MustPost(id, "two")
		scenario.ChangeRoom(host, "tea", client.RoomSettings{SlowMode: new(0)})
		ada.MustPost(id, "three")
	})
}

func TestSlowModeHoldsForSimultaneousRequests(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		id := s.user("host").MustMakeRoom("tea", client.RoomSettings{SlowMode: new(21_600), Keep: new(0)}).Conversation
		var devices []*uploader
		for range 5 {
			devices = append(devices, s.user("ada"))
		}
		codes := make([]int, len(devices))
		var all sync.WaitGroup
		for i, device := range devices {
			all.Go(func() { codes[i] = device.ErrorCode("post", client.PostParams{Conversation: id, Text: "hi"}) })
		}
		all.Wait()
		require.ElementsMatch(t, []int{0, 429, 429, 429, 429}, codes)
	})
}

func TestSlowModeHoldsDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Storage = database.Open(t, storage.Location{Postgres: postgres.URL()})
	})
	id := s.Reader(t, "host").MustMakeRoom("tea", client.RoomSettings{SlowMode: new(21_600)}).Conversation
	ada, ben := s.Reader(t, "ada").In("tea"), s.Reader(t, "ben").In("tea")
	ada.MustPost(id, "before")
	postgres.Kill()
	more := client.PostParams{Conversation: id, Text: "more"}
	during, err := ben.Post(t.Context(), client.PostParams{Conversation: id, Text: "during"})
	require.NoError(t, err)
	require.NotEmpty(t, during.Pending)
	require.Equal(t, []int{429, 429}, []int{ada.ErrorCode("post", more), ben.ErrorCode("post", more)})
	postgres.Restart()
	testclient.Await(ada, "post", func(e client.PostEvent) bool { return e.Post.Text == "during" && e.Post.Seq == 2 })
	require.Equal(t, 429, ben.ErrorCode("post", more))
}
