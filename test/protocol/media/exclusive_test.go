package media

import (
	"testing"

	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

func TestOnlyNewestExclusiveSessionIsHeard(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensOnly)
	bea, cem := s.Member(t, "bea", nil).WithSlots("den", 2), s.Member(t, "cem", nil).WithSlots("den", 2)
	dan := s.Member(t, "dan", nil).WithSlots("games", 2)
	laptop := s.Exclusive(t, "ada", "").WithSlots("den", 2)
	bea.WantHears(laptop)

	laptop.Abort()
	resumed := s.Exclusive(t, "ada", laptop.Hello.Resume)
	resumed.MustCall("join", map[string]any{"room": "den", "claim": laptop.Joined.Claim}, nil)
	bea.WantHears(laptop)

	resumed.Abort() // its media goes on, and no client obeys a notification
	dan.WantHears(s.Exclusive(t, "ada", "").WithSlots("games", 2))
	bea.WantNoAudioFrom(laptop, cem)
}
