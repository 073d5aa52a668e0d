package policy

import "slices"

// Set is a set of actions. It is comparable.
type Set [2]uint64 // a bit for each index of rules

func (s *Set) add(rule int) { s[rule/64] |= 1 << (rule % 64) }

// Actions returns the set's actions in the order of [Rules]. It is never nil.
func (s Set) Actions() []Action {
	actions := []Action{}
	for i := range rules {
		if s[i/64]&(1<<(i%64)) != 0 {
			actions = append(actions, rules[i].Action)
		}
	}
	return actions
}

// Permitted is what an actor may do, either on the server or in one room.
type Permitted struct {
	Actions Set
	// AgainstModerators and AgainstOwners are those of Actions that restrict a user, and also apply to one of that rank.
	AgainstModerators, AgainstOwners Set
}

// Scope is the server or a room, with what decides there besides the actor.
type Scope struct {
	Room bool
	// ExcludesModerators means that server moderators have no rank in the room.
	ExcludesModerators bool
	// Level returns the value of a setting.
	Level func(Setting) Level
}

// restricting are the actions whose target is a user with a rank.
var restricting = []Action{Moderate, MuteInRoom, ModerateMessages, TimeOut, ManageAccounts}

// Permit returns the actions of a scope that [Decide] allows an actor.
func Permit(actor Actor, in Scope) (p Permitted) {
	for i := range rules {
		rule := &rules[i]
		if (rule.Role != Outsider) != in.Room {
			continue
		}
		var target Target
		if rule.Setting != "" {
			target.Level = in.Level(rule.Setting)
		}
		if decide(actor, rule, target) != Allowed {
			continue
		}
		if p.Actions.add(i); !slices.Contains(restricting, rule.Action) {
			continue
		}
		target.Staff = rule.Action == ManageAccounts
		if target.Rank = Moderator; in.ExcludesModerators || decide(actor, rule, target) == Allowed {
			p.AgainstModerators.add(i)
		}
		if target.Rank = Owner; decide(actor, rule, target) == Allowed {
			p.AgainstOwners.add(i)
		}
	}
	return p
}
