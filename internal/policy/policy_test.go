package policy

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestActionWithoutRuleIsDenied(t *testing.T) {
	owner := Actor{Kind: Account, Rank: Owner, Grants: ^Grant(0), Role: Host, Present: true}
	for _, action := range []Action{"", "fly"} {
		assert.Equal(t, Undeclared, Decide(owner, action, Target{}))
	}
}

func TestRulesAreWellFormed(t *testing.T) {
	seen := make(map[Action]bool)
	for _, rule := range Rules() {
		assert.False(t, seen[rule.Action], "%s has two rules", rule.Action)
		seen[rule.Action] = true
		assert.NotEmpty(t, rule.Verb, rule.Action)
		assert.NotZero(t, rule.Kinds, rule.Action)
		assert.False(t, rule.Role == Outsider && (rule.Present || rule.Conceals), "%s has no room", rule.Action)
		assert.Equal(t, rule.Action == Discover, rule.Despite&ServerBan != 0, rule.Action)
	}
}

func drawQuestion(t *rapid.T) (Actor, Action, Target) {
	actor := Actor{
		Kind:         1 << rapid.IntRange(0, 5).Draw(t, "kind"),
		Rank:         Rank(rapid.SampledFrom([]int{1, 1, 3, 4}).Draw(t, "rank")),
		Grants:       Grant(rapid.Uint8().Draw(t, "grants")),
		Restrictions: Restriction(rapid.Uint8Max(63).Draw(t, "some") & rapid.Uint8Max(63).Draw(t, "restrictions")),
		Role:         Role(rapid.IntRange(0, 3).Draw(t, "role")),
		Present:      rapid.Bool().Draw(t, "present"),
	}
	rank := rapid.IntRange(0, 4)
	return actor, rapid.SampledFrom(Rules()).Draw(t, "rule").Action, Target{
		Level: Level(rank.Draw(t, "level")), Rank: Rank(rank.Draw(t, "target")), DecidedBy: Rank(rank.Draw(t, "by")),
		Recipient: Recipient{Distant: rapid.Bool().Draw(t, "distant")},
	}
}

func TestNoRestrictionAddsARight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		actor, action, target := drawQuestion(t)
		restricted := actor
		restricted.Restrictions |= 1 << rapid.IntRange(0, 5).Draw(t, "restriction")
		restricted.Role = Role(rapid.IntRange(0, int(actor.Role)).Draw(t, "lower role"))
		restricted.Grants &= Grant(rapid.Uint8().Draw(t, "fewer grants"))
		if Decide(actor, action, target) != Allowed {
			require.NotEqual(t, Allowed, Decide(restricted, action, target))
		}
	})
}

func TestNoUserOverrulesAHigherRank(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		actor, action, target := drawQuestion(t)
		if !actor.IsBackend() && max(target.Rank, target.DecidedBy) > actor.RankInRoom() {
			require.NotEqual(t, Allowed, Decide(actor, action, target))
		}
	})
}

func TestRanksDoNotStopABackend(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		actor, action, target := drawQuestion(t)
		actor.Kind, actor.Rank = rapid.SampledFrom([]Kind{APIKey, TokenUser}).Draw(t, "backend"), Moderator
		if rule, _ := RuleOf(action); rule.Immune == 0 {
			require.Equal(t, Decide(actor, action, Target{Level: target.Level, Recipient: target.Recipient}),
				Decide(actor, action, target))
		}
	})
}

func BenchmarkDecide(b *testing.B) {
	actor := Actor{Kind: Account, Rank: Member, Role: Speaker, Present: true}
	for b.Loop() {
		Decide(actor, Chat, Target{})
	}
}
