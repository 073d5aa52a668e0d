// Package accessmatrix lists a request for every method and route. test/protocol/core checks what each caller gets, and
// test/compatibility that it includes what earlier releases allowed.
package accessmatrix

// PrivateMark is part of every text in the private room.
const PrivateMark = "hush"

// outcomes are the error codes, or 0 for success, for a guest, a member of the private room, a user
// who is banned from it, a token user, a bot and an API key. Over HTTP every method is 401 for the
// guest, and 409 if it needs a WebSocket.
type outcomes [6]int

// Row is a method or route with what each caller gets from it.
type Row struct {
	Name   string // of the method, or the route's pattern
	Params string // JSON; words in capitals are placeholders
	Path   string // of a route, where it differs from the pattern
	Want   outcomes
	// Private is in a successful response if and only if the caller may read the private room.
	Private string
}

// Rows returns the access matrix. The rows run in order on one server, so those that destroy
// something come last. No caller is in a room unless a row says so.
func Rows() []Row {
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
	return []Row{
		// Sessions and media.
		{Name: "connect", Params: `{"name":"Again"}`, Want: all(409)},
		{Name: "renew", Params: `{"token":"forged"}`, Want: outcomes{401, 0, 0, 401, 0}},
		{Name: "ping", Want: anyone},
		{Name: "ice_servers", Want: anyone},
		{Name: "echo", Params: `{"offer":"v=0"}`, Want: all(400)},
		{Name: "set_mix", Params: `{"enabled":true}`, Want: anyone},
		{Name: "watch", Params: `{"videos":[]}`, Want: anyone},
		{Name: "negotiate", Params: `{"offer":"v=0"}`, Want: all(409)},
		{Name: "translate", Params: `{"text":"hello","to":"de"}`, Want: anyone},
		{Name: "POST /v1/rpc", Params: `{"jsonrpc":"2.0","id":1,"method":"ping"}`, Want: outcomes{401}},
		{Name: "GET /v1/openrpc.json", Want: anyone},
		{Name: "GET /v1/openapi.json", Want: anyone},
		{Name: "GET /v1/home", Want: anyone},

		// Lists.
		{Name: "users", Want: anyone, Private: "vault"},
		{Name: "users", Params: vault, Want: readers(404), Private: "bystander"},
		{Name: "rooms", Want: anyone, Private: "vault"},
		{Name: "GET /v1/rooms", Want: anyone, Private: "vault"},
		{Name: "GET /v1/door", Path: "/v1/door?room=vault", Want: readers(403), Private: "bystander"},
		{Name: "GET /v1/door", Path: "/v1/door?room=VAULT", Want: anyone, Private: "bystander"},
		{Name: "preview_room", Params: vault, Want: readers(403), Private: "bystander"},
		{Name: "accept_invitation", Params: `{"token":"forged"}`, Want: accounts(401)},
		{Name: "accept_link", Params: `{"link":"forged"}`, Want: accounts(404)},
		{Name: "people", Params: `{"users":["BYSTANDER"]}`, Want: anyone},
		{Name: "people", Params: `{"search":"by"}`, Want: outcomes{403}},

		// Methods that require being in a room.
		{Name: "update", Params: `{"muted":true}`, Want: all(409)},
		{Name: "history", Want: all(409)},
		{Name: "set_caption_settings", Params: `{"language":"de"}`, Want: all(409)},
		{Name: "set_quality", Params: `{"quality":64}`, Want: all(409)},
		{
			Name:   "change_key",
			Params: `{"keyId":"AAAA","newKeyId":"BBBB","commit":"AAAA","history":"AAAA","recipients":[]}`,
			Want:   all(409),
		},
		{Name: "rotate_keys", Params: `{"epoch":1,"commit":"AAAA"}`, Want: all(409)},
		{Name: "play_sound", Params: `{"sound":"SOUND"}`, Want: all(409)},
		{Name: "captions", Params: `{"enabled":true}`, Want: all(409)},
		{Name: "send_caption", Params: `{"text":"hello"}`, Want: all(409)},
		{Name: "record", Params: `{"recording":true}`, Want: all(409)},
		{Name: "aside", Params: `{"to":["BYSTANDER"],"offer":"v=0"}`, Want: all(409)},
		{Name: "join_aside", Params: `{"aside":"unknown","offer":"v=0"}`, Want: all(404)},
		{Name: "speak_aside", Params: `{"aside":"unknown","speaking":true}`, Want: all(404)},
		{Name: "leave_aside", Params: `{"aside":"unknown"}`, Want: all(404)},
		{Name: "join", Params: vault, Want: readers(403), Private: "bystander"},
		{Name: "leave", Want: anyone},

		// Direct messages and calls.
		{Name: "whisper", Params: `{"to":"offline","text":"hello"}`, Want: anyone},
		{Name: "ack", Params: `{"whisper":"unknown"}`, Want: anyone},
		{Name: "call", Params: `{"to":"offline","media":"audio"}`, Want: all(480)},
		{Name: "answer", Params: `{"call":"unknown","accept":true}`, Want: all(404)},
		{Name: "hangup", Params: `{"call":"unknown"}`, Want: all(404)},
		{Name: "ring", Params: `{"to":"offline"}`, Want: all(409)},
		{Name: "stop_ring", Params: `{"ring":"unknown"}`, Want: all(404)},
		{Name: "approve_ring", Params: `{"ring":"unknown"}`, Want: all(404)},
		{Name: "group_calls", Want: anyone},
		{
			Name:   "create_call",
			Params: `{"from":"away","to":"offline","media":"audio"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 480},
		},
		{Name: "end_call", Params: `{"call":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},

		// The room's messages.
		{Name: "open_conversation", Params: vault, Want: readers(403)},
		{Name: "conversations", Want: anyone, Private: "vault"},
		{Name: "posts", Params: conversation, Want: readers(403), Private: "RECORDING"},
		{Name: "search", Params: `{"text":"plans"}`, Want: anyone, Private: PrivateMark},
		{
			Name:    "search",
			Params:  `{"text":"plans","conversation":"CONVERSATION"}`,
			Want:    readers(403),
			Private: PrivateMark,
		},
		{Name: "post", Params: `{"conversation":"CONVERSATION","text":"hush, a reply"}`, Want: readers(403)},
		{Name: "edit", Params: `{"conversation":"CONVERSATION","seq":1,"text":"forged"}`, Want: all(403)},
		{
			Name:    "react",
			Params:  `{"conversation":"CONVERSATION","seq":1,"emoji":"👍"}`,
			Want:    readers(403),
			Private: PrivateMark,
		},
		{Name: "read", Params: firstPost, Want: readers(403)},
		{Name: "read_all", Want: anyone},
		{Name: "mentions", Want: anyone},
		{Name: "mark_unread", Params: firstPost, Want: readers(403)},
		{Name: "typing", Params: conversation, Want: readers(404)},
		{Name: "looking", Params: conversation, Want: anyone},
		{Name: "change_conversation", Params: `{"conversation":"CONVERSATION","notify":"all"}`, Want: readers(403)},
		{Name: "remove_preview", Params: firstPost, Want: moderators},
		{Name: "remove_preview", Params: remark, Want: moderators},
		{Name: "commands", Params: conversation, Want: readers(403)},
		{Name: "commands", Params: vault, Want: all(409)},
		{
			Name:   "press",
			Params: `{"conversation":"CONVERSATION","seq":1,"command":"/roll"}`,
			Want:   outcomes{403, 404, 403, 403, 403, 404},
		},
		{Name: "set_commands", Params: `{"commands":{}}`, Want: outcomes{403, 403, 403, 403, 0, 403}},
		{Name: "open_audio", Params: `{"rate":1}`, Want: outcomes{403, 403, 403, 403, 400, 403}},
		{Name: "clear_audio", Want: all(409)},
		{Name: "sounds", Params: vault, Want: readers(403), Private: PrivateMark},
		{
			Name:   "add_sound",
			Params: `{"room":"vault","file":"FILE","name":"Horn","emoji":"📯"}`,
			Want:   outcomes{403, 404, 403, 403, 403, 404},
		},

		{Name: "pins", Params: conversation, Want: readers(403)},
		{Name: "pin", Params: `{"conversation":"CONVERSATION","seq":1,"pinned":true}`, Want: moderators},

		// Reports.
		{Name: "report", Params: `{"user":"BYSTANDER","reason":"spam"}`, Want: anyone},
		{Name: "report", Params: `{"conversation":"CONVERSATION","seq":1,"reason":"spam"}`, Want: readers(403)},
		{Name: "reports", Want: moderators, Private: PrivateMark},
		{Name: "reports", Params: vault, Want: moderators, Private: PrivateMark},
		{Name: "resolve_report", Params: `{"report":"999","outcome":"dismissed"}`, Want: all(404)},

		// Blocks, status, timeouts, groups and remote control.
		{Name: "block", Params: `{"user":"offline"}`, Want: anyone},
		{Name: "unblock", Params: `{"user":"offline"}`, Want: anyone},
		{Name: "set_idle", Params: `{"idle":false}`, Want: anyone},
		{Name: "set_privacy", Params: `{"refuseGroups":false}`, Want: anyone},
		{Name: "set_status", Params: `{"status":"online"}`, Want: anyone},
		{Name: "timeout", Params: `{"user":"offline","duration":0}`, Want: moderators},
		{Name: "timeouts", Want: moderators},
		{Name: "groups", Want: outcomes{403}},
		{Name: "make_group", Params: `{"name":""}`, Want: outcomes{403, 403, 403, 403, 403, 400}},
		{Name: "group_members", Params: `{"group":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "change_group", Params: `{"group":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "remove_group", Params: `{"group":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{
			Name:   "set_room_group",
			Params: `{"room":"vault","group":"unknown"}`,
			Want:   outcomes{404, 403, 404, 404, 404, 404},
		},
		{Name: "leave_room", Params: `{"room":"unknown"}`, Want: all(404)},
		{Name: "arrange_rooms", Params: `{"rooms":["vault"]}`, Want: moderators},
		{Name: "make_remote_token", Want: anyone},
		{Name: "revoke_remote_token", Want: anyone},
		{Name: "POST /v1/remote/{action}", Path: "/v1/remote/press", Want: all(401)},

		// Custom emoji.
		{Name: "custom_emoji", Want: anyone},
		{Name: "create_emoji", Params: `{"name":"tea","file":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "rename_emoji", Params: `{"emoji":"none","name":"tea"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "remove_emoji", Params: `{"emoji":"none"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},

		// Files and exports.
		{Name: "GET /v1/files/{id}", Path: "/v1/files/FILE", Want: readers(404)},
		{Name: "GET /v1/files/{id}", Path: "/v1/files/RECORDING", Want: readers(404)},
		{Name: "GET /v1/files/{id}/preview", Path: "/v1/files/FILE/preview", Want: readers(404)},
		{Name: "GET /v1/files/{id}/parts/{part}", Path: "/v1/files/RECORDING/parts/0", Want: readers(404)},
		{Name: "GET /v1/files/{id}/mix", Path: "/v1/files/RECORDING/mix", Want: readers(404)},
		{Name: "GET /v1/files/{id}/transcript", Path: "/v1/files/RECORDING/transcript", Want: readers(404)},
		{Name: "GET /v1/files/{id}/transcript.vtt", Path: "/v1/files/RECORDING/transcript.vtt", Want: readers(404)},
		{Name: "GET /v1/files/{id}/transcript.txt", Path: "/v1/files/RECORDING/transcript.txt", Want: readers(404)},
		{Name: "HEAD /v1/files/{id}", Path: "/v1/files/RECORDING", Want: all(404)},
		{Name: "PATCH /v1/files/{id}", Path: "/v1/files/RECORDING", Params: "x", Want: all(404)},
		{Name: "DELETE /v1/files/{id}", Path: "/v1/files/RECORDING", Want: all(404)},
		{Name: "POST /v1/files", Want: anyone},
		{Name: "POST /v1/files/access", Want: anyone},
		{Name: "GET /v1/account/export", Want: devices(0), Private: "hush, a reply"},
		{Name: "GET /v1/account/export", Path: "/v1/account/export?files=true", Want: devices(0)},

		// Push notifications.
		{Name: "notifications", Want: accounts(0)},
		{Name: "subscribe", Params: "SUBSCRIPTION", Want: accounts(0)},
		{Name: "unsubscribe", Want: accounts(0)},
		{Name: "set_quiet_hours", Want: accounts(0)},
		{Name: "told", Params: firstPost, Want: accounts(0)},
		{
			Name:    "GET /v1/notifications/conversations/{id}",
			Path:    "/v1/notifications/conversations/CONVERSATION",
			Want:    outcomes{401, 0, 403, 401, 403, 401},
			Private: "vault",
		},
		{
			Name: "POST /v1/notifications/conversations/{id}/told",
			Path: "/v1/notifications/conversations/CONVERSATION/told?seq=1",
			Want: devices(0),
		},
		{Name: "GET /v1/notifications/users/{id}", Path: "/v1/notifications/users/unknown", Want: devices(0)},
		{Name: "GET /v1/notifications/calls/{id}", Path: "/v1/notifications/calls/unknown", Want: devices(404)},
		{
			Name: "POST /v1/notifications/calls/{id}/decline",
			Path: "/v1/notifications/calls/unknown/decline",
			Want: devices(404),
		},
		{Name: "GET /v1/notifications/rings/{id}", Path: "/v1/notifications/rings/unknown", Want: devices(404)},
		{
			Name: "POST /v1/notifications/rings/{id}/decline",
			Path: "/v1/notifications/rings/unknown/decline",
			Want: devices(404),
		},

		// The caller's account.
		{Name: "account", Want: accounts(0)},
		{Name: "members", Want: accounts(0)},
		{Name: "change_account", Params: `{"about":"hello"}`, Want: accounts(0)},
		{Name: "add_passkey", Want: persons(0)},
		{Name: "remove_passkey", Params: `{"passkey":"unknown"}`, Want: outcomes{403, 0, 0, 403, 409, 403}},
		{Name: "remove_identity", Params: `{"identity":"unknown"}`, Want: persons(0)},
		{Name: "sign_out_device", Params: `{"device":"unknown"}`, Want: accounts(0)},
		{Name: "sign_out_others", Want: accounts(0)},
		{Name: "delete_account", Params: `{"current":"wrong password"}`, Want: all(403)},
		{Name: "PUT /v1/account/picture", Params: "not an image", Want: devices(400)},
		{Name: "DELETE /v1/account/picture", Want: devices(0)},
		{Name: "GET /v1/pictures/{id}", Path: "/v1/pictures/unknown", Want: all(404)},
		{
			Name:   "POST /v1/account/sign_up",
			Params: `{"login":"newcomer","password":"correct horse","name":"New"}`,
			Want:   all(403),
		},
		{Name: "POST /v1/account/sign_in", Params: `{"login":"member","password":"correct horse"}`, Want: anyone},
		{Name: "POST /v1/account/passkey", Params: `{}`, Want: anyone},
		{Name: "POST /v1/account/reset", Params: `{"link":"unknown","password":"correct horse"}`, Want: all(404)},
		{Name: "POST /v1/account/link", Params: `{"link":"unknown"}`, Want: all(404)},
		{Name: "POST /v1/account/provider", Params: `{}`, Want: all(404)},
		{Name: "GET /v1/account/provider", Want: all(404)},
		{Name: "POST /v1/account/provider/logout", Want: all(404)},

		// Server administration.
		{Name: "accounts", Want: moderators},
		{Name: "ban_accounts", Params: `{"users":["unknown"]}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "change_person", Params: `{"user":"BYSTANDER","state":"active"}`, Want: moderators},
		{Name: "change_person", Params: `{"user":"BYSTANDER","role":"owner"}`, Want: all(403)},
		{Name: "make_link", Params: `{"kind":"invite"}`, Want: moderators},
		{Name: "make_link", Params: `{"kind":"reset","user":"BYSTANDER"}`, Want: all(403)},
		{Name: "pause_newcomers", Params: `{"paused":false}`, Want: moderators},
		{Name: "links", Want: moderators},
		{Name: "remove_link", Params: `{"link":"LINK"}`, Want: moderators},
		{Name: "change_server", Params: `{"name":"Taken over"}`, Want: all(403)},
		{Name: "server_status", Want: moderators},
		{Name: "check_data", Want: moderators},
		{Name: "live_rooms", Want: moderators, Private: "bystander"},
		{Name: "audit_log", Want: moderators, Private: "vault"},
		{Name: "ban_user", Params: `{"user":"spammer"}`, Want: moderators},
		{Name: "banned_users", Want: moderators},
		{Name: "unban_user", Params: `{"user":"spammer"}`, Want: moderators},
		{
			Name: "GET /v1/users/{id}/export",
			Path: "/v1/users/spammer/export",
			Want: outcomes{401, 401, 401, 401, 401, 404},
		},
		{Name: "export_account", Params: `{"user":"BYSTANDER"}`, Want: moderators},
		{
			Name: "GET /v1/accounts/{id}/export",
			Path: "/v1/accounts/unknown/export",
			Want: outcomes{401, 403, 403, 401, 403, 404},
		},
		{Name: "remove_account", Params: `{"user":"unknown"}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "GET /v1/audit-log/export", Want: outcomes{401, 403, 403, 401, 403, 0}, Private: "vault"},
		{Name: "preview_retention", Params: `{"days":30}`, Want: all(403)},
		{Name: "change_server", Params: `{"retentionDays":1}`, Want: all(403)},
		{Name: "erase_user", Params: `{"user":"spammer"}`, Want: moderators},
		{Name: "bots", Want: moderators},
		{Name: "make_bot", Params: `{"name":"Another"}`, Want: moderators},
		{Name: "change_bot", Params: `{"user":"SPARE_BOT","token":"new"}`, Want: moderators},
		{Name: "remove_bot", Params: `{"user":"SPARE_BOT"}`, Want: moderators},

		// Broadcast. Only a bearer token counts, so the API key is 401 for routes.
		{Name: "broadcast_settings", Params: vault, Want: moderators},
		{Name: "create_stream_key", Params: `{"room":"vault","name":"OBS"}`, Want: moderators},
		{
			Name:   "revoke_stream_key",
			Params: `{"room":"vault","key":"unknown"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{Name: "set_listen_link", Params: `{"room":"vault","enabled":false}`, Want: moderators},
		{
			Name:   "remove_listener",
			Params: `{"room":"vault","user":"BYSTANDER"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{
			Name:   "unmute_stream",
			Params: `{"room":"vault","user":"BYSTANDER"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		// This server has no trunk, so those who are allowed get 404.
		{Name: "dial_in", Params: vault, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "replace_pin", Params: vault, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{Name: "set_dial_in", Params: `{"room":"vault","enabled":true}`, Want: outcomes{403, 403, 403, 403, 403, 404}},
		{
			Name:   "call_phone",
			Params: `{"room":"vault","number":"+15550100"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{
			Name:   "rename_caller",
			Params: `{"room":"vault","user":"BYSTANDER","name":"Bo"}`,
			Want:   outcomes{403, 403, 403, 403, 403, 404},
		},
		{Name: "cancel_phone_call", Params: `{"call":"unknown"}`, Want: all(404)},
		{Name: "POST /v1/whip/{room}", Path: "/v1/whip/vault", Want: outcomes{401, 415, 403, 403, 403, 401}},
		// An account listens only while the listen link is on.
		{Name: "POST /v1/whep/{room}", Path: "/v1/whep/vault", Want: outcomes{401, 403, 403, 403, 403, 401}},
		{
			Name: "GET /v1/listen/{room}",
			Path: "/v1/listen/call:1",
			Want: all(404),
		}, // a stream never ends; see service/media/broadcast
		{Name: "GET /v1/listen/{room}/captions", Path: "/v1/listen/call:1/captions", Want: all(404)},
		{Name: "GET /v1/listen/{room}/events", Path: "/v1/listen/call:1/events", Want: all(404)},
		{Name: "PATCH /v1/whip/{room}/{session}", Path: "/v1/whip/vault/unknown", Want: all(415)},
		{Name: "PATCH /v1/whep/{room}/{session}", Path: "/v1/whep/vault/unknown", Want: all(415)},
		{Name: "DELETE /v1/whip/{room}/{session}", Path: "/v1/whip/vault/unknown", Want: all(404)},
		{Name: "DELETE /v1/whep/{room}/{session}", Path: "/v1/whep/vault/unknown", Want: all(404)},

		// Moderation of the room from outside.
		{Name: "make_room", Params: `{"name":"vault"}`, Want: outcomes{403, 409, 409, 409, 409, 409}},
		{Name: "inspect_room", Params: vault, Want: moderators, Private: "bystander"},
		{Name: "room_people", Params: vault, Want: hosts, Private: "bystander"},
		{Name: "room_access", Params: vault, Want: hosts, Private: "bystander"},
		{Name: "access_grants", Params: `{"room":"vault","users":["bystander"]}`, Want: all(0)},
		{Name: "revoke_grants", Params: `{"room":"vault","grants":["unknown"]}`, Want: hosts},
		{Name: "adopt_grants", Params: `{"room":"vault","grants":[]}`, Want: hosts},
		{Name: "room_log", Params: vault, Want: hosts, Private: "bystander"},
		{Name: "change_room", Params: `{"room":"vault","title":"hush room"}`, Want: hosts},
		{Name: "set_room_role", Params: `{"room":"vault","user":"BYSTANDER","role":"listener"}`, Want: hosts},
		{Name: "chat", Params: `{"room":"vault","text":"hush, an announcement"}`, Want: moderators},
		{Name: "invite", Params: vault, Want: moderators},
		{Name: "invite_link", Params: vault, Want: moderators},
		{Name: "allow_inviting", Params: `{"room":"vault","allowed":false}`, Want: moderators},
		{Name: "lock", Params: `{"room":"vault","locked":true}`, Want: moderators},
		{Name: "moderate", Params: `{"room":"vault","user":"BYSTANDER","action":"mute"}`, Want: moderators},
		{Name: "record", Params: `{"room":"vault","recording":false}`, Want: moderators},
		{Name: "mute_everyone", Params: vault, Want: moderators},
		{Name: "move", Params: `{"from":"vault","room":"garden"}`, Want: moderators, Private: "bystander"},
		{Name: "remove_sound", Params: `{"room":"vault","sound":"SOUND"}`, Want: moderators},
		{Name: "remove_reactions", Params: firstPost, Want: moderators},
		{Name: "delete", Params: firstPost, Want: moderators},
		{Name: "delete", Params: remark, Want: moderators},
		{Name: "purge_messages", Params: `{"room":"vault","user":"BYSTANDER","since":NOW}`, Want: moderators},
		{Name: "purge_messages", Params: `{"user":"BYSTANDER","since":NOW}`, Want: moderators},
		{Name: "purge_users", Params: `{"users":["BYSTANDER"],"since":NOW}`, Want: moderators},
		{Name: "close_room", Params: vault, Want: moderators},
		{Name: "remove_room", Params: vault, Want: hosts},
		{Name: "POST /v1/account/sign_out", Params: `{}`, Want: anyone},
	}
}
