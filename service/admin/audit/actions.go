package audit

import (
	"maps"
	"slices"
	"strings"

	"hubbub/api/wire"
)

// Actions lists the actions of the audit log by group.
func Actions() map[string][]string {
	return map[string][]string{
		"account": {
			"changed", "created", "deleted", "device_signed_out", "exported", "identity_removed", "login_changed",
			"passkey_added", "passkey_removed", "password_changed", "password_reset", "signed_out_everywhere",
		},
		"bot":          {"changed", "created", "removed"},
		"conversation": {"members_removed"},
		"link": {
			"adopted",
			"created",
			"dial_in_off",
			"dial_in_on",
			"listen_link_off",
			"listen_link_on",
			"phone_called",
			"revoked",
			"room_invitation",
			"stream_key_created",
			"stream_key_revoked",
		},
		"message":   {"deleted", "purged", "reactions_removed"},
		"recording": {"started", "stopped"},
		"report":    {"created", "resolved"},
		"room": {
			"caller_renamed", "changed", "closed", "created", "deleted", "left", "link_changed", "listener_removed",
			"locked", "moderated", "moved_users", "muted_everyone", "role_changed", "sound_removed", "stream_unmuted",
			"unlocked",
		},
		"server": {
			"audit_exported", "changed", "emoji_created", "emoji_removed", "emoji_renamed", "group_changed",
			"group_created", "group_removed", "newcomers_paused", "newcomers_resumed", "restore_cancelled",
			"restore_staged", "restored", "rooms_arranged",
		},
		"sign_in": {"failed", "succeeded"},
		"user":    {"banned", "call_ended", "call_started", "erased", "exported", "timeout", "unbanned"},
	}
}

// CheckAction returns a protocol error that lists the choices, unless filter is empty, an action or a group.
func CheckAction(filter string) error {
	group, verb, hasVerb := strings.Cut(filter, ".")
	all := Actions()
	switch verbs := all[group]; {
	case filter == "" || verbs != nil && (!hasVerb || slices.Contains(verbs, verb)):
		return nil
	case verbs != nil:
		return wire.Invalid("unknown action %.40q: the group %s has %s", filter, group, strings.Join(verbs, ", "))
	}
	return wire.Invalid("unknown action %.40q: the groups are %s", filter,
		strings.Join(slices.Sorted(maps.Keys(all)), ", "))
}
