package broadcast

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
)

// broadcastStudio is a server with media, and the host of its room tea.
type broadcastStudio struct {
	*inprocess.Server

	t    *testing.T
	host *testclient.Person
	log  *logcapture.Text
}

// newBroadcastStudio runs the test in parallel. transport is as in sfu.Config.
func newBroadcastStudio(t *testing.T, transport string) broadcastStudio {
	t.Helper()
	t.Parallel()
	log, text := studio.NewLog(t)
	s := broadcastStudio{t: t, log: text}
	s.Server = studio.Start(t, sfu.Config{VideoSlots: 2, Transport: transport}, log)
	s.host = s.Member(t, "ada", testclient.Grants{"role": "host"}).WithSlots(tea, 4)
	return s
}

// serveTCP returns a URL for other programs.
func (s broadcastStudio) serveTCP() string {
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web := httptest.NewServer(mux)
	s.t.Cleanup(func() {
		web.CloseClientConnections()
		web.Close()
	})
	return web.URL
}

// wantStream waits until a user's stream has joined.
func wantStream(p *testclient.Person, user string) client.Participant {
	p.T.Helper()
	return testclient.Await(p, "participant_joined", func(e client.ParticipantEvent) bool {
		return e.Participant.User == user && e.Participant.Attributes["source"] == "whip"
	}).Participant
}

// wantScreen waits until a stream's video is announced, which follows its join.
func wantScreen(p *testclient.Person, stream client.Participant) {
	p.T.Helper()
	testclient.Await(p, "participant_updated",
		func(e client.ParticipantEvent) bool { return e.Participant.ID == stream.ID && e.Participant.Screen })
}
