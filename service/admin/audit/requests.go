package audit

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/room"
	"hubbub/service/admin/audit/auditdb"
)

// auditRule turns a successful request into an entry of the audit log. The params `user` and `room` become its target
// and room.
type auditRule struct {
	action  string
	when    string // a param that must be given, and not be false; empty: always
	details string // the params to record, separated by spaces; never secrets or messages
	inRoom  bool   // without `room`, it applies to the caller's room
	target  string // the path of the target's user ID in the result, as in "bot.id"
	result  string // a field of the result to record
	others  bool   // only if the target is not the caller
}

// auditRules returns the rules by method. The first one that applies is used.
func auditRules() map[string][]auditRule {
	const roomSettings = "title enter speak keep limit asides sounds record quality idle idleRoom category textOnly announcement"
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
		"change_person":   {{action: "account.changed", details: "role state"}},

		"ban_user":   {{action: "user.banned", details: "reason ttl"}},
		"unban_user": {{action: "user.unbanned"}},
		"erase_user": {{action: "user.erased"}},
		"timeout":    {{action: "user.timeout", details: "duration"}},

		"make_group":     {{action: "server.group_created", details: "name oidc add"}},
		"change_group":   {{action: "server.group_changed", details: "group name oidc add remove"}},
		"remove_group":   {{action: "server.group_removed", details: "group"}},
		"set_room_group": {{action: "room.role_changed", details: "group role"}},

		"create_stream_key": {{action: "link.stream_key_created", details: "name", inRoom: true}},
		"revoke_stream_key": {{action: "link.stream_key_revoked", inRoom: true}},
		"set_listen_link": {
			{action: "link.listen_link_on", when: "enabled", inRoom: true},
			{action: "link.listen_link_off", inRoom: true},
		},

		"set_dial_in": {{action: "link.dial_in_on", when: "enabled"}, {action: "link.dial_in_off"}},
		"call_phone":  {{action: "link.phone_called", result: "number"}},

		"make_link":     {{action: "link.created", details: "kind rooms uses ttl"}},
		"remove_link":   {{action: "link.revoked", details: "link"}},
		"invite":        {{action: "link.room_invitation", details: "ttl", inRoom: true}},
		"change_server": {{action: "server.changed", details: "name registration roomCreation transcription"}},

		"make_bot":   {{action: "bot.created", target: "bot.id"}},
		"change_bot": {{action: "bot.changed", details: "name token"}},
		"remove_bot": {{action: "bot.removed"}},

		"make_room":     {{action: "room.created", details: roomSettings}},
		"change_room":   {{action: "room.changed", details: roomSettings}},
		"remove_room":   {{action: "room.deleted"}},
		"set_room_role": {{action: "room.role_changed", details: "role"}},
		"moderate":      {{action: "room.moderated", details: "action role reason", inRoom: true}},
		"mute_everyone": {{action: "room.muted_everyone", inRoom: true}},
		"lock": {
			{action: "room.locked", when: "locked", inRoom: true},
			{action: "room.unlocked", inRoom: true},
		},
		"allow_inviting": {{action: "room.changed", details: "allowed", inRoom: true}},
		"close_room":     {{action: "room.closed", inRoom: true}},
		"move":           {{action: "room.moved_users", details: "users from"}},
		"record": {
			{action: "recording.started", when: "recording", details: "transcript", inRoom: true},
			{action: "recording.stopped", inRoom: true},
		},
		"delete": {
			{action: "message.deleted", details: "conversation seq", target: "post.from.id", others: true},
		},
	}
}

// maxAuditValue limits a detail, in bytes of JSON. A request may succeed although it has an oversized param that the
// method ignores.
const maxAuditValue = 1024

// pendingAudit is the entry of a request that has not finished yet.
type pendingAudit struct {
	auditRule
	auditdb.Event
}

// Rooms finds the targets of moderation.
type Rooms interface {
	// Participant returns a participant in this node's replica of a room, or the zero Participant. It does not block.
	Participant(name, id string) (p room.Participant, origin string, here bool)
}

// Module returns the hook that records administrative requests once they have succeeded.
func (l *Log) Module(rooms Rooms) module.Module {
	rules := auditRules()
	onRequest := func(c caller.Caller, method string, params json.RawMessage) (succeeded func(any), _ error) {
		if len(rules[method]) == 0 {
			return nil, nil
		}
		if p := prepare(rooms, rules[method], c, method, params); p != nil {
			succeeded = func(result any) { l.complete(p, result) }
		}
		return succeeded, nil
	}
	return module.Module{Hooks: module.Hooks{Request: onRequest}}
}

// prepare returns nil unless a rule applies. It runs before the method, which may remove its target from the room.
func prepare(rooms Rooms, rules []auditRule, c caller.Caller, method string, encoded json.RawMessage) *pendingAudit {
	var params map[string]json.RawMessage
	_ = json.Unmarshal(encoded, &params) // the method rejects malformed params
	text := func(name string) (value string) {
		if json.Unmarshal(params[name], &value) != nil || identity.CheckIdentifier(name, value) != nil {
			return ""
		}
		return value
	}
	i := slices.IndexFunc(rules, func(r auditRule) bool {
		return r.when == "" || !slices.Contains([]string{"", "null", "false"}, string(params[r.when]))
	})
	if i < 0 {
		return nil
	}
	p := &pendingAudit{rules[i], auditdb.Event{
		Class:   auditdb.User,
		Action:  rules[i].action,
		Actor:   c.User.ID,
		Address: c.Address,
		Target:  text("user"),
		Room:    text("room"),
		Details: make(map[string]any),
	}}
	if c.Grants.Admin {
		p.Class = auditdb.Admin
	}
	if method == "make_room" {
		p.Room = text("name")
	}
	if p.inRoom {
		p.Room = cmp.Or(p.Room, c.Seat.Room())
	}
	if room.IsCall(p.Room) {
		return nil // calls are private
	}
	if id := text("participant"); id != "" {
		target, _, _ := rooms.Participant(p.Room, id)
		if p.Target = target.User; p.Target == "" { // the room has no replica on this node
			p.Details["participant"] = id
		}
	}
	for name := range strings.FieldsSeq(p.details) {
		if value, given := params[name]; len(value) > maxAuditValue {
			p.Details[name] = "…"
		} else if given {
			p.Details[name] = json.RawMessage(strings.ToValidUTF8(string(value), "\uFFFD"))
		}
	}
	return p
}

// complete records a request that has succeeded.
func (l *Log) complete(p *pendingAudit, result any) {
	if p.target != "" {
		p.Target = textAt(result, p.target)
	}
	if p.result != "" {
		p.Details[p.result] = textAt(result, p.result)
	}
	if !p.others || p.Target != p.Actor {
		l.Record(p.Event)
	}
}

// textAt returns the string at a dotted path in the JSON of v, or "".
func textAt(v any, path string) (text string) {
	value, _ := json.Marshal(v) // it was sent as the response
	for name := range strings.SplitSeq(path, ".") {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(value, &fields)
		value = fields[name]
	}
	_ = json.Unmarshal(value, &text)
	return text
}
