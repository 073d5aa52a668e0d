package main

import (
	"slices"
	"strings"

	"hubbub/internal/policy"
)

// audience is a section of the permissions page: what its actor may do, and no earlier audience of its scope.
type audience struct {
	title, intro string
	actor        policy.Actor
}

func actorOf(kind policy.Kind, rank policy.Rank, role policy.Role) policy.Actor {
	return policy.Actor{Kind: kind, Rank: rank, Role: role, Present: true, Grants: ^policy.Grant(0)}
}

func roomAudiences() []audience {
	as := func(role policy.Role) policy.Actor { return actorOf(policy.TokenUser, policy.Member, role) }
	return []audience{
		{"Listeners", "Everyone in a room may:", as(policy.Listener)},
		{"Speakers", "A speaker may do what a listener may, and also:", as(policy.Speaker)},
		{
			"Hosts",
			"A host may do what a speaker may, and need not be in the room. Server moderators and owners are hosts of " +
				"every room, unless it [excludes moderators](persistent-rooms.md#access). To moderate is to mute, remove, " +
				"ban and move participants, and to lock or close the room. A host may also:",
			as(policy.Host),
		},
	}
}

func serverAudiences() []audience {
	as := func(kind policy.Kind, rank policy.Rank) policy.Actor { return actorOf(kind, rank, policy.Outsider) }
	return []audience{
		{
			"Guests", "A guest has given only a name. In a room they have a role like anyone else. Every user may:",
			as(policy.Guest, policy.Member),
		},
		{
			"Members", "A member has an account or an access token. They may do what a guest may, and also:",
			as(policy.Account, policy.Member),
		},
		{
			"Server moderators", "A moderator, or a token with `admin`, may do what a member may, and also:",
			as(policy.Account, policy.Moderator),
		},
		{"Owners", "An owner may do what a moderator may, and also:", as(policy.Account, policy.Owner)},
		{"Bots", "A bot has an account, and may also:", as(policy.Bot, policy.Member)},
		{
			"API keys", "An API key is a moderator without an account. Besides what is marked above, it may:",
			as(policy.APIKey, policy.Moderator),
		},
	}
}

// permissions returns the page that says who may do what. It asks the policy, so that it cannot differ from it.
func (p *protocol) permissions() []byte {
	b := &codeWriter{}
	b.line(0, "# Permissions\n")
	b.prose("What a user may do depends on their role [in a room](#in-a-room), on who they are " +
		"on the [server](#on-the-server), and on any [restriction](#under-a-restriction). For example, a guest who is a " +
		"speaker may do what is listed under Guests, Listeners and Speakers. [Access](access.md) explains ranks, and how " +
		"a client gets its own [list](access.md#showing-the-right-controls). `make generate` builds this page from the " +
		"server's rules.")
	var inRoom, onServer []policy.Rule
	for _, rule := range policy.Rules() {
		if rule.Role == policy.Outsider {
			onServer = append(onServer, rule)
		} else {
			inRoom = append(inRoom, rule)
		}
	}
	b.line(0, "\n## In a room")
	writeAudiences(b, roomAudiences(), inRoom)
	b.line(0, "\n## On the server")
	writeAudiences(b, serverAudiences(), onServer)
	writeRestrictions(b, inRoom)

	b.line(0, "\n## Methods and routes\n")
	b.prose(
		"Each method and route needs at least the action that it is listed with. Some parameters need a further one.",
	)
	b.line(0, "\n| action | methods and routes |\n|---|---|")
	for _, rule := range policy.Rules() {
		if names := p.declaring(rule.Action); len(names) > 0 {
			b.line(0, "| `%s` | %s |", rule.Action, strings.Join(names, ", "))
		}
	}
	return []byte(b.String())
}

func allows(actor policy.Actor, rule policy.Rule) bool {
	return policy.Decide(actor, rule.Action, policy.Target{}) == policy.Allowed
}

