package main

import (
	"strings"

	"hubbub/internal/policy"
)

// permissions returns the page with the access policy's rules.
func (p *protocol) permissions() []byte {
	b := &codeWriter{}
	b.line(0, "# Permissions\n")
	b.prose("`make generate` builds this page from the server's rules. [Access](access.md) explains the terms. An " +
		"action is allowed only if every column allows it. Methods and routes are listed with the least that they " +
		"need, and some parameters need a further action.")
	b.line(0, "\n| action | allows to | who | in the room | stays allowed under | methods and routes |")
	b.line(0, "|---|---|---|---|---|---|")
	for _, rule := range policy.Rules() {
		b.line(0, "| `%s` | %s | %s | %s | %s | %s |", rule.Action, rule.Verb, whoMay(rule), inRoom(rule),
			despite(rule), strings.Join(p.declaring(rule.Action), ", "))
	}
	return []byte(b.String())
}

func whoMay(rule policy.Rule) string {
	who := rule.Who()
	switch rule.Grant {
	case policy.ListingRooms:
		who += ", with `list` or an invitation"
	case policy.ListingUsers:
		who += ", with `list`"
	case policy.PlainAudio:
		who += "; a token needs `agent`"
	case policy.Calling:
		who += ", with `call`"
	case policy.Whispering, policy.WhisperingAnywhere:
		who += ", with `whisper`"
	case policy.Renaming:
		who += ", unless the name is fixed"
	}
	if rule.Setting != "" {
		who += ", as `" + string(rule.Setting) + "` says"
	}
	if rule.Immune != 0 {
		who += "; not against " + rule.Immune.String()
	}
	return who
}

func inRoom(rule policy.Rule) string {
	role := [...]string{"", "admitted", "speaker", "host"}[rule.Role]
	if rule.Present {
		return role + " and present"
	}
	return role
}

func despite(rule policy.Rule) string {
	if rule.Despite&policy.ServerBan != 0 {
		return "anything"
	}
	var names []string
	add := func(restriction policy.Restriction, name string) {
		if rule.Despite&restriction != 0 {
			names = append(names, name)
		}
	}
	add(policy.Timeout, "timeout")
	add(policy.ServerMute, "server mute")
	add(policy.TextOnly, "text-only")
	add(policy.RoomBan, "ban from the room")
	add(policy.Block, "block")
	return strings.Join(names, ", ")
}

// declaring returns the methods and routes that declare an action.
func (p *protocol) declaring(action policy.Action) (names []string) {
	for _, t := range p.topics {
		for _, m := range t.methods {
			if m.Action == action {
				names = append(names, "`"+m.Name+"`")
			}
		}
		for _, r := range t.routes {
			if r.Action == action {
				names = append(names, "`"+r.Pattern+"`")
			}
		}
	}
	return names
}
