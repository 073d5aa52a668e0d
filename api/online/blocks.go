package online

import "slices"

// NoSender is the sender of what no user directs at another: changes of shared state, and a user's own actions.
const NoSender = ""

// Blocks returns the IDs of the users whom a user has blocked, sorted. It must not block.
type Blocks func(user string) []string

// SetBlocks installs the source of blocks. Until then, nobody has blocked anybody.
func (h *Hub) SetBlocks(blocks Blocks) { h.blocks.Store(&blocks) }

// Filter applies one recipient's blocks to whatever other users send them.
type Filter struct{ blocked []string }

// FilterFor returns a recipient's current filter. It does not block.
func (h *Hub) FilterFor(recipient string) Filter {
	blocks := h.blocks.Load()
	if blocks == nil {
		return Filter{}
	}
	return Filter{(*blocks)(recipient)}
}

// Drops reports whether the recipient has blocked a sender.
func (f Filter) Drops(sender string) bool {
	_, blocked := slices.BinarySearch(f.blocked, sender)
	return blocked
}

// IsEmpty reports whether the recipient has blocked nobody.
func (f Filter) IsEmpty() bool { return len(f.blocked) == 0 }

// SendFrom queues a notification that a user has caused, unless the client's user has blocked them. Use it instead of
// [Client.Send] for everything that goes from one user to another. It does not block.
func (h *Hub) SendFrom(sender string, to *Client, frame []byte) {
	if sender == NoSender || !h.FilterFor(to.User).Drops(sender) {
		to.Send(frame)
	}
}
