package e2ee

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	packets "hubbub/sfu/opus"
)

var voice = []byte("\x78an Opus frame")

// simulation is a server and the groups of its participants, on a fake clock.
type simulation struct {
	key       string
	now       time.Time
	room      Room
	groups    []*Group // as room.Participants
	users     int
	withholds bool // the server accepts no rotation
}

func newSimulation() *simulation { return &simulation{key: GenerateKey(), now: time.Unix(1, 0)} }

func (s *simulation) join() *Group {
	g := must(NewGroup(s.key, "tea"))
	s.users++
	p := Participant{User: strconv.Itoa(s.users), Active: true, CSRC: uint32(s.users)}
	_, p.KeyPackage = g.JoinParams(p.User)
	s.room.Participants, s.groups = append(s.room.Participants, p), append(s.groups, g)
	return g
}

func (s *simulation) leave(i int) *Group {
	g := s.groups[i]
	s.room.Participants, s.groups = slices.Delete(s.room.Participants, i, i+1), slices.Delete(s.groups, i, i+1)
	return g
}

// run lets time pass, and calls check after each step.
func (s *simulation) run(d time.Duration, check func()) {
	for end := s.now.Add(d); !s.now.After(end); s.now = s.now.Add(100 * time.Millisecond) {
		for changed := true; changed; {
			changed = false
			for _, g := range s.groups {
				if rotate, _ := g.Update(s.now, s.room); rotate && !s.withholds {
					r := g.Rotation()
					s.room.Epoch, s.room.Commit, changed = r.Epoch, r.Commit, true
				}
			}
		}
		if check != nil {
			check()
		}
	}
}

func hears(listener, speaker *Group) bool {
	sealed, err := speaker.EncryptAudio(voice)
	if err != nil {
		return false
	}
	opened, _ := listener.DecryptAudio(new(Replay), sealed)
	return slices.Equal(voice, opened)
}

func TestMembersAlwaysHearEachOtherAndTheDepartedSoonDoNot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newSimulation()
		var departed []*Group
		for range rapid.IntRange(1, 6).Draw(t, "changes") {
			if len(s.groups) > 1 && rapid.Bool().Draw(t, "leaves") {
				departed = append(departed, s.leave(rapid.IntRange(0, len(s.groups)-1).Draw(t, "who")))
			} else {
				s.join()
			}
			s.run(time.Duration(rapid.IntRange(0, 700).Draw(t, "ms"))*time.Millisecond, func() {
				require.True(t, s.groups[0].CanSend())
				for _, g := range s.groups[1:] {
					require.True(t, hears(s.groups[0], g) && hears(g, s.groups[0]))
				}
			})
		}
		s.run(switchDelay+100*time.Millisecond, nil)
		for _, gone := range departed {
			for _, g := range s.groups {
				require.False(t, hears(gone, g))
			}
		}
	})
}

func TestSendingStopsIfTheServerWithholdsARotation(t *testing.T) {
	s := newSimulation()
	ada, _ := s.join(), s.join()
	s.run(0, nil)
	s.withholds = true
	s.leave(1)
	s.run(grace-time.Second, func() { require.True(t, ada.CanSend()) })
	s.run(time.Second, nil)
	_, err := ada.EncryptAudio(voice)
	require.ErrorIs(t, err, ErrNoKey)
}

func TestAParticipantWithoutTheKeyGetsNoSecret(t *testing.T) {
	s := newSimulation()
	ada := s.join()
	s.key = GenerateKey()
	eve := s.join()
	s.groups = s.groups[:1]
	s.run(5*time.Second, nil)
	eve.Update(s.now, s.room)
	require.Equal(t, 1, s.room.Epoch)
	require.False(t, hears(eve, ada))
}

func TestMergedAndPaddedPacketsDecryptOnce(t *testing.T) {
	s := newSimulation()
	ada, ben := s.join(), s.join()
	s.run(0, nil)
	merged := join(must(ada.EncryptAudio(voice)), must(ada.EncryptAudio(voice)))
	padded, ok := packets.Pad(slices.Grow(merged, 300), len(merged)+300)
	require.True(t, ok)
	var replay Replay
	require.Equal(t, join(voice, voice), must(ben.DecryptAudio(&replay, padded)))
	_, err := ben.DecryptAudio(&replay, padded)
	require.ErrorIs(t, err, ErrUndecryptable)
}
