package whisper

import (
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/internal/task"
)

const (
	// membershipInterval is how often a node looks for changes among the others.
	membershipInterval = 2 * time.Second
	// absentInterval is how often it looks for stranded whispers while another is believed dead. That one may still
	// reach the inbox, and fail unnoticed.
	absentInterval = 30 * time.Second
)

// watchNodes delivers stranded whispers: those that a node has put in the shared inbox, and not passed on before it
// failed. A connected device would otherwise get them only with the next whisper.
func (w *Whispers) watchNodes() {
	var (
		known []node.Process
		swept time.Time
	)
	task.Every(w.ctx, membershipInterval, func() {
		var alive []node.Process
		for _, other := range w.Nodes.Others() {
			alive = append(alive, other.Process)
		}
		slices.SortFunc(alive, node.Process.Compare)
		due := !slices.Equal(alive, known) || time.Since(swept) >= absentInterval && len(w.Nodes.Absent()) > 0
		if due && w.syncStranded() {
			known, swept = alive, time.Now()
		}
	})
}

// syncStranded makes the devices that lack a pending whisper read the inbox. It lists one user's whispers at a time, so
// that it adds little load during a failover. It returns false if the inbox is unavailable.
func (w *Whispers) syncStranded() bool {
	devices := make(map[string][]*online.Client)
	for _, c := range w.Hub.All() {
		devices[c.User] = w.Hub.Of(c.User)
	}
	for user, clients := range devices {
		ids, err := w.pendingIDs(user)
		if err != nil {
			return false
		}
		if slices.ContainsFunc(clients, func(c *online.Client) bool { return deviceOf(c).lacks(ids, nil) }) {
			w.syncDevices(user)
		}
	}
	return true
}
