package user

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/server"
	"hubbub/service/admin/audit"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

// unaudited are the methods that look administrative by their action or their params, but are not.
var unaudited = []string{
	// They only read.
	"accounts", "audit_log", "banned_users", "bots", "broadcast_settings", "group_members", "groups", "inspect_room",
	"links", "live_rooms", "people", "reports", "room_log", "room_people", "server_status", "timeouts", "users",
	"check_data", "room_access", "preview_retention",
	// The download that it permits is recorded.
	"export_account",
	// What they escalate to needs no rank.
	"open_conversation", "send_caption", "update",
}

func TestAdministrativeMethodsAreAudited(t *testing.T) {
	t.Parallel()
	modules, err := server.Protocol(t.Context())
	require.NoError(t, err)
	for _, module := range modules {
		for _, m := range module.Methods {
			rule, _ := policy.RuleOf(m.Action)
			administrative := rule.Rank != 0 || rule.Role == policy.Host || rule.Kinds == policy.APIKey ||
				m.Params.Implements(reflect.TypeFor[caller.Escalating]())
			if administrative && !slices.Contains(unaudited, m.Name) {
				assert.True(t, audit.Covers(m.Name), "%s needs a rule in service/admin/audit/rules.go", m.Name)
			}
		}
	}
}

type auditEntry struct {
	Action, Room  string
	Actor, Target client.User
	Details       object
}

func auditLog(owner *person, filter object) []auditEntry {
	owner.T.Helper()
	var log struct{ Entries []auditEntry }
	owner.MustCall("audit_log", filter, &log)
	return log.Entries
}

func TestAuditLogOfGroupsAndRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		owner, ben := own(t, node).ada(), node.Reader(t, "ben")
		node.Reader(t, "benno")
		team, err := owner.MakeGroup(t.Context(), "Team", "benno")
		require.NoError(t, err)
		owner.MustCall("change_group", object{"group": team.ID, "add": []string{"benno", "ben"}}, nil)
		require.NoError(t, owner.RemoveGroup(t.Context(), team.ID))
		found := auditLog(owner, object{"user": "ben"})
		require.Len(t, found, 1)
		assert.Equal(t, object{"group": team.ID, "name": "Team", "add": []any{"benno", "ben"}}, found[0].Details)
		assert.Len(t, auditLog(owner, object{"user": "benno"}), 2)

		ben.MustMakeRoom("tea", client.RoomSettings{})
		owner.MustCall("arrange_rooms", object{"rooms": []string{"tea"}, "categories": object{"tea": "Drinks"}}, nil)
		owner.MustCall("timeout", object{"user": "benno", "duration": 1000, "reason": "spam"}, nil)
		owner.MustCall("change_server", object{"transcription": "hosts"}, nil)
		for action, details := range map[string]object{
			"server.group_removed":  {"group": team.ID, "name": "Team"},
			"server.rooms_arranged": {"rooms": []any{"tea"}, "categories": map[string]any{"tea": "Drinks"}},
			"server.changed":        {"transcription": "hosts"},
			"user.timeout":          {"duration": 1000.0, "reason": "spam"},
		} {
			found := auditLog(owner, object{"action": action})
			require.Len(t, found, 1, action)
			assert.Equal(t, details, found[0].Details, action)
		}
		assert.Equal(t, "ben", auditLog(owner, object{"action": "room.created", "room": "tea"})[0].Actor.ID)
	})
}

func TestAuditLogOfChatModeration(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		owner, ben := own(t, node).ada(), node.Reader(t, "ben")
		node.Reader(t, "cy")
		tea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		ben.MustPost(tea, "buy this")
		var report struct{ ID string }
		owner.MustCall("report", object{"conversation": tea, "seq": 1, "reason": "spam"}, &report)
		owner.MustCall("resolve_report", object{"report": report.ID, "outcome": "actioned"}, nil)
		owner.MustCall("change_room", object{"room": "tea", "slowMode": 30}, nil)
		var chat struct{ Conversation client.Conversation }
		owner.MustCall("open_conversation", object{"users": []string{"ben", "cy"}}, &chat)
		owner.MustCall("change_conversation", object{"conversation": chat.Conversation.ID, "name": "Private"}, nil)
		owner.MustCall(
			"change_conversation",
			object{"conversation": chat.Conversation.ID, "remove": []string{"ben"}},
			nil,
		)
		owner.MustCall("ban_user", object{"user": "ben"}, nil)
		owner.MustCall("purge_messages", object{"user": "ben", "since": time.Now().Add(-time.Hour).UnixMilli()}, nil)

		var actions []string
		for _, e := range auditLog(owner, object{"user": "ben"}) {
			actions = append(actions, e.Action)
		}
		assert.Equal(
			t,
			[]string{"message.purged", "user.banned", "conversation.members_removed", "report.resolved"},
			actions,
		)
		assert.Len(t, auditLog(owner, object{"action": "conversation"}), 1)
		created := auditLog(owner, object{"action": "report.created"})[0]
		assert.Len(t, created.Details, 1)
		assert.NotContains(t, string(wire.Encode(created)), owner.User(), "the log reveals the reporter")
		assert.Equal(t, object{"slowMode": 30.0}, auditLog(owner, object{"action": "room.changed"})[0].Details)
	})
}
