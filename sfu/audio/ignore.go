package audio

import (
	"slices"

	"hubbub/sfu/track"
)

// Ignore sets the IDs of the participants whose audio the client does not get. Any goroutine may call it.
func (c *Client) Ignore(participants []string) {
	if len(participants) == 0 {
		c.ignored.Store(nil)
		return
	}
	c.ignored.Store(&participants)
}

func (c *Client) ignoresAny(participants []string) bool {
	ignored := c.ignored.Load()
	return ignored != nil &&
		slices.ContainsFunc(participants, func(id string) bool { return slices.Contains(*ignored, id) })
}

func (c *Client) ignores(p *track.Participant) bool {
	ignored := c.ignored.Load()
	return ignored != nil && slices.Contains(*ignored, p.ID)
}
