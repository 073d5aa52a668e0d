package media

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// voiceWhisper is a persistent room in which Ada whispers to Bea and Cem, with real media. The host
// is not a recipient.
type voiceWhisper struct {
	t                   *testing.T
	server              *inprocess.Server
	engine              *client.Engine
	host, ada, bea, cem *person
	id                  string
	end                 map[*person]*testclient.Aside
}

func startVoiceWhisper(t *testing.T, setting string, adaGrants testclient.Grants) *voiceWhisper {
	t.Helper()
	s := inprocess.Start(t, scenario.TokensOnly)
	w := &voiceWhisper{
		t:      t,
		server: s,
		engine: testclient.Engine(t, client.EngineConfig{}),
		host:   s.Member(t, "host", nil),
	}
	w.host.MustMakeRoom("tea", client.RoomSettings{Asides: &setting})
	w.host.In("tea")
	w.ada, w.bea, w.cem = s.Member(t, "ada", adaGrants).In("tea"), s.Member(t, "bea", nil).In("tea"),
		s.Member(t, "cem", nil).In("tea")
	own, theirs := w.ada.StartVoiceWhisper(w.engine, w.bea, w.cem)
	w.id, w.end = own.ID, map[*person]*testclient.Aside{w.ada: own, w.bea: theirs[0], w.cem: theirs[1]}
	return w
}

func (w *voiceWhisper) speak(p *person) {
	p.MustCall("speak_aside", object{"aside": w.id, "speaking": true}, nil)
}

func (w *voiceWhisper) wantHeard(from, by *person) {
	w.t.Helper()
	voice := w.end[from].Voice
	first := voice.Count() + 1
	wait.Until(w.t, by.User()+" hears "+from.User(), func() bool {
		voice.Say(2, testclient.Loud, true)
		return len(w.end[by].AudioSink.HeardFrom(voice, first)) > 0
	})
}

// wantUnheard checks audio that is sent from this moment on.
func (w *voiceWhisper) wantUnheard(from, by *person) {
	w.t.Helper()
	voice := w.end[from].Voice
	first := voice.Say(15, testclient.Loud, true)
	require.Empty(w.t, w.end[by].AudioSink.HeardFrom(voice, first), "%s hears %s", by.User(), from.User())
}

// wantState waits until a user's latest voice whisper state matches.
func (w *voiceWhisper) wantState(p *person, match func(client.Aside) bool) {
	w.t.Helper()
	wait.Until(w.t, p.User()+" gets the state of the aside", func() bool {
		events := testclient.Received[client.AsideEvent](p, "aside")
		return len(events) > 0 && match(events[len(events)-1].Aside)
	})
}

func (w *voiceWhisper) moderate(p *person, action, role string) {
	w.host.MustModerate(client.Order{Participant: p.ID(), Action: action, Role: role})
}

func (w *voiceWhisper) renew(p *person, scope string) {
	p.MustCall("renew", object{"token": testclient.Token(w.t, p.User(), testclient.Grants{"whisper": scope})}, nil)
}

func setDeafened(p *person, value string) {
	p.MustCall("update", object{"attributes": object{"deafened": value}}, nil)
}

func TestVoiceWhisperStopsBeforeTheChangeIsConfirmed(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*voiceWhisper, *person){
		"muted by a host": func(w *voiceWhisper, p *person) { w.moderate(p, "mute", "") },
		"muted by a host while self-muted": func(w *voiceWhisper, p *person) {
			p.MustCall("update", object{"muted": true}, nil)
			w.wantHeard(p, w.cem)
			w.moderate(p, "mute", "")
		},
		"everyone muted":  func(w *voiceWhisper, _ *person) { w.host.MustCall("mute_everyone", object{}, nil) },
		"made a listener": func(w *voiceWhisper, p *person) { w.moderate(p, "role", "listener") },
		"removed":         func(w *voiceWhisper, p *person) { w.moderate(p, "remove", "") },
		"left the room":   func(_ *voiceWhisper, p *person) { p.MustLeaveRoom() },
		"deafened":        func(_ *voiceWhisper, p *person) { setDeafened(p, "yes") },
		"grant withdrawn": func(w *voiceWhisper, p *person) { w.renew(p, "none") },
		"turned off": func(w *voiceWhisper, _ *person) {
			scenario.ChangeRoom(w.host, "tea", client.RoomSettings{Asides: new("off")})
		},
	} {
		for _, role := range []string{"sender", "replier"} {
			t.Run(name+"/"+role, func(t *testing.T) {
				w := startVoiceWhisper(t, "hidden", nil)
				p := map[string]*person{"sender": w.ada, "replier": w.bea}[role]
				w.speak(p)
				w.wantHeard(p, w.cem)
				change(w, p)
				w.wantUnheard(p, w.cem)
				w.wantState(w.cem, func(a client.Aside) bool { return !p.IsSpeaking(a) })
			})
		}
	}
}

func TestVoiceWhisperResumesAfterHostMuteOnRequest(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", nil)
	w.speak(w.ada)
	w.moderate(w.ada, "mute", "")
	w.wantState(w.ada, func(a client.Aside) bool { return a.Muted })
	w.speak(w.ada)
	w.wantState(w.ada, func(a client.Aside) bool { return !a.Muted && w.ada.IsSpeaking(a) })
	w.wantHeard(w.ada, w.bea)
	w.wantState(w.bea,
		func(a client.Aside) bool { return slices.Contains(slices.Collect(maps.Values(a.Slots)), "ada") })
}

