package timeouts

import (
	"encoding/json"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/wire"
)

// checkRequest refuses what a caller in a timeout may not do.
func (s *Service) checkRequest(c caller.Caller, method string, params json.RawMessage) (func(any), error) {
	until := Until(s.cfg.Records, c.User.ID, c.Network.String(), c.Since)
	if until != 0 && (isBarred(method, params) || method == "update" && renames(c, params)) {
		return nil, Refusal(until)
	}
	return nil, nil
}

// nameParams is the part of the params of update that a timeout restricts.
type nameParams struct {
	Name *string `json:"name,omitempty"`
}

// renames reports whether the params of update change the caller's name, which is a way to write to the room. It uses
// the method's own parser: with encoding/json, a later "NAME" would hide the "name" that the method reads.
func renames(c caller.Caller, params json.RawMessage) bool {
	change, err := wire.ReaderOf[nameParams]()(params) // the method rejects malformed params
	return err == nil && change.Name != nil && *change.Name != c.User.Name
}

// isBarred reports whether a request lets a user say something to others, or act on them as a host.
func isBarred(method string, params json.RawMessage) bool {
	switch method {
	case "chat",
		"whisper",
		"post",
		"edit",
		"react",
		"pin",
		"typing",
		"press",
		"call",
		"aside",
		"play_sound",
		"add_sound",
		"send_caption",
		"make_room",
		"change_room",
		"remove_room",
		"set_room_role",
		"set_room_group",
		"remove_sound",
		"create_stream_key",
		"call_phone",
		"moderate",
		"mute_everyone",
		"move",
		"close_room",
		"lock",
		"invite",
		"allow_inviting",
		"set_quality":
		return true
	case "open_conversation":
		return hasAny(params, "name", "users")
	case "change_conversation":
		return hasAny(params, "name", "add")
	case "change_account":
		return hasAny(params, "name", "about")
	case "record":
		return hasAny(params, "recording") // stopping stays possible
	case "set_listen_link", "set_dial_in":
		return hasAny(params, "enabled")
	}
	return false
}

// hasAny reports whether one of the params is given and is neither null nor false. It
// ignores the case of names, as encoding/json does.
func hasAny(params json.RawMessage, names ...string) bool {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(params, &given) // the method rejects malformed params
	for name, value := range given {
		if string(value) != "null" && string(value) != "false" &&
			slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) }) {
			return true
		}
	}
	return false
}
