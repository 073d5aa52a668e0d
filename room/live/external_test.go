package live

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/test/helpers/wait"
)

// The room is moderated from its owner, from a follower and from a node without a replica.
func TestExternalCommandsWorkFromAnyNode(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		first, second, third := nodes[0], nodes[1], nodes[2]
		ana, ben := openTea(t, "ana", nodes...), enterTest(t, second, "tea", "ben")
		for i, from := range []*Rooms{first, second, third} {
			bot := room.JoinRequest{User: "bot", Name: "Bot"}
			text := "from " + from.self.Name
			sent, err := from.Announce(t.Context(), "tea", bot, text, text, true)
			require.NoError(t, err)
			assert.Equal(t, []any{i + 1, "bot", "Bot", ""}, []any{sent.Seq, sent.User, sent.Name, sent.Participant})
			again, err := third.Announce(t.Context(), "tea", bot, text, text, true)
			require.NoError(t, err)
			assert.Equal(t, sent.ID, again.ID, "a repeated nonce")
			ana.hears(t, text)
			ben.hears(t, text)

			about, at, err := from.Moderate(t.Context(), "tea", "ben", room.ModerationRequest{Action: room.Mute})
			require.NoError(t, err)
			assert.True(
				t,
				about.User == "ben" && !about.Muted && !at.At.IsZero() && !at.Unsaved,
				"%+v with %+v",
				about,
				at,
			)
			wait.Until(t, "ben is muted", func() bool { p, err := ben.Participant(); return err == nil && p.Muted })
			require.NoError(t, ben.Update(t.Context(), room.Change{Muted: new(false)}, func(room.Participant) {}))

			_, _, err = from.Moderate(t.Context(), "tea", "cleo", room.ModerationRequest{Action: room.Mute})
			require.Error(t, err, "an absent participant")
			inside, err := from.Inspect(t.Context(), "tea")
			require.NoError(t, err)
			require.Len(t, inside.First, 2)
			_, _, err = from.Moderate(t.Context(), "coffee", "", room.ModerationRequest{Action: room.Lock})
			require.ErrorIs(t, err, ErrEmptyRoom)
			_, err = from.Inspect(t.Context(), "coffee")
			require.ErrorIs(t, err, ErrEmptyRoom)
		}
		_, _, err := third.Moderate(t.Context(), "tea", "ben", room.ModerationRequest{Action: room.Ban})
		require.NoError(t, err)
		wait.Until(t, "ben is removed", func() bool { return ben.Room() == "" })
		assert.Equal(t, "tea", ana.Room())
	})
}
