package access

import "hubbub/internal/policy"

// accountProbes cover the actor's own account.
func accountProbes() []probe {
	profile := may(accounts, timeout)
	return []probe{
		{name: "account", right: ownAccount},
		{name: "members", right: ownAccount},
		{name: "accept_link", params: `"link":"forged"`, right: ownAccount, passes: 404},
		{name: "GET /v1/notifications/users/{id}", path: "/v1/notifications/users/unknown", right: ownAccount},
		{name: "GET /v1/account/export", right: ownAccount},
		{name: "change_account", params: `"about":"$new"`, right: profile},
		{name: "change_account", params: `"name":"$new"`, right: profile},
		{name: "change_account", params: `"hue":120`, right: profile},
		{name: "change_account", params: `"login":"$new","current":"` + password + `"`, right: may(people, timeout)},
		{name: "PUT /v1/account/picture", params: "not an image", right: profile, passes: 400},
		{name: "DELETE /v1/account/picture", right: ownAccount},

		// Securing an account stays possible.
		{
			name: "change_account", params: `"password":"` + password + `","current":"` + password + `"`,
			right: may(people, 0),
		},
		{name: "add_passkey", right: may(people, 0)},
		{name: "remove_passkey", params: `"passkey":"unknown"`, right: may(people, 0), refusal: 409},
		{name: "remove_identity", params: `"identity":"unknown"`, right: may(people, 0)},
		{name: "sign_out_device", params: `"device":"unknown"`, right: ownAccount},
		{name: "sign_out_others", right: ownAccount},
		{name: "delete_account", params: `"current":"wrong password"`, right: never},

		{name: "notifications", right: ownAccount},
		{
			name: "subscribe", params: `"endpoint":"none","keys":{"p256dh":"none","auth":"none"}`, right: ownAccount,
			passes: 400,
		},
		{name: "unsubscribe", right: ownAccount},
		{name: "set_quiet_hours", right: ownAccount},
		{name: "told", params: `"conversation":"$direct","seq":1`, right: ownAccount},
		{
			name: "GET /v1/notifications/conversations/{id}", path: "/v1/notifications/conversations/$tea",
			right: may(accounts.and(admitted), roomBan),
		},
		{
			name: "POST /v1/notifications/conversations/{id}/told",
			path: "/v1/notifications/conversations/$direct/told?seq=1", right: ownAccount,
		},
		{
			name:   "GET /v1/notifications/calls/{id}",
			path:   "/v1/notifications/calls/unknown",
			right:  ownAccount,
			passes: 404,
		},
		{
			name: "POST /v1/notifications/calls/{id}/decline", path: "/v1/notifications/calls/unknown/decline",
			right: ownAccount, passes: 404,
		},
		{
			name: "GET /v1/notifications/rings/{id}", path: "/v1/notifications/rings/unknown",
			right: ownAccount, passes: 404,
		},
		{
			name: "POST /v1/notifications/rings/{id}/decline", path: "/v1/notifications/rings/unknown/decline",
			right: ownAccount, passes: 404,
		},

		{name: "GET /v1/pictures/{id}", path: "/v1/pictures/unknown", right: public, passes: 404},
		{
			name:   "POST /v1/account/sign_up",
			params: `{"login":"$new","password":"correct horse","name":"N"}`,
			right:  public,
		},
		{name: "POST /v1/account/sign_in", params: `{"login":"member","password":"correct horse"}`, right: public},
		{name: "POST /v1/account/passkey", params: `{}`, right: public},
		{name: "POST /v1/account/reset", params: `{"link":"x","password":"correct horse"}`, right: public, passes: 404},
		{name: "POST /v1/account/link", params: `{"link":"unknown"}`, right: public, passes: 404},
		{name: "POST /v1/account/provider", params: `{}`, right: public, passes: 404},
		{name: "GET /v1/account/provider", right: public, passes: 404},
		{name: "POST /v1/account/provider/logout", right: public, passes: 404},
	}
}

