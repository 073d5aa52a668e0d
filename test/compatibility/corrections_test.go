package compatibility

// corrections lists the results of earlier releases that were wrong by the rule in docs/start/compatibility.md. Nothing
// else may be lost.
func corrections() []correction {
	const hosts, staff = "host muted-host", "host muted-host moderator"
	return []correction{
		{"v0.0.1", "False report: invalid settings had the exit code of a crash", map[string]string{
			"exit code of hubbub serve --dance # usage":                             "2",
			"exit code of hubbub serve PORTS --config=missing.yaml # usage":         "2",
			"exit code of hubbub serve PORTS --data=memory --room-limit=-1 # usage": "2",
		}},
		{"v0.0.1", "Lost data: it went to a folder with the variable's name", map[string]string{
			"setting data: $STATE": "accepted",
		}},
		{"v0.0.2", "Leak: outsiders could find out that a private room exists", map[string]string{
			`users {"room":"vault"}`: "guest banned token bot banned-admin-token",
		}},
		{"v0.0.3", "Leak: the server got the key of an end-to-end encrypted room", map[string]string{
			"exit code of hubbub chat URL --name=Ada --room=tea < ENCRYPTED": "0",
		}},
		{"v0.0.3", "Leak: any reader saw a group's members, whom only moderators may list", map[string]string{
			"find a group's members in mentions": "guest member token timed-out-host " + hosts,
		}},
		{"v0.0.3", "Leak and lost data: the value became a folder's name, and was logged", map[string]string{
			"setting data: s3://key:secret@host/bucket": "accepted",
			"setting data: [one, two]":                  "accepted",
		}},
		{"v0.0.3", "Lost data: meant as six months, it deleted the audit log", map[string]string{
			"setting audit-retention: 6m": "accepted",
		}},
		{"v0.0.3", "Lost data: a backup replaced any file", map[string]string{
			"exit code of hubbub backup --data=data letter.txt # over another file": "0",
		}},
		{"v0.0.3", "False report: an incomplete backup counted as a success", map[string]string{
			"exit code of hubbub backup --data=data partial.db # with uploads missing": "0",
		}},
		{"v0.0.3", "Bypass: a user or group could pass for another", map[string]string{
			"token with an API key's sub":             "accepted",
			"create groups whose names look the same": "moderator owner api-key admin-token banned-admin-token",
		}},
		{
			"v0.0.3",
			"Bypass: users could overrule those who moderate them",
			map[string]string{
				"remove a moderator":               hosts,
				"ban a moderator":                  hosts,
				"store a ban of a moderator":       hosts,
				"demote a moderator":               hosts,
				"move a moderator":                 hosts,
				"remove an owner":                  staff,
				"ban an owner":                     staff,
				"store a ban of an owner":          staff,
				"demote an owner":                  staff,
				"move an owner":                    staff,
				"close a room with an owner in it": staff,
				"lift an owner's ban from a room":  staff,
				"lift an owner's demotion":         staff,
				"lift an owner's server mute":      staff,

				"lift an owner's timeout":                       "moderator",
				"lift an owner's ban from the server":           "moderator",
				"enable an account that an owner has disabled":  "moderator",
				"ban an admin token's user":                     "moderator",
				"give a new token to a bot that moderates":      "moderator",
				`change_bot {"user":"SPARE_BOT","token":"new"}`: "moderator",
				`remove_bot {"user":"SPARE_BOT"}`:               "moderator",
			},
		},
		{"v0.0.3", "Bypass: a role or credential outlasted a demotion or server mute", map[string]string{
			"store the host role for oneself": "moderator muted-host",
			"create a listen link":            "muted-host", `invite {"room":"vault"}`: "muted-host",
			`create_stream_key {"room":"vault","name":"OBS"}`:                     "muted-host",
			`set_room_role {"room":"vault","user":"BYSTANDER","role":"listener"}`: "muted-host",
			`remove_room {"room":"vault"}`:                                        "muted-host",
		}},
		{"v0.0.3", "Bypass: those to whom a banned user gave a role stayed in the private room", map[string]string{
			`moderate {"room":"vault","user":"BYSTANDER","action":"mute"}`: "banned-admin-token",
		}},
		{"v0.0.3", "Bypass: a user in a timeout could still upload, and act as a host", map[string]string{
			"POST /v1/files": "timed-out-host", `broadcast_settings {"room":"vault"}`: "timed-out-host",
			`inspect_room {"room":"vault"}`: "timed-out-host", `room_log {"room":"vault"}`: "timed-out-host",
			`room_people {"room":"vault"}`:                                "timed-out-host",
			`delete {"conversation":"CONVERSATION","seq":REMARK}`:         "timed-out-host",
			`remove_preview {"conversation":"CONVERSATION","seq":REMARK}`: "timed-out-host",
			`delete {"conversation":"CONVERSATION","seq":1}`:              "timed-out-host",
			`remove_preview {"conversation":"CONVERSATION","seq":1}`:      "timed-out-host",
		}},
		wrongStory("v0.2.0", "Lost data", "a purge deletes in a room that excludes the moderator"),
		wrongStory("v0.2.0", "Lost data", "a promoted room loses its listen link"),
		wrongStory("v0.2.0", "Lost data", "a guest who signs up loses the room of their invitation"),
		wrongStory("v0.2.0", "Lost data", "a call to a busy user leaves no trace"),
		wrongStory("v0.2.0", "False report", "a whisper is stored by dropping an earlier one of its sender"),
		wrongStory("v0.2.0", "Bypass", "a paused newcomer changes a room's title"),
		wrongStory("v0.2.0", "Bypass", "a private room takes a user who refuses group chats"),
		wrongStory("v0.2.0", "Bypass", "a mention reaches a user outside the token's contacts"),
		wrongStory("v0.2.0", "Bypass", "a token that whispers within its room writes to a user who has left"),
		wrongStory("v0.2.0", "Leak", "a token for one room looks up any user"),
	}
}

func wrongStory(last, kind, name string) correction {
	return correction{last, kind + ": " + name, map[string]string{name: holds}}
}
