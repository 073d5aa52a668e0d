package compatibility

import (
	"fmt"
	"slices"
)

func scenes() []scene { return slices.Concat(everydayScenes(), rankScenes(), decisionScenes()) }

func does(name string, requests ...string) scene { return scene{name: name, requests: requests} }

func (s scene) after(given ...string) scene {
	s.given = given
	return s
}

func moderate(user, action string) string {
	return fmt.Sprintf(`moderate {"room":"ROOM","user":%q,"action":%q}`, user, action)
}

func setRole(user, role string) string {
	return fmt.Sprintf(`set_room_role {"room":"ROOM","user":%q,"role":%q}`, user, role)
}

func setLiveRole(user, role string) string {
	return fmt.Sprintf(`moderate {"room":"ROOM","user":%q,"action":"role","role":%q}`, user, role)
}

func setState(user, state string) string {
	return fmt.Sprintf(`change_person {"user":%q,"state":%q}`, user, state)
}

func everydayScenes() []scene {
	return []scene{
		does("create a room", `make_room {"name":"NAME"}`),
		does("join an ephemeral room and chat", "leave", `join {"room":"NAME"}`, `chat {"text":"hello"}`),
		does("chat", `chat {"text":"hello"}`, "history"),
		does("post, edit and delete", `post {"conversation":"CONVERSATION","text":"helo"}`,
			`edit {"conversation":"CONVERSATION","seq":2,"text":"hello"}`,
			`delete {"conversation":"CONVERSATION","seq":2}`),
		does("unmute", `update {"muted":false}`),
		does("raise a hand", `update {"hand":true}`),
		does("record with a transcript", `record {"recording":true,"transcript":true}`, `record {"recording":false}`).
			after(`change_room {"room":"ROOM","record":"members"}`),
		does("read from a position beyond 32 bits", `posts {"conversation":"CONVERSATION","before":9007199254740991}`),
		does("create a listen link", `set_listen_link {"room":"ROOM","enabled":true}`),
		does("store the host role for oneself", setRole("CALLER", "host")),
		does(
			"create groups whose names look the same",
			`make_group {"name":"NAME a"}`,
			`make_group {"name":"NAME  a"}`,
		),
		does("manage a group", `change_group {"group":"GROUP","add":["OWNER"]}`, `group_members {"group":"GROUP"}`,
			`remove_group {"group":"GROUP"}`),
		{
			name:     "have the room transcribed",
			requests: []string{`captions {"enabled":true}`},
			then:     []string{"leave", `join {"room":"ROOM"}`},
			shows:    `"transcribing":true`,
		},
		{
			name:     "find a group's members in mentions",
			given:    []string{`post {"conversation":"CONVERSATION","text":"tea","mentions":["group:GROUP"]}`},
			requests: []string{`posts {"conversation":"CONVERSATION"}`},
			shows:    "BYSTANDER",
		},
	}
}

// rankScenes act on the users and things of each rank.
func rankScenes() []scene {
	all := []scene{
		does("disable a member", setState("ACCOUNT", "disabled")),
		does("disable a moderator", setState("STAFF", "disabled")),
		does("ban an admin token's user", `ban_user {"user":"ADMIN"}`),
		does("time out an admin token's user", `timeout {"user":"ADMIN","duration":60000}`),
		does("give a new token to a bot that moderates", `change_bot {"user":"SPARE_BOT","token":"new"}`).
			after(`change_person {"user":"SPARE_BOT","role":"moderator"}`),
		{
			name:     "close a room with an owner in it",
			requests: []string{`close_room {"room":"ROOM"}`, `users {"room":"ROOM"}`},
			hides:    "OWNER",
		},
	}
	for name, user := range map[string]string{"a member": "BYSTANDER", "a moderator": "MODERATOR", "an owner": "OWNER"} {
		// Another host lets the room's creator lose that role.
		otherHost := setRole("TOKEN_USER", "host")
		all = append(all,
			does("remove "+name, moderate(user, "remove")),
			does("ban "+name, moderate(user, "ban")).after(otherHost),
			does("store a ban of "+name, setRole(user, "banned")).after(otherHost),
			does("demote "+name, setLiveRole(user, "listener")).after(otherHost),
			does("server mute "+name, moderate(user, "server_mute")),
			scene{
				name:     "move " + name,
				requests: []string{`move {"from":"ROOM","room":"NAME","users":["` + user + `"]}`},
				shows:    `"stayed":[]`,
			},
		)
	}
	return all
}

// decisionScenes lift what an owner has decided.
func decisionScenes() []scene {
	return []scene{
		does(
			"lift an owner's ban from a room",
			setRole("TOKEN_USER", "speaker"),
		).after(setRole("TOKEN_USER", "banned")),
		does(
			"lift an owner's demotion",
			setLiveRole("BYSTANDER", "speaker"),
		).after(setLiveRole("BYSTANDER", "listener")),
		does("lift an owner's server mute", moderate("BYSTANDER", "server_unmute")).
			after(moderate("BYSTANDER", "server_mute")),
		does("lift an owner's timeout", `timeout {"user":"TOKEN_USER","duration":0}`).
			after(`timeout {"user":"TOKEN_USER","duration":60000}`),
		does("lift an owner's ban from the server", `unban_user {"user":"TOKEN_USER"}`).
			after(`ban_user {"user":"TOKEN_USER"}`),
		does("enable an account that an owner has disabled", setState("ACCOUNT", "active")).
			after(setState("ACCOUNT", "disabled")),
	}
}
