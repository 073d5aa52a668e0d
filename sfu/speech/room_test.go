package speech

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// simulation is one subscriber's view of a room.
type simulation struct {
	rnd       *rand.Rand
	assigner  *Assigner
	sounds    []sound
	detectors []*Detector
	now       time.Duration
	frame     uint32
	order     []int // of packets that come at the same time

	switches int
	spoken   []int // frames of true speech by source,
	unheard  []int // and those not forwarded
}

func newSimulation(seed uint64, slots int, sounds []sound) *simulation {
	s := &simulation{
		rnd:      rand.New(rand.NewPCG(seed, 1)),
		assigner: NewAssigner(1, slots),
		sounds:   sounds,
		spoken:   make([]int, len(sounds)),
		unheard:  make([]int, len(sounds)),
		now:      time.Hour,
	}
	for i := range sounds {
		s.order = append(s.order, i)
		s.detectors = append(s.detectors, NewDetector())
	}
	return s
}

// id is the source number of a sound; 1 is the subscriber.
func id(sound int) uint32 { return uint32(sound) + 2 }

// step advances by 20 ms. Simultaneous packets arrive in random order.
func (s *simulation) step() {
	s.rnd.Shuffle(len(s.order), func(i, j int) { s.order[i], s.order[j] = s.order[j], s.order[i] })
	for _, i := range s.order {
		f := s.sounds[i].next()
		heard := false
		if f.sent {
			jitter := time.Duration(s.rnd.IntN(15)) * time.Millisecond
			v := s.detectors[i].Observe(s.now+jitter, s.frame*960, f.level)
			if v.Forwardable(s.holds(i)) {
				var switched bool
				_, switched, heard = s.assigner.Assign(s.now, id(i), v)
				if switched {
					s.switches++
				}
			}
		}
		if f.speaking {
			s.spoken[i]++
			if !heard {
				s.unheard[i]++
			}
		}
	}
	s.now += 20 * time.Millisecond
	s.frame++
}

func (s *simulation) holds(i int) int {
	for slot := range s.assigner.Slots() {
		if s.assigner.Occupant(slot) == id(i) {
			return 1
		}
	}
	return 0
}

// crowd is people talking, who come first, and forty open microphones.
func crowd(seed uint64, talkers int, noise func(i int, m microphone) sound) ([]sound, *conversation) {
	rnd := func(i uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 100+i)) }
	mic := rnd(0)
	talk := &conversation{rnd: rnd(1)}
	var sounds []sound
	for i := range talkers {
		t := &talker{
			microphone: microphone{
				rnd:   rnd(uint64(2 + i)),
				noise: -58 + 5*mic.NormFloat64(),
				flag:  flagging(i % 3),
				dtx:   i%3 == 0,
			},
			loudness: -26 + 2*mic.NormFloat64(),
		}
		talk.talkers = append(talk.talkers, t)
		sounds = append(sounds, t)
	}
	for i := range 40 {
		flag := flagging(i % 3)
		m := microphone{rnd: rnd(uint64(50 + i)), noise: -60 + 15*mic.Float64(), flag: flag, dtx: flag == flagWorks}
		sounds = append(sounds, noise(i, m))
	}
	return sounds, talk
}

func onlyHum(_ int, m microphone) sound { return &hum{m} }

// office is eight keyboards, three people who cough or slam doors twice a minute, two televisions,
// and hum.
func office(i int, m microphone) sound {
	switch {
	case i < 8:
		return &typist{microphone: m}
	case i < 11:
		return &banger{microphone: m, every: 1500}
	case i < 13:
		return newBabbler(m.rnd, m.flag, m.dtx)
	}
	return &hum{m}
}

// Slots must not flap: three people talk for a minute among forty open microphones, whose hum is up
// to -45 dBov and whose voice flags are right, stuck or never set. The figures are means of several
// conversations.
func TestThreeTalkersAmongFortyMicrophones(t *testing.T) {
	const conversations = 3
	t.Parallel()
	for _, test := range []struct {
		name     string
		noise    func(int, microphone) sound
		slots    int
		switches float64 // a minute, at most
		unheard  float64 // maximum fraction of the talkers' speech
	}{
		{"hum", onlyHum, 3, 3, 0.005},
		{"hum", onlyHum, 8, 3, 0.005},
		{"office", office, 3, 26, 0.02},
		{"office", office, 8, 10, 0.002},
	} {
		t.Run(fmt.Sprintf("%s, %d slots", test.name, test.slots), func(t *testing.T) {
			var switches, spoken, unheard int
			for seed := range uint64(conversations) {
				sounds, talk := crowd(seed, 3, test.noise)
				s := newSimulation(seed, test.slots, sounds)
				for range 5 * 50 { // the microphones are open before anyone talks
					s.step()
				}
				s.switches = 0
				for range 60 * 50 {
					talk.step()
					s.step()
				}
				switches += s.switches
				for i := range 3 {
					spoken, unheard = spoken+s.spoken[i], unheard+s.unheard[i]
				}
			}
			assert.LessOrEqual(t, float64(switches)/conversations, test.switches, "switches per minute")
			assert.LessOrEqual(t, float64(unheard)/float64(spoken), test.unheard,
				"the fraction of speech not forwarded")
		})
	}
}

// Six people who all want to talk at once share three slots: nobody is shut out, and the loudest
// are heard most.
func TestNobodyStarves(t *testing.T) {
	sounds, talk := crowd(1, 6, onlyHum)
	for i, p := range talk.talkers {
		p.turn, p.loudness = true, -22-float64(i)
	}
	s := newSimulation(1, 3, sounds)
	for range 120 * 50 {
		s.step()
	}
	for i := range 6 {
		heard := 1 - float64(s.unheard[i])/float64(s.spoken[i])
		assert.GreaterOrEqual(t, heard, 0.2, "the fraction of talker %d that is forwarded", i)
	}
}
