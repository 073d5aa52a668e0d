package call

import "time"

// EndUnwanted ends those calls of a user that their blocks or status no longer allow: any call with a user whom they have
// blocked and, if they are not to be disturbed, the calls that ring for them. It does not block.
func (cs *Calls) EndUnwanted(user string, hasBlocked func(user, other string) bool, doNotDisturb bool) {
	cs.table.mu.Lock()
	active := cs.table.ofUser(user, time.Now())
	cs.table.mu.Unlock()
	for _, c := range active {
		switch {
		case hasBlocked(c.From, c.To) || hasBlocked(c.To, c.From):
			cs.Tasks.Go(func() {
				if _, err := cs.HangUp(cs.ctx, user, c.ID); err != nil {
					cs.Log.Debug("failed to end a call after a block", "err", err) // usually, another node has ended it
				}
			})
		case doNotDisturb && c.To == user && c.State == Ringing:
			cs.Tasks.Go(func() {
				if _, _, err := cs.transition(cs.ctx, c, Missed); err != nil {
					cs.Log.Debug("failed to stop a call from ringing", "err", err) // it will time out
				}
			})
		}
	}
}
