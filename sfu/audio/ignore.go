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

func (c *Client) ignores(p *track.Participant) bool { return c.Ignores(p.ID) }

// Ignores reports whether Ignore has named a participant.
func (c *Client) Ignores(participant string) bool {
	ignored := c.ignored.Load()
	return ignored != nil && slices.Contains(*ignored, participant)
}

// MuteScreens sets the participants whose screen audio the client is not sent. The slice must not be modified afterwards.
func (c *Client) MuteScreens(participants []string) {
	if len(participants) == 0 {
		c.mutedScreens.Store(nil)
	} else {
		c.mutedScreens.Store(&participants)
	}
}

func (c *Client) mutesScreen(t *track.Track) bool {
	if t.Source != track.ScreenAudio {
		return false
	}
	muted := c.mutedScreens.Load()
	return muted != nil && slices.Contains(*muted, t.Participant.ID)
}
