package access

import (
	"time"

	"hubbub/internal/policy"
	"hubbub/test/helpers/testclient"
)

// mediaProbes cover the soundboard, recordings, captions, streams, listeners and phones.
func mediaProbes() []probe {
	const voice = timeout | serverMute | textOnly
	var (
		setRoom = func(fields string) func(*world) { return byBoss("change_room", `"room":"tea",`+fields) }
		linkOn  = byBoss("set_listen_link", `"room":"tea","enabled":true`)
		linkOff = byBoss("set_listen_link", `"room":"tea","enabled":false`)
		stop    = func(w *world) {
			w.boss.call("record", w.params(`"room":"tea","recording":false`))
			w.at.Settle()
		}
		addSound = func(w *world) {
			w.values["sound"] = w.upload(w.boss, "horn.wav", testclient.Wave(440, time.Second/100))
			w.must(w.boss, "add_sound", `"room":"tea","file":"$sound","name":"$new","emoji":"📯"`)
		}
		// A key or link for a text-only room carries nothing, and a phone call to one is 409.
		phoning = asHost(hosts, voice|roomBan)
		// Revoking or stopping only takes away, so a restricted host can still stop a leak.
		revoking = may(hostsAfterBan, 0)
		// Streams and players take no invitation, guest token or API key.
		bearers  = members.and(not(kinds(apiKey)))
		programs = kinds(bareToken, tokenUser, adminToken, bot)
		session  = func(route string, passes int) probe {
			return probe{name: route, path: unknown(route), right: public, passes: passes}
		}
	)
	return []probe{
		{name: "sounds", params: `"room":"tea"`, right: reading},
		{name: "play_sound", params: `"sound":"bell"`, right: speaking},
		{
			name: "play_sound", params: `"sound":"bell"`, right: may(present.and(hosts), voice),
			before: setRoom(`"sounds":"hosts"`), after: setRoom(`"sounds":"all"`),
		},
		{
			name: "play_sound", params: `"sound":"bell"`, right: never,
			before: setRoom(`"sounds":"off"`), after: setRoom(`"sounds":"all"`),
		},
		{
			name: "add_sound", params: `"room":"tea","file":"unknown","name":"Horn","emoji":"📯"`,
			right: may(members.and(speakers), timeout|serverMute|roomBan), passes: 404,
		},
		{
			name:   "remove_sound",
			params: `"room":"tea","sound":"$sound"`,
			right:  may(hosts, timeout|roomBan),
			before: addSound,
		},

		{
			name: "record", params: `"room":"tea","recording":true`, right: asHost(hosts, timeout|textOnly|roomBan),
			also: also(policy.Record), after: stop,
		},
		{
			name: "record", params: `"room":"tea","recording":true,"transcript":true`,
			right: asHost(hosts.and(members), timeout|textOnly|roomBan),
			also:  also(policy.Record, policy.Transcribe, policy.UseSpeechService), after: stop,
		},
		{
			name: "record", params: `"recording":true`, right: may(present.and(speakers), timeout|textOnly),
			before: setRoom(`"record":"all"`), after: func(w *world) { stop(w); setRoom(`"record":"hosts"`)(w) },
			also: also(policy.Record),
		},
		{name: "record", params: `"room":"tea","recording":false`, right: asHost(hosts, roomBan)},

		{name: "captions", params: `"enabled":true`, right: attending},
		{name: "captions", params: `"enabled":false`, right: attending},
		{name: "send_caption", params: `"text":"hello"`, right: may(present.and(roles(speaker, host)), voice)},
		{
			name:   "send_caption",
			params: `"text":"hello","participant":"$seat"`,
			right:  may(present.and(hosts), voice),
			also:   also(policy.CaptionOthers),
			before: func(w *world) { w.values["seat"] = w.must(w.peer, "join", `"room":"tea"`).field("participant", "id") },
		},

		{name: "broadcast_settings", params: `"room":"tea"`, right: asHost(hosts, timeout|roomBan)},
		{name: "create_stream_key", params: `"room":"tea","name":"OBS"`, right: inviting},
		{name: "revoke_stream_key", params: `"room":"tea","key":"unknown"`, right: revoking, passes: 404},
		{name: "set_listen_link", params: `"room":"tea","enabled":true`, right: inviting, after: linkOff},
		{name: "set_listen_link", params: `"room":"tea","enabled":false`, right: revoking},
		{name: "remove_listener", params: `"room":"tea","user":"third"`, right: moderating, passes: 404},
		{
			name:   "unmute_stream",
			params: `"room":"tea","user":"third"`,
			right:  asHost(hosts, voice|roomBan),
			passes: 404,
		},
		// Without an offer, those who are admitted get 415.
		{
			name:   "POST /v1/whip/{room}",
			path:   "/v1/whip/tea",
			right:  may(bearers.and(speakers), voice|roomBan),
			passes: 415,
		},
		{
			name: "POST /v1/whep/{room}", path: "/v1/whep/tea", passes: 415,
			right: may(bearers.and(programs.and(admitted).or(hosts)), roomBan),
			also:  also(policy.ListenAsProgram, policy.ListenAsHost),
		},
		{
			name: "POST /v1/whep/{room}", path: "/v1/whep/tea", passes: 415,
			right: may(bearers.and(admitted), roomBan), before: linkOn, after: linkOff,
		},
		{
			name: "GET /v1/listen/{room}", path: "/v1/listen/tea",
			right: may(bearers.and(programs.and(admitted).or(hosts)), roomBan),
		},
		{
			name: "GET /v1/listen/{room}/events", path: "/v1/listen/tea/events",
			right: may(bearers.and(programs.and(admitted).or(hosts)), roomBan),
		},
		{
			name: "GET /v1/listen/{room}/captions", path: "/v1/listen/tea/captions",
			right: may(bearers.and(programs.and(admitted).or(hosts)), roomBan),
			also:  also(policy.TranscribeFromOutside),
		},
		session("PATCH /v1/whip/{room}/{session}", 415),
		session("PATCH /v1/whep/{room}/{session}", 415),
		session("DELETE /v1/whip/{room}/{session}", 404),
		session("DELETE /v1/whep/{room}/{session}", 404),

		{name: "set_dial_in", params: `"room":"tea","enabled":true`, right: phoning, refusal: 409},
		{name: "dial_in", params: `"room":"tea"`, right: inviting, also: also(policy.Invite)},
		{
			name: "replace_pin", params: `"room":"tea"`, right: phoning, refusal: 409,
			before: func(w *world) { w.boss.call("set_dial_in", w.params(`"room":"tea","enabled":true`)) },
		},
		{name: "set_dial_in", params: `"room":"tea","enabled":false`, right: revoking},
		{
			name:    "call_phone",
			params:  `"room":"tea","number":"+15550100"`,
			right:   asHost(hosts.and(members), voice|roomBan),
			refusal: 409,
			after:   func(w *world) { w.at.Settle() },
		},
		{
			name: "rename_caller", params: `"room":"tea","user":"third","name":"Bo"`,
			right: asHost(hosts, voice|roomBan), passes: 404,
		},
		{name: "cancel_phone_call", params: `"call":"unknown"`, right: always, passes: 404},
	}
}
