package audit

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/room"
	"hubbub/service/admin/audit/auditdb"
)

// maxAuditValue limits a detail, in bytes of JSON. A request may succeed although it has an oversized param that the
// method ignores.
const maxAuditValue = 1024

// maxMemberList limits a list of a group's members instead. It is the size of a request.
const maxMemberList = 64 << 10

// pendingAudit is the entry of a request that has not finished yet.
type pendingAudit struct {
	auditRule
	auditdb.Event

	users []string // with each
}

// Rooms finds the targets of moderation.
type Rooms interface {
	// Participant returns a participant in this node's replica of a room, or the zero Participant. It does not block.
	Participant(name, id string) (p room.Participant, origin string, here bool)
}

// NameGroupsWith sets how entries get the name of a group, which must outlast it. Call it before the first request.
// name must not block.
func (l *Log) NameGroupsWith(name func(id string) (string, bool)) { l.groupName = name }

// Module returns the hook that records administrative requests once they have succeeded.
func (l *Log) Module(rooms Rooms) module.Module {
	rules := auditRules()
	onRequest := func(c caller.Caller, method string, params json.RawMessage) (succeeded func(any), _ error) {
		if len(rules[method]) == 0 {
			return nil, nil
		}
		if p := l.prepare(rooms, rules[method], c, method, params); p != nil {
			succeeded = func(result any) { l.complete(p, result) }
		}
		return succeeded, nil
	}
	return module.Module{Hooks: module.Hooks{Request: onRequest}, UserData: []userdata.Provider{l.userData()}}
}

// prepare returns nil unless a rule applies. It runs before the method, which may remove its target from the room.
func (l *Log) prepare(
	rooms Rooms, rules []auditRule, c caller.Caller, method string, encoded json.RawMessage,
) *pendingAudit {
	var params map[string]json.RawMessage
	_ = json.Unmarshal(encoded, &params) // the method rejects malformed params
	text := func(name string) (value string) {
		if json.Unmarshal(params[name], &value) != nil || identity.CheckIdentifier(name, value) != nil {
			return ""
		}
		return value
	}
	i := slices.IndexFunc(rules, func(r auditRule) bool { return r.when == "" || isSet(params[r.when]) })
	if i < 0 {
		return nil
	}
	p := &pendingAudit{auditRule: rules[i], Event: auditdb.Event{
		Class:   auditdb.User,
		Action:  rules[i].action,
		Actor:   c.User.ID,
		Address: c.Address,
		Target:  text("user"),
		Room:    text("room"),
		Details: make(map[string]any),
	}}
	if p.anonymous {
		p.Actor, p.Address, p.Target = "", netip.Addr{}, ""
	} else if c.Grants.Admin {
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
	if name, exists := l.groupName(text("group")); exists {
		p.Details["name"] = name
	}
	if p.each {
		_ = json.Unmarshal(params["users"], &p.users)
	}
	p.addDetails(params)
	return p
}

// isSet reports whether a param is given, and is neither false nor an empty list.
func isSet(param json.RawMessage) bool {
	return !slices.Contains([]string{"", "null", "false", "[]"}, strings.Join(strings.Fields(string(param)), ""))
}

func (p *pendingAudit) addDetails(params map[string]json.RawMessage) {
	for name := range strings.FieldsSeq(p.details) {
		value, given := params[name]
		var list []string
		limit := maxAuditValue
		if json.Unmarshal(value, &list) == nil && list != nil {
			value, _ = json.Marshal(list) // without the client's escapes, which would hide a user from a search
			if p.members {
				limit = maxMemberList
			}
		}
		switch _, known := p.Details[name]; {
		case !given, known && string(value) == "null":
		case len(value) > limit:
			p.Details[name] = "…"
		default:
			p.Details[name] = json.RawMessage(strings.ToValidUTF8(string(value), "\uFFFD"))
		}
	}
}

// complete records a request that has succeeded.
func (l *Log) complete(p *pendingAudit, result any) {
	if p.only != "" && !isSet(valueAt(result, p.only)) {
		return
	}
	if p.target != "" {
		p.Target = textAt(result, p.target)
	}
	if p.result != "" {
		name, _, _ := strings.Cut(p.result, ".")
		p.Details[name] = textAt(result, p.result)
	}
	for _, p.Target = range p.users {
		l.Record(p.Event)
	}
	if !p.each && (!p.others || p.Target != p.Actor) {
		l.Record(p.Event)
	}
}

// textAt returns the string at a dotted path in the JSON of v, or "".
func textAt(v any, path string) (text string) {
	_ = json.Unmarshal(valueAt(v, path), &text)
	return text
}

// valueAt returns what is at a dotted path in the JSON of v, or nil.
func valueAt(v any, path string) json.RawMessage {
	value, _ := json.Marshal(v) // it was sent as the response
	for name := range strings.SplitSeq(path, ".") {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(value, &fields)
		value = fields[name]
	}
	return value
}
