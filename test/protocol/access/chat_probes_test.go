package access

import "hubbub/internal/policy"

// chatProbes cover messages, files and reports.
func chatProbes() []probe {
	const (
		inRoom    = `"conversation":"$tea"`
		peersPost = `"conversation":"$tea","seq":1`
		ownPost   = `"conversation":"$group","seq":$own`
	)
	var (
		inGroup     = may(everyone, timeout)
		overMessage = may(hosts, timeout|roomBan)
		setRoom     = func(fields string) func(*world) { return byBoss("change_room", `"room":"tea",`+fields) }
		peerPosts   = func(w *world) { w.values["seq"] = w.must(w.peer, "post", inRoom+`,"text":"spam"`).field("seq") }
		noFile      = func(route string) probe {
			return probe{name: route, path: unknown(route), right: always, passes: 404}
		}
	)
	return []probe{
		{name: "chat", params: `"text":"hi"`, right: may(present, timeout)},
		{name: "chat", params: `"room":"tea","text":"hi"`, right: asHost(present.or(hosts), timeout|roomBan)},
		{name: "history", right: attending},

		{name: "conversations", right: always},
		{name: "open_conversation", params: `"room":"tea"`, right: reading},
		{name: "posts", params: inRoom, right: reading},
		{name: "pins", params: inRoom, right: reading},
		{name: "read", params: peersPost, right: reading},
		{name: "read_all", right: always},
		{name: "mentions", right: always},
		{name: "mark_unread", params: peersPost, right: reading},
		{name: "looking", params: inRoom, right: always},
		{name: "search", params: `"text":"tea"`, right: always},
		{name: "search", params: inRoom + `,"text":"tea"`, right: reading},
		{name: "commands", params: inRoom, right: reading},
		{name: "change_conversation", params: inRoom + `,"notify":"all"`, right: may(members.and(admitted), roomBan)},
		{name: "translate", params: `"text":"hello","to":"not a language"`, right: always, passes: 400},

		{name: "post", params: inRoom + `,"text":"hi"`, right: writing},
		{name: "typing", params: inRoom, right: writing, refusal: 404},
		{name: "react", params: peersPost + `,"emoji":"👍"`, right: writing},
		{name: "press", params: peersPost + `,"command":"/vote yes"`, right: may(admitted, timeout|roomBan|block)},
		{name: "edit", params: peersPost + `,"text":"forged"`, right: never},
		{
			name: "post", params: inRoom + `,"text":"news"`, right: overMessage, also: also(policy.PostInRoom),
			before: setRoom(`"announcement":true`), after: setRoom(`"announcement":false`),
		},
		{
			name: "chat", params: `"text":"news"`, right: may(present.and(hosts), timeout),
			before: setRoom(`"announcement":true`), after: setRoom(`"announcement":false`),
		},
		{
			name: "post", params: inRoom + `,"text":"again"`, right: overMessage, refusal: 429,
			also: also(policy.SkipSlowMode), after: setRoom(`"slowMode":0`),
			before: func(w *world) {
				setRoom(`"slowMode":600`)(w)
				w.actor.call("post", w.params(inRoom+`,"text":"first"`))
			},
		},
		{name: "pin", params: peersPost + `,"pinned":true`, right: overMessage, also: also(policy.ModerateMessages)},
		{name: "remove_preview", params: peersPost, right: overMessage},
		{name: "remove_reactions", params: peersPost, right: overMessage},
		{name: "delete", params: inRoom + `,"seq":$seq`, right: overMessage, before: peerPosts},
		{
			name: "delete", params: inRoom + `,"seq":$seq`, right: overMessage,
			before: func(w *world) { w.values["seq"] = w.must(w.boss, "post", inRoom+`,"text":"rules"`).field("seq") },
		},
		{name: "purge_users", params: `"users":["third"],"room":"tea","since":$now`, right: moderating},
		{name: "purge_users", params: `"users":["third"],"since":$now`, right: may(moderators, 0)},
		{
			name:   "purge_users",
			params: `"users":["third","$deputy"],"room":"tea","since":$now`,
			right:  may(moderators.and(hostsAfterBan), 0),
		},
		{name: "purge_messages", params: `"user":"third","room":"tea","since":$now`, right: moderating},
		{
			name:   "purge_messages",
			params: `"user":"$deputy","room":"tea","since":$now`,
			right:  may(moderators.and(hostsAfterBan), 0),
		},
		{
			name: "purge_messages", params: `"user":"third","since":$now`, right: may(moderators, 0),
			also: also(policy.PurgeEverywhere),
		},

		// A conversation that exists can be opened and read under a block.
		{name: "open_conversation", params: `"user":"$peer"`, right: may(whisperers, 0), also: also(policy.OpenDirect)},
		{name: "posts", params: `"conversation":"$direct"`, right: always},
		{name: "post", params: `"conversation":"$direct","text":"hi"`, right: may(whisperers, timeout|block)},
		{name: "react", params: `"conversation":"$direct","seq":1,"emoji":"👍"`, right: may(everyone, timeout|block)},
		{name: "pin", params: `"conversation":"$direct","seq":1,"pinned":true`, right: may(everyone, timeout|block)},
		{
			name: "open_conversation", params: `"users":["$peer","third"],"name":"$new"`,
			right: may(granted.and(members), timeout|block), also: also(policy.CreateGroupChat, policy.Whisper),
		},
		{name: "post", params: `"conversation":"$group","text":"hi"`, right: inGroup},
		{name: "edit", params: ownPost + `,"text":"$new"`, right: inGroup},
		{name: "pin", params: ownPost + `,"pinned":true`, right: inGroup},
		{
			name:   "change_conversation",
			params: `"conversation":"$group","name":"$new"`,
			right:  may(inGroup.who, inGroup.stoppedBy|block),
		},
		{
			name:   "change_conversation",
			params: `"conversation":"$group","add":["$member"]`,
			right:  may(granted, timeout),
		},
		{name: "change_conversation", params: `"conversation":"$group","remove":["third"]`, right: never},
		{
			name: "change_conversation", params: `"conversation":"$ownGroup","add":["$peer"]`,
			right: may(everyone, timeout|block), only: granted.and(members),
		},
		{
			name: "change_conversation", params: `"conversation":"$ownGroup","remove":["third"]`, right: inGroup,
			only: granted.and(members), once: true, also: also(policy.RemoveFromGroupChat),
		},
		{name: "remove_preview", params: ownPost, right: always},
		{name: "delete", params: ownPost, right: always, once: true},
		{name: "change_conversation", params: `"conversation":"$group","leave":true`, right: always, once: true},
		{name: "set_commands", params: `"commands":{}`, right: may(kinds(bot), timeout)},

		{name: "report", params: `"user":"$peer","reason":"spam"`, right: always},
		{name: "report", params: peersPost + `,"reason":"spam"`, right: reading},
		{name: "reports", right: may(moderators, 0), also: also(policy.ReviewReports)},
		{name: "reports", params: `"room":"tea"`, right: moderating, also: also(policy.ReviewRoomReports)},
		{
			name:    "resolve_report",
			params:  `"report":"$report","outcome":"dismissed"`,
			right:   may(moderators.or(hostsAfterBan), timeout),
			refusal: 404,
			before: func(w *world) {
				peerPosts(w)
				w.values["report"] = w.must(w.boss, "report", inRoom+`,"seq":$seq,"reason":"spam"`).field("id")
			},
		},

		{name: "POST /v1/files", right: may(everyone, timeout)},
		{name: "POST /v1/files/access", right: always},
		{
			name:   "PATCH /v1/files/{id}",
			path:   "/v1/files/unknown",
			params: "x",
			right:  may(everyone, timeout),
			passes: 404,
		},
		{name: "GET /v1/files/{id}", path: "/v1/files/$file", right: reading, refusal: 404},
		// A response to HEAD has no data, so only its status can be compared.
		{
			name:   "HEAD /v1/files/{id}",
			path:   "/v1/files/unknown",
			right:  always,
			passes: 404,
			only:   not(under(serverBan)),
		},
		// The access matrix of package core has a real image and recording for these.
		noFile("DELETE /v1/files/{id}"),
		noFile("GET /v1/files/{id}/preview"),
		noFile("GET /v1/files/{id}/parts/{part}"),
		noFile("GET /v1/files/{id}/mix"),
		noFile("GET /v1/files/{id}/transcript"),
		noFile("GET /v1/files/{id}/transcript.vtt"),
		noFile("GET /v1/files/{id}/transcript.txt"),
	}
}
