package core

// outcomes are the error codes, or 0 for success, for a guest, a member of the private room, a user
// who is banned from it, a token user, a bot and an API key. Over HTTP every method is 401 for the
// guest, and 409 if it needs a WebSocket.
type outcomes [6]int

// accessRow is a method or route with what each caller gets from it.
type accessRow struct {
	name   string // of the method, or the route's pattern
	params string // JSON; words in capitals are placeholders: see newMatrix
	path   string // of a route, where it differs from the pattern
	want   outcomes
	// private is in a successful response if and only if the caller may read the private room.
	private string
}

// accessRows returns the access matrix. The rows run in order on one server, so those that destroy
// something come last. No caller is in a room unless a row says so.
func accessRows() []accessRow {
	const (
		vault        = `{"room":"vault"}`
		conversation = `{"conversation":"CONVERSATION"}`
		firstPost    = `{"conversation":"CONVERSATION","seq":1}`      // the owner's
		remark       = `{"conversation":"CONVERSATION","seq":REMARK}` // a speaker's
	)
	var (
		anyone = outcomes{}
		all    = func(code int) outcomes { return outcomes{code, code, code, code, code, code} }
		// readers is for the content of the room.
		readers = func(code int) outcomes { return outcomes{code, 0, code, code, code, 0} }
		// moderators is for what only the API key may do.
		moderators = outcomes{403, 403, 403, 403, 403, 0}
		// hosts also hides the room from those who may not enter it.
		hosts = outcomes{404, 403, 404, 404, 404, 0}
		// accounts is for callers with an account, which bots have too.
		accounts = func(code int) outcomes { return outcomes{403, code, code, 403, code, 403} }
		persons  = func(code int) outcomes { return outcomes{403, code, code, 403, 403, 403} }
		// devices is for routes that take the device token of an account.
		devices = func(code int) outcomes { return outcomes{401, code, code, 401, code, 401} }
	)
	return []accessRow{
		// Sessions and media.
		{name: "connect", params: `{"name":"Again"}`, want: all(409)},
		{name: "renew", params: `{"token":"forged"}`, want: outcomes{401, 0, 0, 401, 0}},
		{name: "ping", want: anyone},
		{name: "ice_servers", want: anyone},
		{name: "echo", params: `{"offer":"v=0"}`, want: all(400)},
		{name: "set_mix", params: `{"enabled":true}`, want: anyone},
		{name: "watch", params: `{"videos":[]}`, want: anyone},
		{name: "negotiate", params: `{"offer":"v=0"}`, want: all(409)},
		{name: "translate", params: `{"text":"hello","to":"de"}`, want: anyone},
		{name: "POST /v1/rpc", params: `{"jsonrpc":"2.0","id":1,"method":"ping"}`, want: outcomes{401}},
		{name: "GET /v1/openrpc.json", want: anyone},
		{name: "GET /v1/openapi.json", want: anyone},
		{name: "GET /v1/home", want: anyone},

		// Lists.
		{name: "users", want: anyone, private: "vault"},
		{name: "users", params: vault, want: readers(404), private: "bystander"},
		{name: "rooms", want: anyone, private: "vault"},
		{name: "GET /v1/rooms", want: anyone, private: "vault"},
		{name: "GET /v1/door", path: "/v1/door?room=vault", want: readers(403), private: "bystander"},
		{name: "GET /v1/door", path: "/v1/door?room=VAULT", want: anyone, private: "bystander"},
		{name: "people", params: `{"users":["BYSTANDER"]}`, want: anyone},
		{name: "people", params: `{"search":"by"}`, want: outcomes{403}},

		// Methods that require being in a room.
		{name: "update", params: `{"muted":true}`, want: all(409)},
		{name: "history", want: all(409)},
		{name: "set_caption_settings", params: `{"language":"de"}`, want: all(409)},
		{name: "set_quality", params: `{"quality":64}`, want: all(409)},
		{
			name:   "change_key",
			params: `{"keyId":"AAAA","newKeyId":"BBBB","commit":"AAAA","history":"AAAA","recipients":[]}`,
			want:   all(409),
		},
		{name: "rotate_keys", params: `{"epoch":1,"commit":"AAAA"}`, want: all(409)},
		{name: "play_sound", params: `{"sound":"SOUND"}`, want: all(409)},
		{name: "captions", params: `{"enabled":true}`, want: all(409)},
		{name: "send_caption", params: `{"text":"hello"}`, want: all(409)},
		{name: "record", params: `{"recording":true}`, want: all(409)},
		{name: "aside", params: `{"to":["BYSTANDER"],"offer":"v=0"}`, want: all(409)},
		{name: "join_aside", params: `{"aside":"unknown","offer":"v=0"}`, want: all(404)},
		{name: "speak_aside", params: `{"aside":"unknown","speaking":true}`, want: all(404)},
		{name: "leave_aside", params: `{"aside":"unknown"}`, want: all(404)},
		{name: "join", params: vault, want: readers(403), private: "bystander"},
		{name: "leave", want: anyone},

		// Direct messages and calls.
		{name: "whisper", params: `{"to":"offline","text":"hello"}`, want: anyone},
		{name: "ack", params: `{"whisper":"unknown"}`, want: anyone},
		{name: "call", params: `{"to":"offline","media":"audio"}`, want: all(480)},
		{name: "answer", params: `{"call":"unknown","accept":true}`, want: all(404)},
		{name: "hangup", params: `{"call":"unknown"}`, want: all(404)},

		// The room's messages.
		{name: "open_conversation", params: vault, want: readers(403)},
		{name: "conversations", want: anyone, private: "vault"},
		{name: "posts", params: conversation, want: readers(403), private: "RECORDING"},
		{name: "search", params: `{"text":"plans"}`, want: anyone, private: privateMark},
		{
			name:    "search",
			params:  `{"text":"plans","conversation":"CONVERSATION"}`,
			want:    readers(403),
			private: privateMark,
		},
		{name: "post", params: `{"conversation":"CONVERSATION","text":"hush, a reply"}`, want: readers(403)},
		{name: "edit", params: `{"conversation":"CONVERSATION","seq":1,"text":"forged"}`, want: all(403)},
		{
			name:    "react",
			params:  `{"conversation":"CONVERSATION","seq":1,"emoji":"👍"}`,
			want:    readers(403),
			private: privateMark,
		},
		{name: "read", params: firstPost, want: readers(403)},
		{name: "read_all", want: anyone},
		{name: "mentions", want: anyone},
		{name: "mark_unread", params: firstPost, want: readers(403)},
		{name: "typing", params: conversation, want: readers(404)},
		{name: "looking", params: conversation, want: anyone},
		{name: "change_conversation", params: `{"conversation":"CONVERSATION","notify":"all"}`, want: readers(403)},
		{name: "remove_preview", params: firstPost, want: all(403)},
		{name: "remove_preview", params: remark, want: moderators},
		{name: "commands", params: conversation, want: readers(403)},
		{name: "commands", params: vault, want: all(409)},
		{
			name:   "press",
			params: `{"conversation":"CONVERSATION","seq":1,"command":"/roll"}`,
			want:   outcomes{403, 404, 403, 403, 403, 404},
		},
		{name: "set_commands", params: `{"commands":{}}`, want: outcomes{403, 403, 403, 403, 0, 403}},
		{name: "sounds", params: vault, want: readers(403), private: privateMark},
		{
			name:   "add_sound",
			params: `{"room":"vault","file":"FILE","name":"Horn","emoji":"📯"}`,
			want:   outcomes{403, 404, 403, 403, 403, 404},
		},

		{name: "pins", params: conversation, want: readers(403)},
		{name: "pin", params: `{"conversation":"CONVERSATION","seq":1,"pinned":true}`, want: moderators},

		// Reports.
		{name: "report", params: `{"user":"BYSTANDER","reason":"spam"}`, want: anyone},
		{name: "report", params: `{"conversation":"CONVERSATION","seq":1,"reason":"spam"}`, want: readers(403)},
		{name: "reports", want: moderators, private: privateMark},
		{name: "reports", params: vault, want: moderators, private: privateMark},
		{name: "resolve_report", params: `{"report":"999","outcome":"dismissed"}`, want: all(404)},

		// Blocks, status, timeouts, groups and remote control.
		{name: "block", params: `{"user":"offline"}`, want: anyone},
		{name: "unblock", params: `{"user":"offline"}`, want: anyone},
		{name: "set_idle", params: `{"idle":false}`, want: anyone},
		{name: "set_status", params: `{"status":"online"}`, want: anyone},
		{name: "timeout", params: `{"user":"offline","duration":0}`, want: moderators},
		{name: "timeouts", want: moderators},
		{name: "groups", want: outcomes{403}},
		{name: "make_group", params: `{"name":""}`, want: outcomes{403, 403, 403, 403, 403, 400}},
		{name: "group_members", params: `{"group":"unknown"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "change_group", params: `{"group":"unknown"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "remove_group", params: `{"group":"unknown"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{
			name:   "set_room_group",
			params: `{"room":"vault","group":"unknown"}`,
			want:   outcomes{404, 403, 404, 404, 404, 404},
		},
		{name: "arrange_rooms", params: `{"rooms":["vault"]}`, want: moderators},
		{name: "make_remote_token", want: anyone},
		{name: "revoke_remote_token", want: anyone},
		{name: "POST /v1/remote/{action}", path: "/v1/remote/press", want: all(401)},

		// Custom emoji.
		{name: "custom_emoji", want: anyone},
		{name: "create_emoji", params: `{"name":"tea","file":"unknown"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "rename_emoji", params: `{"emoji":"none","name":"tea"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "remove_emoji", params: `{"emoji":"none"}`, want: outcomes{403, 403, 403, 403, 403, 404}},

		// Files and exports.
		{name: "GET /v1/files/{id}", path: "/v1/files/FILE", want: readers(404)},
		{name: "GET /v1/files/{id}", path: "/v1/files/RECORDING", want: readers(404)},
		{name: "GET /v1/files/{id}/preview", path: "/v1/files/FILE/preview", want: readers(404)},
		{name: "GET /v1/files/{id}/parts/{part}", path: "/v1/files/RECORDING/parts/0", want: readers(404)},
		{name: "GET /v1/files/{id}/mix", path: "/v1/files/RECORDING/mix", want: readers(404)},
		{name: "GET /v1/files/{id}/transcript", path: "/v1/files/RECORDING/transcript", want: readers(404)},
		{name: "GET /v1/files/{id}/transcript.vtt", path: "/v1/files/RECORDING/transcript.vtt", want: readers(404)},
		{name: "GET /v1/files/{id}/transcript.txt", path: "/v1/files/RECORDING/transcript.txt", want: readers(404)},
		{name: "HEAD /v1/files/{id}", path: "/v1/files/RECORDING", want: all(404)},
		{name: "PATCH /v1/files/{id}", path: "/v1/files/RECORDING", params: "x", want: all(404)},
		{name: "DELETE /v1/files/{id}", path: "/v1/files/RECORDING", want: all(404)},
		{name: "POST /v1/files", want: anyone},
		{name: "POST /v1/files/access", want: anyone},
		{name: "GET /v1/account/export", want: devices(0), private: "hush, a reply"},
		{name: "GET /v1/account/export", path: "/v1/account/export?files=true", want: devices(0)},

		// Push notifications.
		{name: "notifications", want: accounts(0)},
		{name: "subscribe", params: "SUBSCRIPTION", want: accounts(0)},
		{name: "unsubscribe", want: accounts(0)},
		{name: "set_quiet_hours", want: accounts(0)},
		{name: "told", params: firstPost, want: accounts(0)},
		{
			name:    "GET /v1/notifications/conversations/{id}",
			path:    "/v1/notifications/conversations/CONVERSATION",
			want:    outcomes{401, 0, 403, 401, 403, 401},
			private: "vault",
		},
		{
			name: "POST /v1/notifications/conversations/{id}/told",
			path: "/v1/notifications/conversations/CONVERSATION/told?seq=1",
			want: devices(0),
		},
		{name: "GET /v1/notifications/users/{id}", path: "/v1/notifications/users/unknown", want: devices(0)},
		{name: "GET /v1/notifications/calls/{id}", path: "/v1/notifications/calls/unknown", want: devices(404)},
		{
			name: "POST /v1/notifications/calls/{id}/decline",
			path: "/v1/notifications/calls/unknown/decline",
			want: devices(404),
		},

		// The caller's account.
		{name: "account", want: accounts(0)},
		{name: "members", want: accounts(0)},
		{name: "change_account", params: `{"about":"hello"}`, want: accounts(0)},
		{name: "add_passkey", want: persons(0)},
		{name: "remove_passkey", params: `{"passkey":"unknown"}`, want: outcomes{403, 0, 0, 403, 409, 403}},
		{name: "remove_identity", params: `{"identity":"unknown"}`, want: persons(0)},
		{name: "sign_out_device", params: `{"device":"unknown"}`, want: accounts(0)},
		{name: "sign_out_others", want: accounts(0)},
		{name: "delete_account", params: `{"current":"wrong password"}`, want: all(403)},
		{name: "PUT /v1/account/picture", params: "not an image", want: devices(400)},
		{name: "DELETE /v1/account/picture", want: devices(0)},
		{name: "GET /v1/pictures/{id}", path: "/v1/pictures/unknown", want: all(404)},
		{
			name:   "POST /v1/account/sign_up",
			params: `{"login":"newcomer","password":"correct horse","name":"New"}`,
			want:   all(403),
		},
		{name: "POST /v1/account/sign_in", params: `{"login":"member","password":"correct horse"}`, want: anyone},
		{name: "POST /v1/account/passkey", params: `{}`, want: anyone},
		{name: "POST /v1/account/reset", params: `{"link":"unknown","password":"correct horse"}`, want: all(404)},
		{name: "POST /v1/account/link", params: `{"link":"unknown"}`, want: all(404)},
		{name: "POST /v1/account/provider", params: `{}`, want: all(404)},
		{name: "GET /v1/account/provider", want: all(404)},
		{name: "POST /v1/account/provider/logout", want: all(404)},

		// Server administration.
		{name: "accounts", want: moderators},
		{name: "change_person", params: `{"user":"BYSTANDER","state":"active"}`, want: moderators},
		{name: "change_person", params: `{"user":"BYSTANDER","role":"owner"}`, want: all(403)},
		{name: "make_link", params: `{"kind":"invite"}`, want: moderators},
		{name: "make_link", params: `{"kind":"reset","user":"BYSTANDER"}`, want: all(403)},
		{name: "links", want: moderators},
		{name: "remove_link", params: `{"link":"LINK"}`, want: all(403)},
		{name: "remove_link", params: `{"link":"KEYS_LINK"}`, want: moderators},
		{name: "change_server", params: `{"name":"Taken over"}`, want: all(403)},
		{name: "server_status", want: moderators},
		{name: "check_data", want: moderators},
		{name: "live_rooms", want: moderators, private: "bystander"},
		{name: "audit_log", want: moderators, private: "vault"},
		{name: "ban_user", params: `{"user":"spammer"}`, want: moderators},
		{name: "banned_users", want: moderators},
		{name: "unban_user", params: `{"user":"spammer"}`, want: moderators},
		{
			name: "GET /v1/users/{id}/export",
			path: "/v1/users/spammer/export",
			want: outcomes{401, 401, 401, 401, 401, 404},
		},
		{name: "export_account", params: `{"user":"BYSTANDER"}`, want: moderators},
		{
			name: "GET /v1/accounts/{id}/export",
			path: "/v1/accounts/unknown/export",
			want: outcomes{401, 403, 403, 401, 403, 404},
		},
		{name: "remove_account", params: `{"user":"unknown"}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "GET /v1/audit-log/export", want: outcomes{401, 403, 403, 401, 403, 0}, private: "vault"},
		{name: "preview_retention", params: `{"days":30}`, want: all(403)},
		{name: "change_server", params: `{"retentionDays":1}`, want: all(403)},
		{name: "erase_user", params: `{"user":"spammer"}`, want: moderators},
		{name: "bots", want: moderators},
		{name: "make_bot", params: `{"name":"Another"}`, want: moderators},
		{name: "change_bot", params: `{"user":"SPARE_BOT","token":"new"}`, want: all(403)},
		{name: "change_bot", params: `{"user":"KEYS_BOT","token":"new"}`, want: moderators},
		{name: "remove_bot", params: `{"user":"SPARE_BOT"}`, want: all(403)},
		{name: "remove_bot", params: `{"user":"KEYS_BOT"}`, want: moderators},

		// Broadcast. Only a bearer token counts, so the API key is 401 for routes.
		{name: "broadcast_settings", params: vault, want: moderators},
		{name: "create_stream_key", params: `{"room":"vault","name":"OBS"}`, want: moderators},
		{
			name:   "revoke_stream_key",
			params: `{"room":"vault","key":"unknown"}`,
			want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{name: "set_listen_link", params: `{"room":"vault","enabled":false}`, want: moderators},
		{
			name:   "remove_listener",
			params: `{"room":"vault","user":"BYSTANDER"}`,
			want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{
			name:   "unmute_stream",
			params: `{"room":"vault","user":"BYSTANDER"}`,
			want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		// This server has no trunk, so those who are allowed get 404.
		{name: "dial_in", params: vault, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "replace_pin", params: vault, want: outcomes{403, 403, 403, 403, 403, 404}},
		{name: "set_dial_in", params: `{"room":"vault","enabled":true}`, want: outcomes{403, 403, 403, 403, 403, 404}},
		{
			name:   "call_phone",
			params: `{"room":"vault","number":"+15550100"}`,
			want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{
			name:   "rename_caller",
			params: `{"room":"vault","user":"BYSTANDER","name":"Bo"}`,
			want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{name: "cancel_phone_call", params: `{"call":"unknown"}`, want: all(404)},
		{name: "POST /v1/whip/{room}", path: "/v1/whip/vault", want: outcomes{401, 415, 403, 403, 403, 401}},
		// An account listens only while the listen link is on.
		{name: "POST /v1/whep/{room}", path: "/v1/whep/vault", want: outcomes{401, 403, 403, 403, 403, 401}},
		{
			name: "GET /v1/listen/{room}",
			path: "/v1/listen/call:1",
			want: all(404),
		}, // a stream never ends; see service/media/broadcast
		{name: "GET /v1/listen/{room}/captions", path: "/v1/listen/call:1/captions", want: all(404)},
		{name: "GET /v1/listen/{room}/events", path: "/v1/listen/call:1/events", want: all(404)},
		{name: "PATCH /v1/whip/{room}/{session}", path: "/v1/whip/vault/unknown", want: all(415)},
		{name: "PATCH /v1/whep/{room}/{session}", path: "/v1/whep/vault/unknown", want: all(415)},
		{name: "DELETE /v1/whip/{room}/{session}", path: "/v1/whip/vault/unknown", want: all(404)},
		{name: "DELETE /v1/whep/{room}/{session}", path: "/v1/whep/vault/unknown", want: all(404)},

		// Moderation of the room from outside.
		{name: "make_room", params: `{"name":"vault"}`, want: outcomes{403, 409, 409, 409, 409, 409}},
		{name: "inspect_room", params: vault, want: moderators, private: "bystander"},
		{name: "room_people", params: vault, want: hosts, private: "bystander"},
		{name: "room_log", params: vault, want: hosts, private: "bystander"},
		{name: "change_room", params: `{"room":"vault","title":"hush room"}`, want: hosts},
		{name: "set_room_role", params: `{"room":"vault","user":"BYSTANDER","role":"listener"}`, want: hosts},
		{name: "chat", params: `{"room":"vault","text":"hush, an announcement"}`, want: moderators},
		{name: "invite", params: vault, want: moderators},
		{name: "allow_inviting", params: `{"room":"vault","allowed":false}`, want: moderators},
		{name: "lock", params: `{"room":"vault","locked":true}`, want: moderators},
		{name: "moderate", params: `{"room":"vault","user":"BYSTANDER","action":"mute"}`, want: moderators},
		{name: "record", params: `{"room":"vault","recording":false}`, want: moderators},
		{name: "mute_everyone", params: vault, want: moderators},
		{name: "move", params: `{"from":"vault","room":"garden"}`, want: moderators, private: "bystander"},
		{name: "remove_sound", params: `{"room":"vault","sound":"SOUND"}`, want: moderators},
		{name: "delete", params: firstPost, want: all(403)},
		{name: "delete", params: remark, want: moderators},
		{name: "purge_messages", params: `{"room":"vault","user":"BYSTANDER","since":NOW}`, want: moderators},
		{name: "purge_messages", params: `{"user":"BYSTANDER","since":NOW}`, want: moderators},
		{name: "close_room", params: vault, want: moderators},
		{name: "remove_room", params: vault, want: hosts},
		{name: "POST /v1/account/sign_out", params: `{}`, want: anyone},
	}
}
