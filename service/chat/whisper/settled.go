package whisper

import (
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
)

const (
	// maxSettled limits the acknowledgements that a node remembers.
	maxSettled = 10_000
	// settledTTL outlasts a copy's transit between nodes.
	settledTTL = time.Minute
)

// settled remembers recent acknowledgements on nodes without a shared inbox. An acknowledgement can overtake the copy
// sent by another node, which would then be stored and delivered again. It is safe for concurrent use.
type settled struct {
	at *lru.Cache[[2]string, time.Time] // by user and whisper ID
}

func newSettled() settled {
	at, _ := lru.New[[2]string, time.Time](maxSettled) // fails only for sizes below 1
	return settled{at}
}

// add records an acknowledgement and reports whether it is new.
func (s settled) add(user, id string) (first bool) {
	if s.has(user, id) {
		return false
	}
	s.at.Add([2]string{user, id}, time.Now())
	return true
}

func (s settled) has(user, id string) bool {
	at, found := s.at.Peek([2]string{user, id})
	return found && time.Since(at) < settledTTL
}
