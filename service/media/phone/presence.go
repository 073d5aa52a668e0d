package phone

import (
	"slices"
	"time"

	"golang.org/x/time/rate"

	"hubbub/service/media/phone/prompt"
)

const (
	// maxChimeRoom is the size of the largest room in which callers hear people join and leave.
	maxChimeRoom = 20
	// The rate limits of chimes, and of the prompt that the caller is alone.
	chimeInterval, chimeBurst = 15 * time.Second, 4
	aloneInterval, aloneBurst = 30 * time.Second, 2
)

// presence decides what a caller hears about the others in a room.
type presence struct {
	chimes, alones *rate.Limiter
	known          []string // participant IDs; nil at first and in a large room
	toldAlone      bool
}

func newPresence() presence {
	return presence{
		chimes: rate.NewLimiter(rate.Every(chimeInterval), chimeBurst),
		alones: rate.NewLimiter(rate.Every(aloneInterval), aloneBurst),
	}
}

// observe takes the IDs of all participants, or nil in a large room, and returns the prompts to play.
func (p *presence) observe(now time.Time, present []string) (prompts []prompt.Name) {
	before := p.known
	p.known = present
	if before != nil && present != nil {
		if hasOthers(before, present) && p.chimes.AllowN(now, 1) {
			prompts = append(prompts, prompt.SomebodyLeft)
		}
		// A caller who believes to be alone always learns of company.
		if hasOthers(present, before) && (p.chimes.AllowN(now, 1) || p.toldAlone) {
			prompts = append(prompts, prompt.SomebodyJoined)
		}
	}
	if len(present) != 1 {
		p.toldAlone = false
	} else if !p.toldAlone && p.alones.AllowN(now, 1) {
		p.toldAlone, prompts = true, append(prompts, prompt.Alone)
	}
	return prompts
}

// hasOthers reports whether ids has one that is not in known.
func hasOthers(ids, known []string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return !slices.Contains(known, id) })
}

// followPresence announces who has joined or left. On hold it waits, so that the caller hears only the net change.
func (p *participant) followPresence() {
	present, err := p.seat.ParticipantIDs(maxChimeRoom)
	if err != nil || p.call.Line.Status().Held {
		return
	}
	if len(present) != 1 {
		p.earpiece.Withdraw(string(prompt.Alone))
	}
	for _, name := range p.presence.observe(time.Now(), present) {
		p.play(name)
	}
}
