package live

import (
	"slices"
	"time"
)

// maxDrafts allows for a bot that captions several speakers at a time.
const maxDrafts = 16

// drafts are the utterances of which a client has sent only partial captions. Each caption repeats the words before it,
// so it is as old as the first.
type drafts []draft

type draft struct {
	id    string
	began time.Time
}

// began notes a client's caption, and returns when the first one of its utterance arrived.
func (d *drafts) began(c Caption) time.Time {
	current := draft{c.Draft, time.Now()}
	if i := slices.IndexFunc(*d, func(other draft) bool { return other.id == c.Draft }); i >= 0 {
		current = (*d)[i]
		*d = slices.Delete(*d, i, i+1)
	}
	if c.Partial {
		*d = append((*d)[max(len(*d)+1-maxDrafts, 0):], current)
	}
	return current.began
}
