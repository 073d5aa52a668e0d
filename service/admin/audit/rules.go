package audit

// auditRule turns a successful request into an entry of the audit log. The params `user` and `room` become its target
// and room.
type auditRule struct {
	action    string
	when      string // a param that must be given, and be neither false nor []; empty: always
	details   string // the params to record, separated by spaces; never secrets or messages
	inRoom    bool   // without `room`, it applies to the caller's room
	target    string // the path of the target's user ID in the result, as in "bot.id"
	result    string // the path of a string in the result to record, under its first name
	only      string // a field that must be true in the result; empty: always
	members   bool   // its lists of users are recorded in full, so that `audit_log {user}` finds each
	anonymous bool   // the entry names neither its actor nor its target, who may be the log's reader
	each      bool   // each of `users` is the target of an entry
	others    bool   // only if the target is not the caller
}

// auditRules returns the rules by method. The first one that applies is used.
func auditRules() map[string][]auditRule {
	const roomSettings = "title enter speak keep limit asides sounds record quality idle idleRoom category " +
		"textOnly announcement slowMode language vocabulary excludeModerators"
	return map[string][]auditRule{
		"change_account": {
			{action: "account.password_changed", when: "password", details: "login"},
			{action: "account.login_changed", when: "login", details: "login"},
		},
		"add_passkey":     {{action: "account.passkey_added", when: "credential"}},
		"remove_passkey":  {{action: "account.passkey_removed"}},
		"remove_identity": {{action: "account.identity_removed"}},
		"sign_out_device": {{action: "account.device_signed_out"}},
		"sign_out_others": {{action: "account.signed_out_everywhere"}},
		"delete_account":  {{action: "account.deleted"}},
		"remove_account":  {{action: "account.deleted"}},
		"change_person":   {{action: "account.changed", details: "role state address resetProfile reason"}},
		"ban_accounts":    {{action: "user.banned", details: "address resetProfile reason", each: true}},

		"ban_user":   {{action: "user.banned", details: "reason ttl address"}},
		"unban_user": {{action: "user.unbanned"}},
		"erase_user": {{action: "user.erased"}},
		"timeout":    {{action: "user.timeout", details: "duration reason"}},

		"create_call": {{action: "user.call_started", details: "from media", target: "call.to.id", result: "call.id"}},
		"end_call":    {{action: "user.call_ended", details: "call", target: "call.to.id"}},

		"make_group": {
			{action: "server.group_created", details: "name oidc add", result: "group.id", members: true},
		},
		"change_group": {
			{action: "server.group_changed", details: "group name oidc restrictMentions add remove", members: true},
		},
		"remove_group":   {{action: "server.group_removed", details: "group"}},
		"set_room_group": {{action: "room.role_changed", details: "group role"}},

		"create_emoji": {{action: "server.emoji_created", details: "name"}},
		"rename_emoji": {{action: "server.emoji_renamed", details: "name", result: "previous"}},
		"remove_emoji": {{action: "server.emoji_removed", result: "name"}},

		"create_stream_key": {{action: "link.stream_key_created", details: "name", inRoom: true}},
		"revoke_stream_key": {{action: "link.stream_key_revoked", inRoom: true}},
		"set_listen_link": {
			{action: "link.listen_link_on", when: "enabled", details: "showSpeakers paused", inRoom: true},
			{action: "link.listen_link_off", inRoom: true},
		},

		"set_dial_in": {{action: "link.dial_in_on", when: "enabled"}, {action: "link.dial_in_off"}},
		"replace_pin": {{action: "link.dial_in_on"}},
		"call_phone":  {{action: "link.phone_called", result: "number"}},

		"make_link":     {{action: "link.created", details: "kind rooms uses ttl"}},
		"remove_link":   {{action: "link.revoked", details: "link"}},
		"invite":        {{action: "link.room_invitation", details: "ttl", inRoom: true}},
		"invite_link":   {{action: "link.room_invitation", details: "ttl", inRoom: true, only: "created"}},
		"revoke_grants": {{action: "link.revoked", details: "grants invitations"}},
		"adopt_grants":  {{action: "link.adopted", details: "grants"}},
		"change_server": {
			{
				action:  "server.changed",
				details: "name registration roomCreation transcription retentionDays limitNewcomers",
			},
		},
		"pause_newcomers": {{action: "server.newcomers_paused", when: "paused"}, {action: "server.newcomers_resumed"}},

		"make_bot":   {{action: "bot.created", target: "bot.id"}},
		"change_bot": {{action: "bot.changed", details: "name token"}},
		"remove_bot": {{action: "bot.removed"}},

		"make_room":     {{action: "room.created", details: roomSettings}},
		"change_room":   {{action: "room.changed", details: roomSettings + " keepGrants"}},
		"remove_room":   {{action: "room.deleted"}},
		"set_room_role": {{action: "room.role_changed", details: "role"}},
		"leave_room":    {{action: "room.left"}},
		"moderate":      {{action: "room.moderated", details: "action role reason", inRoom: true}},
		"change_key":    {{action: "room.link_changed", inRoom: true}},
		"mute_everyone": {{action: "room.muted_everyone", inRoom: true}},
		"lock": {
			{action: "room.locked", when: "locked", inRoom: true},
			{action: "room.unlocked", inRoom: true},
		},
		"allow_inviting":  {{action: "room.changed", details: "allowed", inRoom: true}},
		"set_quality":     {{action: "room.changed", details: "quality", inRoom: true}},
		"arrange_rooms":   {{action: "server.rooms_arranged", details: "rooms categories"}},
		"remove_listener": {{action: "room.listener_removed", details: "ban reason", inRoom: true}},
		"unmute_stream":   {{action: "room.stream_unmuted", inRoom: true}},
		"rename_caller":   {{action: "room.caller_renamed", details: "name", inRoom: true}},
		"remove_sound":    {{action: "room.sound_removed", details: "sound"}},
		"close_room":      {{action: "room.closed", inRoom: true}},
		"move":            {{action: "room.moved_users", details: "users from"}},
		"set_caption_settings": {
			{action: "room.changed", details: "language vocabulary", inRoom: true},
		},
		"record": {
			{action: "recording.started", when: "recording", details: "transcript", inRoom: true},
			{action: "recording.stopped", inRoom: true},
		},
		"delete": {
			{action: "message.deleted", details: "conversation seq", target: "post.from.id", others: true},
		},
		"purge_messages":   {{action: "message.purged", details: "since"}},
		"purge_users":      {{action: "message.purged", details: "since", each: true}},
		"remove_reactions": {{action: "message.reactions_removed", details: "conversation seq emoji"}},
		"change_conversation": {
			{action: "conversation.members_removed", when: "remove", details: "conversation remove"},
		},
		"report":         {{action: "report.created", anonymous: true, result: "id"}},
		"resolve_report": {{action: "report.resolved", details: "report outcome", target: "report.user.id"}},
	}
}

// Covers reports whether a method can cause an entry.
func Covers(method string) bool { return len(auditRules()[method]) > 0 }