// serverProbes cover the administration of the server.
func serverProbes() []probe {
	var (
		moderation = may(moderators, 0)
		ownership  = may(owners, 0)
		// overruling lifts what the boss has decided.
		overruling         = may(owners.or(backends), 0)
		overrulingAccounts = may(kinds(owner, apiKey), 0)
		inspection         = may(kinds(owner, apiKey), 0)
		backend            = may(kinds(apiKey), 0)
	)
	return []probe{
		{name: "timeouts", right: moderation},
		{
			name: "timeout", params: `"user":"third","duration":60000`, right: moderation,
			after: undo("timeout", `"user":"third","duration":0`),
		},
		{name: "timeout", params: `"user":"$deputy","duration":60000`, right: never},
		{
			name: "timeout", params: `"user":"third","duration":0`, right: overruling,
			before: byBoss("timeout", `"user":"third","duration":60000`),
			after:  byBoss("timeout", `"user":"third","duration":0`),
		},
		{
			name: "timeout", params: `"user":"third","duration":1000`, right: overruling, // shortens it
			before: byBoss("timeout", `"user":"third","duration":60000`),
			after:  byBoss("timeout", `"user":"third","duration":0`),
		},
		{name: "arrange_rooms", params: `"rooms":["tea"]`, right: moderation},

		{name: "groups", right: may(members.and(granted), 0)},
		{name: "make_group", params: `"name":"$new"`, right: moderation},
		{name: "group_members", params: `"group":"$team"`, right: moderation},
		{name: "change_group", params: `"group":"$team","add":["third"]`, right: moderation},
		{name: "remove_group", params: `"group":"unknown"`, right: moderation, passes: 404},

		{name: "custom_emoji", right: may(everyone, 0)},
		{name: "create_emoji", params: `"name":"tea","file":"unknown"`, right: moderation, passes: 404},
		{name: "rename_emoji", params: `"emoji":"unknown","name":"tea"`, right: moderation, passes: 404},
		{name: "remove_emoji", params: `"emoji":"unknown"`, right: moderation, passes: 404},

		{name: "accounts", right: administering},
		{name: "ban_accounts", params: `"users":["unknown"]`, right: administering, passes: 404},
		{name: "change_person", params: `"user":"$member","state":"active"`, right: administering},
		{name: "change_person", params: `"user":"$boss","state":"active"`, right: ownership},
		{
			name:   "change_person",
			params: `"user":"$member","role":"member"`,
			right:  ownership,
			also:   also(policy.ManageServer),
		},
		{name: "make_link", params: `"kind":"invite"`, right: administering},
		{
			name:   "make_link",
			params: `"kind":"invite","rooms":["tea"]`,
			right:  may(administrators.and(hostsAfterBan), timeout),
		},
		{name: "make_link", params: `"kind":"reset","user":"$member"`, right: ownership},
		{name: "links", right: administering},
		{name: "remove_link", params: `"link":"unknown"`, right: administering},
		{name: "banned_users", right: administering},
		{name: "ban_user", params: `"user":"spammer"`, right: administering},
		{name: "unban_user", params: `"user":"spammer"`, right: administering},
		{
			name:   "unban_user",
			params: `"user":"troll"`,
			right:  overrulingAccounts,
			before: byBoss("ban_user", `"user":"troll"`),
		},
		{
			name: "ban_user", params: `"user":"troll","ttl":60000`, right: overrulingAccounts, // shortens it
			before: byBoss("ban_user", `"user":"troll"`),
		},
		{
			name: "ban_user", params: `"user":"chief"`, right: may(kinds(owner, apiKey), 0), once: true,
			also: also(policy.BanModerators),
		},
		{name: "erase_user", params: `"user":"spammer"`, right: backend},
		{name: "GET /v1/users/{id}/export", path: "/v1/users/third/export", right: backend},

		{name: "bots", right: administering},
		{name: "make_bot", params: `"name":"$new"`, right: administering},
		{name: "change_bot", params: `"user":"unknown","about":"$new"`, right: administering, passes: 404},
		{
			name:   "change_bot",
			params: `"user":"$peer","about":"$new"`,
			right:  overrulingAccounts,
		}, // the boss has created it
		{name: "remove_bot", params: `"user":"unknown"`, right: administering, passes: 404},

		{name: "change_server", params: `"name":"$new"`, right: ownership},
		{name: "change_server", params: `"transcription":"members"`, right: ownership},
		{name: "pause_newcomers", params: `"paused":false`, right: administering},
		{name: "server_status", right: inspection},
		{name: "check_data", right: inspection},
		{name: "live_rooms", right: inspection},
		{name: "audit_log", right: inspection},
		{name: "GET /v1/audit-log/export", right: inspection},
		{name: "preview_retention", params: `"days":30`, right: ownership},
		{name: "export_account", params: `"user":"unknown"`, right: inspection, passes: 404},
		{name: "remove_account", params: `"user":"unknown"`, right: inspection, passes: 404},
		{name: "GET /v1/accounts/{id}/export", path: "/v1/accounts/unknown/export", right: inspection, passes: 404},
	}
}
