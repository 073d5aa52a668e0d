package room

import (
	"slices"
	"time"
)

// Adopt merges a participant from a replica that diverged during a network partition. It returns false if the
// participant is rejected.
//
// A participant present in both replicas only takes the other's connection state. A user who is here as a different
// participant stays that participant. Banned users are rejected, and so are those whose encryption key differs,
// unless a key change gives them this room's. The participant limit does not apply, so that a partition evicts nobody.
func (r *Room) Adopt(_ time.Time, m MemberSnapshot) (Participant, bool, []Event) {
	if r.canFollow(m) {
		m.KeyID, m.Participant.KeyPackage = r.keyChange.KeyID, ""
	}
	if known, here := r.byID[m.Participant.ID]; here {
		next := known.Participant
		next.State, next.KeyPackage, next.Agent = m.Participant.State, m.Participant.KeyPackage, m.Participant.Agent
		known.deadline = m.Deadline
		return next, true, r.update(known, next)
	}
	if other, here := r.byUser[m.Participant.User]; here {
		return other.Participant, false, nil
	}
	if r.decided(m.Participant.User, "").State == StateBanned || r.CheckKey(m.KeyID) != nil {
		return Participant{}, false, nil
	}
	adopted := &member{
		Participant: m.Participant,
		granted:     m.Granted,
		origin:      m.Origin,
		keyID:       m.KeyID,
		deadline:    m.Deadline,
	}
	adopted.Stalled = false // until their node reports it again
	if d := r.mutes.of(subject{user: adopted.User}); d.State != "" {
		adopted.ServerMuted = d.State == StateServerMuted
		adopted.Participant = adopted.enforced()
	}
	if _, taken := r.csrcs[adopted.CSRC]; taken || adopted.CSRC == 0 {
		adopted.CSRC = r.newCSRC()
	}
	if adopted.Role == Host && r.wasAutoPromoted(adopted) && r.hasHost() {
		// Each side promoted its own host. Ours stays.
		adopted.Role = Speaker
	}
	r.add(adopted)
	return adopted.Participant, true, append([]Event{r.record(Joined, adopted.Participant, "")}, r.ensureHost(nil)...)
}

// wasAutoPromoted reports whether a host may have been promoted automatically.
func (r *Room) wasAutoPromoted(m *member) bool { return r.cfg.Guests && m.granted == "" }

// AdoptMessage appends a message from a diverged replica under the next local sequence number. It returns false for a
// duplicate, by ID or by nonce, and for plaintext in an encrypted room.
func (r *Room) AdoptMessage(m MessageSnapshot) (Message, bool) {
	if r.chat.has(m.Message.ID) || r.Encrypted() && !IsCiphertext(m.Message.Text) {
		return Message{}, false
	}
	if _, repeated := r.chat.byNonce(m.Message.User, m.Nonce); repeated {
		return Message{}, false
	}
	adopted := m.Message
	adopted.Seq = r.chat.seq + 1
	r.chat.add(adopted, m.Nonce)
	return adopted, true
}

// CountMerge changes Info.Merges.
func (r *Room) CountMerge() { r.merges++ }

// MergeDecisions returns the decisions of two diverged replicas: the newer one about each subject, or a ban.
func MergeDecisions(own, other []Decision) []Decision {
	merged := newDecisions(slices.Concat(other, own))
	return merged.all()
}

// Settle restores the room's invariants after it was restored from a merged snapshot.
func (r *Room) Settle() {
	clear(r.csrcs)
	for _, m := range r.members {
		for _, taken := r.csrcs[m.CSRC]; taken || m.CSRC == 0; _, taken = r.csrcs[m.CSRC] {
			m.CSRC++
		}
		r.csrcs[m.CSRC], m.Participant = struct{}{}, m.enforced()
	}
	r.skipsTimedOut = true
	r.ensureHost(nil)
}

// BumpVersion increments the version, or sets it to v if that is higher. This replica's clients, and those of another
// replica below v, see a gap and refetch the room.
func (r *Room) BumpVersion(v int) { r.version = max(r.version+1, v) }
