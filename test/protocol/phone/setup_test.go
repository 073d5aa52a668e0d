package phone

import (
	"maps"
	"math"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/media/phone"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
	"hubbub/service/media/phone/trunk"
	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// promptTones gives every prompt a frequency.
var promptTones = sync.OnceValue(func() map[prompt.Name]float64 {
	builtIn, _ := prompt.Load("")
	tones := make(map[prompt.Name]float64)
	for i, name := range slices.Sorted(maps.Keys(builtIn)) {
		tones[name] = float64(1200 + 80*i)
	}
	return tones
})

// beeps returns prompts of 100 ms that a test can recognize.
func beeps() prompt.Set {
	set := make(prompt.Set)
	for name, frequency := range promptTones() {
		for i := range prompt.Rate / 10 {
			set[name] = append(set[name], float32(0.3*math.Sin(2*math.Pi*frequency*float64(i)/prompt.Rate)))
		}
	}
	return set
}

// office is a server that takes calls, and the host of its room tea, who hums.
type office struct {
	*inprocess.Server

	t     *testing.T
	agent *trunk.Agent
	host  *testclient.Person
	heard *studio.SpeakerEar
	pin   string
	log   *logcapture.Text
}

// newOffice starts a server. change may be nil.
func newOffice(t *testing.T, change func(*telephony.Config, *phone.Settings), more ...func(*server.Config)) *office {
	t.Helper()
	log, text := studio.NewLog(t)
	o := &office{t: t, log: text}
	sip := telephony.Config{
		Listen:    "127.0.0.1:0",
		Allow:     []netip.Prefix{netip.PrefixFrom(studio.Loopback, 32)},
		Addresses: func() []netip.Addr { return nil },
		Log:       log,
	}
	settings := phone.Settings{Prompts: beeps(), Numbers: []string{"+1 555 0199"}, MaxCalls: 20, MaxOutgoing: 1}
	if change != nil {
		change(&sip, &settings)
	}
	var err error
	o.agent, err = trunk.Open(t.Context(), sip)
	require.NoError(t, err)
	settings.Agent = o.agent
	o.Server = studio.Start(t, sfu.Config{}, log, func(cfg *server.Config) {
		cfg.Phone, cfg.Unlimited = settings, true
		for _, f := range more {
			f(cfg)
		}
	})
	o.host = o.Member(t, "ada", testclient.Grants{"role": "host", "admin": true})
	return o
}

// open lets the host join tea and switch dial-in on.
func (o *office) open() *office {
	o.t.Helper()
	o.heard = studio.JoinAndHum(o.host)
	o.pin = o.setDialIn(tea, true).PIN
	return o
}

func (o *office) setDialIn(room string, enabled bool) client.DialIn {
	o.t.Helper()
	dialIn, err := o.host.SetDialIn(wait.Context(o.t), room, enabled)
	require.NoError(o.t, err)
	return dialIn
}

// caller is a phone.
type caller struct {
	*sipphone.Handset
	client.Participant

	t       *testing.T
	checked int // frames that wantPrompts has passed
}

func newCaller(t *testing.T, number string) *caller {
	t.Helper()
	h, err := sipphone.New(studio.Loopback, number)
	require.NoError(t, err)
	t.Cleanup(h.Close)
	return &caller{Handset: h, t: t}
}

// dial calls the server and waits for the first prompt.
func (o *office) dial(number string, headers ...string) *caller {
	o.t.Helper()
	c := newCaller(o.t, number)
	response, err := c.Dial(wait.Context(o.t), o.agent.Address(), headers...)
	require.NoError(o.t, err)
	require.Equal(o.t, 200, response.Status())
	c.wantPrompts(prompt.EnterPIN)
	return c
}

// join brings a caller into tea.
func (o *office) join(number string, headers ...string) *caller {
	o.t.Helper()
	c := o.dial(number, headers...)
	c.Participant = nextPhone(o.host, func() { c.Press(o.pin + "#") })
	return c
}

// nextPhone returns the phone that joins the observer's room after start.
func nextPhone(observer *testclient.Person, start func()) client.Participant {
	observer.T.Helper()
	before := testclient.Received[client.ParticipantEvent](observer, "participant_joined")
	start()
	return testclient.Await(observer, "participant_joined", func(e client.ParticipantEvent) bool {
		return e.Participant.Attributes["source"] == "phone" &&
			!slices.ContainsFunc(
				before,
				func(b client.ParticipantEvent) bool { return b.Participant.ID == e.Participant.ID },
			)
	}).Participant
}

func (c *caller) request(method, body string, headers ...string) sipphone.Message {
	c.t.Helper()
	response, err := c.Request(wait.Context(c.t), method, body, headers...)
	require.NoError(c.t, err)
	return response
}

// wantPrompts waits for prompts in this order, after those of earlier calls.
func (c *caller) wantPrompts(names ...prompt.Name) {
	c.t.Helper()
	for _, name := range names {
		wait.Until(c.t, "the prompt "+string(name), func() bool {
			frames := c.Heard(math.MaxInt32)
			for ; c.checked < len(frames); c.checked++ {
				if sipphone.Amplitude(frames[c.checked], promptTones()[name]) > 0.15 {
					return true
				}
			}
			return false
		})
	}
}

// wantTones waits until exactly the given ones of the tests' tones are heard, in new audio.
func (c *caller) wantTones(frequencies ...float64) {
	c.t.Helper()
	const frames = 11
	from := c.Frames()
	wait.Until(c.t, "the tones on the phone", func() bool {
		time.Sleep(20 * time.Millisecond)
		return c.Frames() >= from+frames &&
			!slices.ContainsFunc([]float64{studio.HostTone, studio.CallerTone, studio.OtherTone}, func(f float64) bool {
				var levels []float64
				for _, frame := range c.Heard(frames) {
					levels = append(levels, sipphone.Amplitude(frame, f))
				}
				slices.Sort(levels)
				if slices.Contains(frequencies, f) {
					return levels[frames/2] < 0.6*tone.Amplitude
				}
				return levels[frames/2] > 0.1*tone.Amplitude
			})
	})
}

// wantFarewell waits until the server has given a reason and hung up.
func (c *caller) wantFarewell(reason prompt.Name) {
	c.t.Helper()
	c.wantPrompts(reason, prompt.Goodbye)
	wait.Until(c.t, "the BYE", func() bool { return c.Got("BYE") })
}