// writeAudiences lists each rule under the first audience that it allows.
func writeAudiences(b *codeWriter, audiences []audience, rules []policy.Rule) {
	rules = slices.Clone(rules)
	for _, a := range audiences {
		b.line(0, "\n### %s\n", a.title)
		b.prose(a.intro)
		b.line(0, "\n| may | conditions | action |\n|---|---|---|")
		rules = slices.DeleteFunc(rules, func(rule policy.Rule) bool {
			listed := allows(a.actor, rule)
			if listed {
				b.line(0, "| %s | %s | `%s` |", rule.Verb, conditions(rule, a.actor), rule.Action)
			}
			return listed
		})
	}
}

// conditions says in words what else a rule needs of those whom an actor stands for.
func conditions(rule policy.Rule, actor policy.Actor) string {
	all := []string{whichKinds(rule, actor), neededGrant(rule.Grant), neededSetting(rule.Setting)}
	if rule.Present && actor.Role != policy.Host {
		all = append(all, "while in the room")
	}
	if rule.Voiced {
		all = append(all, "not a moderator who is a listener")
	}
	if rule.Immune != 0 {
		all = append(all, "not against "+rule.Immune.String()+" or owners")
	}
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), "; ")
}

func whichKinds(rule policy.Rule, actor policy.Actor) string {
	switch {
	case rule.Kinds == policy.Anyone:
		return "even before connecting"
	case rule.Kinds == policy.Members && rule.Role != policy.Outsider:
		return "not guests"
	case rule.Kinds&policy.Members == policy.Members, rule.Kinds == actor.Kind && actor.Kind != policy.Account:
		return ""
	case rule.Kinds&policy.Account == 0:
		return "only " + rule.Who()
	}
	var all []string
	if actor.Rank < policy.Owner { // an owner always has one
		all = append(all, "needs an account")
	}
	if allows(actorOf(policy.APIKey, policy.Moderator, policy.Outsider), rule) {
		all = append(all, "API keys may too")
	}
	if rule.Kinds&policy.Bot == 0 {
		all = append(all, "not bots")
	}
	return strings.Join(all, "; ")
}

func neededGrant(grant policy.Grant) string {
	return map[policy.Grant]string{
		policy.ListingRooms: "a token needs `list`; an invitation lists its own room",
		policy.ListingUsers: "a token needs `list`",
		policy.PlainAudio:   "a token needs `agent`",
		policy.Calling:      "a token needs `call`",
		policy.Whispering:   "a token needs `whisper`",
		policy.Renaming:     "unless their account or token sets the name",
	}[grant]
}

func neededSetting(setting policy.Setting) string {
	switch setting {
	case "":
		return ""
	case policy.AnnouncementSetting:
		return "in an announcement room, only hosts"
	case policy.InvitingSetting:
		return "only hosts, unless they have let everyone invite"
	case policy.RecordSetting:
		return "only hosts, unless the room's `record` setting includes others"
	case policy.SoundsSetting:
		return "unless the room's `sounds` setting leaves them out"
	case policy.GuestTranscriptionSetting:
		return "guests only if the server's `transcription` setting is `all`"
	default:
		return "unless the server's `" + string(setting) + "` setting leaves them out"
	}
}

func writeRestrictions(b *codeWriter, inRoom []policy.Rule) {
	list := func(intro string, rules []policy.Rule, listed func(policy.Rule) bool) {
		b.line(0, "")
		b.prose(intro)
		b.line(0, "")
		for _, rule := range rules {
			if listed(rule) {
				b.line(0, "- %s", rule.Verb)
			}
		}
	}
	takes := func(restriction policy.Restriction) func(policy.Rule) bool {
		return func(rule policy.Rule) bool { return rule.Despite&restriction == 0 }
	}
	b.line(0, "\n## Under a restriction\n")
	b.prose(
		"A restriction only takes away. A ban from a room takes everything in that room, and a ban from the server " +
			"everything but what needs no connection. A [block](blocking.md) stops what would reach the other user.",
	)
	list("**Timeout.** Of what the user could do before, they may still:", policy.Rules(),
		func(rule policy.Rule) bool { return !takes(policy.Timeout)(rule) })
	list("**Server mute.** In that room, the user may not:", inRoom, takes(policy.ServerMute))
	list("**Text-only room.** Nobody may:", inRoom, takes(policy.TextOnly))
	list("**Paused newcomers.** Guests and new accounts may not:", policy.Rules(),
		policy.Rule.IsPaused)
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
