package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestOnlyHostsPostAndPinInAnnouncementRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Reader(t, "host"), s.Reader(t, "ada")
		id := host.MustMakeRoom("news", client.RoomSettings{Announcement: new(true)}).Conversation
		ada.In("news")
		host.MustPost(id, "rules")
		for method, params := range map[string]map[string]any{
			"post": {"conversation": id, "text": "hi"},
			"chat": {"text": "hi"},
			"pin":  {"conversation": id, "seq": 1, "pinned": true},
		} {
			require.Equal(t, 403, ada.ErrorCode(method, params), method)
		}
		ada.MustCall("react", map[string]any{"conversation": id, "seq": 1, "emoji": "👍"}, nil)

		pin := func(seq int, pinned bool) error {
			time.Sleep(time.Second)
			_, err := host.Pin(t.Context(), id, seq, pinned)
			return err
		}
		for seq := 1; seq <= 50; seq++ {
			host.MustPost(id, "more")
			require.NoError(t, pin(seq, true))
		}
		testclient.Await(ada, "post",
			func(e struct{ Post client.Post }) bool { return e.Post.Seq == 1 && e.Post.Pinned > 0 })
		testclient.WantError(t, pin(51, true), 409)
		require.NoError(t, pin(1, true), "pinning again changes nothing")
		host.MustCall("delete", map[string]any{"conversation": id, "seq": 50}, nil)
		host.MustCall("edit", map[string]any{"conversation": id, "seq": 1, "text": "new rules"}, nil)
		require.NoError(t, pin(51, true))
		require.NoError(t, pin(49, false))
		pins, err := ada.Pins(t.Context(), id)
		require.NoError(t, err)
		require.Len(t, pins, 49)
		require.Equal(t, []any{51, 48, "new rules"}, []any{pins[0].Seq, pins[1].Seq, pins[48].Text})
		require.NoError(t, host.RemoveRoom(t.Context(), "news"))
	})
}
