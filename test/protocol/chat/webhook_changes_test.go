package chat

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

func TestChangesReachOnlyReceiversThatAsk(t *testing.T) {
	t.Parallel()
	for patterns, want := range map[string][]string{
		"":                    {"room.began tea", "participant.joined tea bea", "message.created tea first"},
		"participant message": {"participant.joined tea bea", "message.created tea first"},
		"message.edited":      {"message.edited tea second"},
		"participant.* message.*": {
			"participant.joined tea bea", "participant.muted tea bea", "participant.unmuted tea bea",
			"participant.role_changed tea bea",
			"message.created tea first", "message.edited tea second", "message.deleted tea",
		},
		"report.created": {"report.created tea"},
		"account.*":      {"account.created", "account.updated", "account.created", "account.updated", "account.deleted", "account.deleted"},
	} {
		t.Run(patterns, func(t *testing.T) {
			r, change := newReceiver(t, strings.Fields(patterns)...)
			inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
				link, err := s.Node.FirstOwner(t.Context())
				require.NoError(t, err)
				boss, bea := s.Owner(t, link), s.Reader(t, "bea")
				tea := boss.MustMakeRoom("tea", client.RoomSettings{}).Conversation
				direct := boss.MustOpenConversation(client.OpenParams{User: "bea"}).ID
				key := s.HTTPClient("")
				key.Key = testclient.TestKey.Flag()
				var bot string
				for _, next := range []func(){
					func() { bea.In("tea") },
					func() { boss.MustCall("moderate", object{"room": "tea", "user": "bea", "action": "mute"}, nil) },
					func() { bea.MustCall("update", object{"hand": true}, nil) },
					func() { bea.MustCall("update", object{"muted": false}, nil) },
					func() { boss.MustCall("set_room_role", object{"room": "tea", "user": "bea", "role": "host"}, nil) },
					func() { bea.MustPost(tea, "first") },
					func() { bea.MustCall("edit", object{"conversation": tea, "seq": 1, "text": "second"}, nil) },
					func() { bea.MustCall("react", object{"conversation": tea, "seq": 1, "emoji": "👍"}, nil) },
					func() { boss.MustCall("report", object{"conversation": tea, "seq": 1, "reason": "spam"}, nil) },
					func() { boss.MustCall("delete", object{"conversation": tea, "seq": 1}, nil) },
					func() { boss.MustPost(direct, "private") },
					func() { boss.MustCall("edit", object{"conversation": direct, "seq": 1, "text": "still private"}, nil) },
					func() { boss.MustCall("delete", object{"conversation": direct, "seq": 1}, nil) },
					func() { boss.MustCall("change_account", object{"name": "Chief"}, nil) },
					func() { bot = boss.MustMakeBot("Dice").Bot.ID },
					func() { boss.MustCall("change_person", object{"user": bot, "state": "disabled"}, nil) },
					func() { boss.MustCall("remove_bot", object{"user": bot}, nil) },
					func() { require.NoError(t, key.EraseUser(t.Context(), "cleo")) },
				} {
					next()
					time.Sleep(time.Second)
				}
				require.Equal(t, want, r.texts())
			})
		})
	}
}
