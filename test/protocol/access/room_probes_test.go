package access

import "hubbub/internal/policy"

// roomProbes cover the moderation and management of rooms. The last ones end the world.
func roomProbes() []probe {
	const (
		room  = `"room":"tea"`
		peer  = room + `,"user":"$peer"`
		third = room + `,"user":"third"`
	)
	var (
		restorePeer  = undo("set_room_role", peer+`,"role":"speaker"`)
		restoreThird = byBoss("set_room_role", third+`,"role":null`)
		unmutePeer   = func(w *world) { w.boss.call("moderate", w.params(peer+`,"action":"server_unmute"`)) }
		// Only owners and backends may lift what the boss has decided.
		overruling = may(owners.or(backends), 0)
	)
	return []probe{
		{name: "make_room", params: `"name":"$new"`, right: may(members, timeout)},
		{name: "make_room", params: `"name":"$new","category":"$new"`, right: may(moderators, 0)},
		{
			name: "make_room", params: `"name":"$new"`, right: may(moderators, 0),
			before: byBoss("change_server", `"roomCreation":"moderators"`),
			after:  byBoss("change_server", `"roomCreation":"members"`),
		},

		{name: "inspect_room", params: room, right: moderating},
		{name: "room_people", params: room, right: moderating},
		{name: "room_access", params: room, right: moderating},
		{name: "access_grants", params: room + `,"users":["$boss"]`, right: may(everyone, 0)},
		{name: "revoke_grants", params: room + `,"grants":["unknown"]`, right: may(hostsAfterBan, 0)},
		{name: "adopt_grants", params: room + `,"grants":["unknown"]`, right: moderating, passes: 404},
		{name: "room_log", params: room, right: moderating},
		{name: "change_room", params: room + `,"topic":"$new"`, right: moderating},
		{name: "lock", params: room + `,"locked":true`, right: moderating, after: undo("lock", room+`,"locked":false`)},
		{name: "set_caption_settings", params: `"language":"de"`, right: may(present.and(hosts), timeout)},
		{name: "set_quality", params: `"quality":64`, right: may(present.and(hosts), timeout)},
		{
			name: "change_key", right: may(present.and(hosts), timeout), passes: 409,
			params: `"keyId":"AAAA","newKeyId":"BBBB","commit":"AAAA","history":"AAAA","recipients":[]`,
		},
		{name: "mute_everyone", params: room, right: moderating},
		{name: "allow_inviting", params: room + `,"allowed":false`, right: moderating},
		{name: "invite", params: room, right: inviting},
		{name: "invite_link", params: room, right: inviting},
		{
			name: "invite", params: room, right: asHost(present.or(hosts), inviting.stoppedBy),
			before: byBoss("allow_inviting", room+`,"allowed":true`),
			after:  byBoss("allow_inviting", room+`,"allowed":false`),
		},
		{
			name: "move", params: `"from":"tea","room":"garden","users":["$peer"]`,
			right: may(hostsAfterBan.and(members), timeout),
		},

		{name: "moderate", params: peer + `,"action":"mute"`, right: moderating},
		{name: "moderate", params: peer + `,"action":"lower_hand"`, right: moderating},
		{
			name:   "moderate",
			params: peer + `,"action":"server_mute"`,
			right:  moderating,
			also:   also(policy.MuteInRoom),
			after:  unmutePeer,
		},
		{
			name: "moderate", params: peer + `,"action":"server_unmute"`, right: overruling,
			before: byBoss("moderate", peer+`,"action":"server_mute"`), after: unmutePeer,
		},
		{
			name: "moderate", params: peer + `,"action":"role","role":"listener"`, right: moderating,
			after: func(w *world) {
				restorePeer(w)
				w.reseat() // a role from a banned moderator gives no access, so a reload may have removed the peer
			},
		},
		{
			name: "moderate", params: peer + `,"action":"role","role":"host"`, right: admitting,
			also: also(policy.Promote), after: func(w *world) {
				w.must(w.boss, "set_room_role", peer+`,"role":null`)
				w.must(w.boss, "set_room_role", peer+`,"role":"speaker"`)
				w.reseat()
			},
		},
		{name: "moderate", params: peer + `,"action":"remove"`, right: moderating, after: (*world).reseat},
		{name: "moderate", params: peer + `,"action":"ban"`, right: moderating, after: func(w *world) {
			restorePeer(w)
			w.reseat()
		}},

		{name: "set_room_role", params: third + `,"role":"banned"`, right: moderating, after: restoreThird},
		{
			name:   "set_room_role",
			params: third + `,"role":"listener"`,
			right:  admitting,
			also:   also(policy.AssignRoles),
			after:  restoreThird,
		},
		{name: "set_room_role", params: third + `,"role":"host"`, right: admitting, after: restoreThird},
		{
			name: "set_room_role", params: third + `,"role":null`, right: overruling,
			before: byBoss("set_room_role", third+`,"role":"banned"`), after: restoreThird,
		},
		{
			name:   "set_room_role",
			params: room + `,"user":"$deputy","role":"banned"`,
			right:  may(moderators.and(hostsAfterBan), 0),
		},
		{name: "set_room_group", params: room + `,"group":"$team","role":"speaker"`, right: admitting},
		{name: "set_room_group", params: room + `,"group":"$team","role":null`, right: moderating},

		{name: "close_room", params: room, right: moderating, after: (*world).reseat},
		{name: "remove_room", params: room, right: admitting, once: true},
		{name: "POST /v1/account/sign_out", params: `{}`, right: public},
	}
}
