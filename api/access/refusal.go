package access

import (
	"time"

	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// answer returns nil, or the protocol error for the policy's denial.
func (q *question) answer() error {
	verdict := policy.Decide(q.actor, q.rule.Action, q.target)
	switch {
	case verdict == policy.Allowed:
		return nil
	case q.isConcealed(verdict):
		return wire.NotFound("persistent room not found")
	case verdict == policy.NotAdmitted && q.rule.Role != policy.Host && !q.rule.Present && q.standing.Refusal != nil:
		return q.standing.Refusal
	}
	refusal := wire.Forbidden("%s", q.reason(verdict))
	refusal.Data.Banned = verdict == policy.BannedFromServer || verdict == policy.BannedFromRoom
	refusal.Data.ServerMuted = verdict == policy.Muted || verdict == policy.InTextRoom
	refusal.Data.Blocked = verdict == policy.BlockedByEither ||
		verdict == policy.Refused // clients know how to report a block
	refusal.Data.Newcomer = verdict == policy.NewcomerPaused
	if verdict == policy.InTimeout {
		refusal.Data.TimeoutUntil = q.timeout.Until
	}
	return refusal
}

// answerForIssuer is answer for the bearer of a credential, who is not to learn the issuer's details.
func (q *question) answerForIssuer() error {
	if policy.Decide(q.actor, q.rule.Action, q.target) == policy.Allowed {
		return nil
	}
	return wire.Forbidden("whoever created this link or key may not %s at present", q.rule.Verb)
}

func (q *question) isConcealed(verdict policy.Verdict) bool {
	return q.rule.Conceals && (verdict == policy.NotAdmitted || verdict == policy.BannedFromRoom ||
		verdict == policy.RoleTooLow && !q.standing.Persistent)
}

// reason explains a denial to the actor.
func (q *question) reason(verdict policy.Verdict) string {
	only := func(who string) string { return "only " + who + " may " + q.rule.Verb }
	switch verdict {
	case policy.WrongKind:
		if q.actor.Kind == policy.Guest && q.rule.Kinds&policy.Account != 0 && q.rule.Rank == 0 {
			return "guests may not " + q.rule.Verb + ": sign in"
		}
		return only(q.rule.Who())
	case policy.RankTooLow:
		return only(q.rule.Who())
	case policy.NotGranted:
		return "the token does not allow you to " + q.rule.Verb
	case policy.OutOfReach:
		return "the token only allows whispers within the same room"
	case policy.NotAContact:
		return "this user is not among the token's contacts"
	case policy.NotAdmitted, policy.NotPresent, policy.RoleTooLow:
		return q.reasonInRoom(verdict)
	case policy.BelowLevel:
		return only(q.target.Level.String())
	case policy.TargetOutranks:
		if q.rule.Immune != 0 {
			return q.rule.Immune.String() + " are exempt: you may not restrict this user"
		}
		return "this user ranks above you"
	case policy.DecisionOutranks:
		return "only " + q.target.DecidedBy.String() + " may lift this decision"
	case policy.BannedFromServer:
		return "you are banned from the server"
	case policy.BannedFromRoom:
		return "you are banned from this room"
	case policy.InTimeout:
		return q.timeout.describe()
	case policy.Muted:
		return "you may not " + q.rule.Verb + " while you are server muted"
	case policy.InTextRoom:
		return "this room is text-only"
	case policy.BlockedByEither:
		if q.hasBlocked {
			return "you have blocked this user: unblock them first"
		}
		return "this user does not accept messages or calls from you"
	case policy.Refused:
		if q.target.Recipient.Approach == policy.Adding {
			return "this user does not accept group chats or private rooms from you"
		}
		return "this user does not accept direct messages from you"
	case policy.NewcomerPaused:
		return "moderators have paused newcomers: guests and new accounts may not " + q.rule.Verb + " for now"
	case policy.Undeclared, policy.Allowed:
	}
	return "no rule allows this"
}

func (q *question) reasonInRoom(verdict policy.Verdict) string {
	switch {
	case q.standing.Capped:
		return "your host role is suspended while the user who gave it to you is restricted"
	case q.rule.Role == policy.Host:
		return "only hosts may " + q.rule.Verb
	case verdict == policy.RoleTooLow:
		return "listeners may not " + q.rule.Verb
	}
	return "only hosts may " + q.rule.Verb + " without being in it"
}

func (t Timeout) describe() string {
	until := "a moderator has timed you out until " + time.UnixMilli(t.Until).UTC().Format(time.RFC3339)
	if t.Reason == "" {
		return until
	}
	return until + ": " + t.Reason
}
