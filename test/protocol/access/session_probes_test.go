package access

import "hubbub/internal/policy"

// sessionProbes cover connections, presence in a room, whispers and calls.
func sessionProbes() []probe {
	reseat := (*world).reseat
	return []probe{
		{name: "connect", params: `"name":"Again"`, right: always, passes: 409},
		{name: "renew", params: `"token":"$token"`, right: always, only: members},
		{name: "ping", right: always},
		{name: "ice_servers", right: always},
		{name: "echo", params: `"offer":"v=0"`, right: always, passes: 400},
		{name: "set_mix", params: `"enabled":false`, right: always},
		{name: "open_audio", params: `"rate":1`, right: may(kinds(bot), 0), passes: 400},
		{name: "clear_audio", right: always, passes: 409},
		{name: "watch", params: `"videos":[]`, right: always},
		{name: "negotiate", params: `"offer":"v=0"`, right: attending, passes: 400},
		{name: "POST /v1/rpc", params: `{"jsonrpc":"2.0","id":1,"method":"ping"}`, right: may(members, 0)},
		{name: "GET /v1/openrpc.json", right: public},
		{name: "GET /v1/openapi.json", right: public},
		{name: "GET /v1/home", right: public},

		{name: "rooms", right: may(not(kinds(bareToken)), 0)},
		{name: "users", right: may(granted, 0), also: also(policy.ListUsers)},
		{name: "users", params: `"room":"tea"`, right: may(present.or(granted.and(admitted)), roomBan), refusal: 404},
		{name: "people", params: `"users":["$peer"]`, right: always},
		{name: "people", params: `"search":"pe"`, right: may(members.and(granted), 0), also: also(policy.SearchUsers)},
		{name: "GET /v1/rooms", right: always},
		// Without the session, the server knows a guest by the invitation or the guest token.
		{name: "GET /v1/door", path: "/v1/door?room=tea", right: reading},
		{name: "preview_room", params: `"room":"tea"`, right: reading},
		{name: "accept_invitation", params: `"token":"forged"`, right: always, only: accounts, passes: 401},

		{name: "join", params: `"room":"tea"`, right: reading, also: also(policy.Enter), after: reseat},
		{name: "leave", right: always, after: reseat},
		{name: "rotate_keys", params: `"epoch":1,"commit":"AAAA"`, right: attending, passes: 409},
		{
			name:        "update",
			params:      `"muted":false`,
			right:       may(present, timeout|serverMute|textOnly),
			explainedAs: serverMute,
			also:        also(policy.Speak),
		},
		{name: "update", params: `"muted":true`, right: attending},
		{name: "update", params: `"hand":true`, right: attending},
		{name: "update", params: `"name":"$new"`, right: may(present.and(guests), timeout), also: also(policy.Rename)},
		{name: "update", params: `"attributes":{"deafened":""}`, right: attending},

		{name: "whisper", params: `"to":"$peer","text":"psst"`, right: may(whisperers, timeout|block)},
		{name: "whisper", params: `"to":"absent","text":"psst"`, right: may(granted, timeout)},
		{name: "ack", params: `"whisper":"unknown"`, right: always},
		{
			name:   "call",
			params: `"to":"$peer","media":"audio"`,
			right:  may(granted, timeout|block),
			after: func(w *world) {
				if w.last.ok() {
					w.peer.must("hangup", object{"call": w.last.field("call", "id")})
				}
			},
		},
		{name: "answer", params: `"call":"unknown","accept":true`, right: always, passes: 404},
		{name: "hangup", params: `"call":"unknown"`, right: always, passes: 404},
		{name: "ring", params: `"to":"no such user"`, right: may(granted, timeout), passes: 400},
		{name: "stop_ring", params: `"ring":"unknown"`, right: always, passes: 404},
		{name: "approve_ring", params: `"ring":"unknown"`, right: always, passes: 404},
		{name: "group_calls", right: always},
		{
			name:   "create_call",
			params: `"from":"away","to":"absent","media":"audio"`,
			right:  may(kinds(apiKey), 0),
			passes: 480,
		},
		{name: "end_call", params: `"call":"unknown"`, right: may(kinds(apiKey), 0), passes: 404},
		{
			name:   "aside",
			params: `"to":["$peer"],"offer":$offer`,
			// A moderator who is a listener has no voice either.
			right: may(speaking.who.and(whisperers).and(not(roles(listener))), speaking.stoppedBy|block),
			after: func(w *world) { w.actor.call("leave_aside", object{"aside": w.last.field("aside", "id")}) },
		},
		{name: "join_aside", params: `"aside":"unknown","offer":"v=0"`, right: always, passes: 404},
		{name: "speak_aside", params: `"aside":"unknown","speaking":true`, right: always, passes: 404},
		{name: "leave_aside", params: `"aside":"unknown"`, right: always, passes: 404},

		// Protecting oneself stays possible.
		{name: "block", params: `"user":"third"`, right: always},
		{name: "unblock", params: `"user":"third"`, right: always},
		{name: "set_idle", params: `"idle":false`, right: always},
		{name: "leave_room", params: `"room":"unknown"`, right: always, passes: 404},
		{name: "set_privacy", params: `"refuseGroups":false`, right: always},
		{name: "set_status", params: `"status":"online"`, right: always},
		{name: "make_remote_token", right: always},
		{name: "revoke_remote_token", right: always},
		{name: "POST /v1/remote/{action}", path: "/v1/remote/press", right: never}, // it takes only its own token
	}
}
