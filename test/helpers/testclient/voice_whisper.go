package testclient

import (
	"slices"
	"testing"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// Aside is one client's end of a voice whisper.
type Aside struct {
	client.Aside

	Media     *client.Media
	Voice     *Voice     // outgoing audio
	AudioSink *AudioSink // incoming audio
}

func (p *Person) newAside(engine *client.Engine) *Aside {
	a := new(Aside)
	a.Media, a.AudioSink = Device(p.T, engine, client.MediaConfig{Slots: 3})
	a.Voice = NewVoice(a.Media)
	return a
}

// StartVoiceWhisper starts a voice whisper and waits until all recipients have joined.
func (p *Person) StartVoiceWhisper(engine *client.Engine, to ...*Person) (own *Aside, theirs []*Aside) {
	p.T.Helper()
	users := make([]string, len(to))
	for i, other := range to {
		users[i] = other.User()
	}
	own = p.newAside(engine)
	var err error
	if own.Aside, err = own.Media.Aside(wait.Context(p.T), p.Client, users...); err != nil {
		p.T.Fatalf("%s starts a voice whisper: %v", p.Hello.User.Name, err)
	}
	for _, other := range to {
		theirs = append(theirs, other.JoinVoiceWhisper(engine, own.ID))
	}
	own.WantConnected(p.T)
	p.WantVoiceWhisper(own.ID, func(now client.Aside) bool { return len(now.People) == 1+len(to) })
	return own, theirs
}

// JoinVoiceWhisper joins a voice whisper once notified of it.
func (p *Person) JoinVoiceWhisper(engine *client.Engine, id string) *Aside {
	p.T.Helper()
	a := p.newAside(engine)
	a.Aside = p.WantVoiceWhisper(id, func(client.Aside) bool { return true })
	if err := a.Media.JoinAside(wait.Context(p.T), p.Client, id); err != nil {
		p.T.Fatalf("%s joins a voice whisper: %v", p.Hello.User.Name, err)
	}
	a.WantConnected(p.T)
	return a
}

// WantVoiceWhisper waits for a matching voice whisper notification.
func (p *Person) WantVoiceWhisper(id string, match func(client.Aside) bool) client.Aside {
	p.T.Helper()
	return Await(p, "aside", func(e client.AsideEvent) bool { return e.Aside.ID == id && match(e.Aside) }).Aside
}

// WantConnected waits until the media connection is established.
func (a *Aside) WantConnected(t testing.TB) {
	t.Helper()
	if err := a.Media.Connected(wait.Context(t)); err != nil {
		t.Fatalf("voice whisper connection: %v", err)
	}
}

// IsSpeaking reports whether the user is speaking in a voice whisper.
func (p *Person) IsSpeaking(in client.Aside) bool {
	return slices.ContainsFunc(in.People,
		func(one client.AsidePerson) bool { return one.ID == p.User() && one.Speaking })
}