func TestVoiceWhisperReplyFollowsRole(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", nil)
	w.moderate(w.bea, "role", "listener")
	w.bea.MustCall("leave_aside", object{"aside": w.id}, nil)
	w.end[w.bea] = w.bea.JoinVoiceWhisper(w.engine, w.id) // joins as a listener
	w.wantState(w.bea, func(a client.Aside) bool { return a.ListenOnly })
	require.Equal(t, 403, w.bea.ErrorCode("speak_aside", object{"aside": w.id, "speaking": true}))
	w.wantUnheard(w.bea, w.ada)
	w.wantHeard(w.ada, w.bea)

	w.moderate(w.bea, "role", "speaker")
	w.wantState(w.bea, func(a client.Aside) bool { return !a.ListenOnly })
	w.speak(w.bea)
	w.wantHeard(w.bea, w.ada)

	// A promotion does not resume a reply that a demotion has stopped.
	w.moderate(w.bea, "role", "listener")
	w.moderate(w.bea, "role", "speaker")
	w.wantUnheard(w.bea, w.ada)
}

func TestVoiceWhisperWithRoomGrantStaysInTheRoom(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", testclient.Grants{"whisper": "room"})
	w.bea.MustLeaveRoom()
	w.bea.WantVoiceWhisper(w.id, isEnded)
	w.bea.In("garden")
	require.Equal(t, 403, w.bea.ErrorCode("join_aside", object{"aside": w.id, "offer": media.Offer(1)}))
	w.wantHeard(w.ada, w.cem)
	w.wantState(w.bea, isEnded)

	w.bea.MustLeaveRoom()
	w.bea.In("tea")
	w.wantState(w.bea, func(a client.Aside) bool { return !a.Ended })
}

func TestVoiceWhisperReplyNeedsAGrantForEveryone(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", nil)
	w.renew(w.bea, "room")
	w.speak(w.bea)
	w.wantHeard(w.bea, w.cem)
	w.cem.MustLeaveRoom()
	w.cem.WantVoiceWhisper(w.id, isEnded)
	w.end[w.cem] = w.cem.In("garden").JoinVoiceWhisper(w.engine, w.id)
	w.wantState(w.bea, func(a client.Aside) bool { return a.ListenOnly })
	w.wantUnheard(w.bea, w.cem)
	require.Equal(t, 403, w.bea.ErrorCode("speak_aside", object{"aside": w.id, "speaking": true}))

	w.renew(w.ada, "room")
	w.wantUnheard(w.ada, w.cem)
	w.cem.WantVoiceWhisper(w.id, isEnded)
}

func TestDeafenedUserIsUnreachableByVoiceWhisper(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", nil)
	w.speak(w.ada)
	setDeafened(w.bea, "yes")
	w.wantState(w.bea, isEnded)
	w.wantState(w.ada, func(a client.Aside) bool { return !includes("bea")(a) })
	w.wantUnheard(w.ada, w.bea)
	require.Equal(t, 409, w.bea.ErrorCode("join_aside", object{"aside": w.id, "offer": media.Offer(1)}))
	require.Equal(t, 409, w.bea.ErrorCode("aside", object{"to": []string{"ada"}, "offer": media.Offer(1)}))

	setDeafened(w.bea, "")
	w.wantState(w.bea, func(a client.Aside) bool { return !a.Ended })
	w.end[w.bea] = w.bea.JoinVoiceWhisper(w.engine, w.id)
	w.wantState(w.bea, w.ada.IsSpeaking)
	w.wantHeard(w.ada, w.bea)
}

func TestShownVoiceWhisperIsNeverHeardUnannounced(t *testing.T) {
	t.Parallel()
	w := startVoiceWhisper(t, "hidden", nil)
	wantSigns := func(p *person, n int) {
		t.Helper()
		wait.Until(t, fmt.Sprint(p.User(), " gets ", n, " whispering events"),
			func() bool { return len(testclient.Received[any](p, "whispering")) == n })
	}
	w.wantHeard(w.ada, w.bea)
	w.speak(w.cem)
	scenario.ChangeRoom(w.host, "tea", client.RoomSettings{Asides: new("shown")})
	w.wantUnheard(w.ada, w.bea)
	w.wantHeard(w.cem, w.bea)
	wantSigns(w.host, 1)
	late := w.server.Member(t, "dee", nil).In("tea")
	wantSigns(late, 1)
	require.Equal(t, []client.WhisperingEvent{{Participant: w.cem.ID(), Whispering: true}},
		testclient.Received[client.WhisperingEvent](late, "whispering"))

	w.speak(w.ada)
	w.wantHeard(w.ada, w.bea)
	require.NoError(t, w.ada.SpeakAside(t.Context(), w.id, false))
	w.wantUnheard(w.ada, w.bea)
	wantSigns(w.host, 3)
}

func TestSessionHearsAtMostEightVoiceWhispers(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	bea := s.Guest(t, "Bea").In("tea")
	scenario.StartVoiceWhisper(bea, "nobody") // does not count
	var offered []client.Aside
	for range 9 {
		a := scenario.StartVoiceWhisper(s.Guest(t, "Ada").In("tea"), bea.User())
		bea.WantVoiceWhisper(a.ID, func(client.Aside) bool { return true })
		offered = append(offered, a)
	}
	for _, a := range offered[:8] {
		scenario.JoinVoiceWhisper(bea, a)
	}
	require.Equal(t, 409, bea.ErrorCode("join_aside", object{"aside": offered[8].ID, "offer": media.Offer(1)}))
	scenario.JoinVoiceWhisper(bea, offered[0]) // replacing a connection is allowed
	bea.MustCall("leave_aside", object{"aside": offered[0].ID}, nil)
	scenario.JoinVoiceWhisper(bea, offered[8])
}
