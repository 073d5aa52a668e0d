package roomsim

import (
	"slices"
	"sync"

	"hubbub/room/replica"
)

// The verbs of faults, whose subject is a node, and of joins. [variant.verb] has the rest.
const (
	network = "network" // the subject of heals, degrades and holds

	isIsolated = "is-isolated"
	losesLink  = "loses-link-to"
	cannotSend = "cannot-send-to"
	drains     = "drains-to"
	pauses     = "pauses-for"
	crashes    = "crashes" // its users resume on the object and the nodes after it, if there is one

	joins       = "joins" // resuming their last session, if they had one
	opensDevice = "opens-another-device-on"
	otherDevice = "'s-other-device" // follows a user's name in a subject
)

// variant is one use of a command kind.
type variant struct {
	kind   replica.Kind
	choice int
	on     bool
}

func variantOf(kind replica.Kind, number int) variant {
	return variant{kind, number / 2, number%2 == 0}
}

// variants is the inverse of verb.
var variants = sync.OnceValue(func() map[string]variant {
	byVerb := make(map[string]variant)
	for _, kind := range replica.Kinds() {
		for number := range drawRange {
			byVerb[variantOf(kind, number).verb()] = variantOf(kind, number)
		}
	}
	delete(byVerb, "")
	return byVerb
})

// verb returns the name that scripts have for the variant, or "" for a kind that sessions and faults cause.
func (v variant) verb() string {
	either := func(on, off string) string { return map[bool]string{true: on, false: off}[v.on] }
	switch v.kind {
	case replica.Join, replica.DisconnectNode:
		return ""
	case replica.Update:
		return []string{
			either("self-mutes", "self-unmutes"), either("raises-hand", "drops-hand"),
			either("shares-screen", "stops-screen"), "renames", "sets-attributes", "sets-key-package",
		}[v.choice%6]
	case replica.Moderate:
		role := []string{"makes-host", "makes-speaker", "makes-listener"}[v.choice/10]
		return []string{
			"locks", either("locks", "unlocks"), either("opens-invites", "closes-invites"), "removes", "bans",
			either("server-mutes", "server-unmutes"), "mutes", either("lowers-hand-of", "mutes-everyone"), role, role,
		}[v.choice%10]
	case replica.Override:
		return either("stores-ban-of", "stores-unban-of")
	case replica.Restrict:
		return either("is-timed-out", "is-unrestricted")
	case replica.SetQuality:
		return []string{"sets-quality-32", "sets-quality-64"}[v.choice%2]
	case replica.SetSpeech:
		return []string{"sets-english", "sets-chinese"}[v.choice%2]
	case replica.Broadcast:
		return either("adds-", "revokes-") + []string{"listen-link", "stream-key"}[v.choice%2]
	case replica.ChangeKey:
		return either("changes-key", "changes-key-without")
	case replica.Captions:
		return either("wants-captions", "drops-captions")
	case replica.Stall:
		return either("stalls", "ends-stall")
	case replica.Chat, replica.Leave, replica.Disconnect, replica.Announce, replica.Record, replica.Renew:
		return string(v.kind) + "s"
	default:
		return "submits-" + string(v.kind)
	}
}

// hasTarget reports whether the verb is followed by a participant.
func (v variant) hasTarget() bool {
	return slices.Contains([]string{
		"removes", "bans", "server-mutes", "server-unmutes", "mutes", "lowers-hand-of", "makes-host", "makes-speaker",
		"makes-listener", "changes-key-without",
	}, v.verb())
}
