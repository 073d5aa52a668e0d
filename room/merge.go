package room

import "slices"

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
