package blackbox

import (
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

// TestIntegrationTutorial runs the commands and programs of docs/integrate/tutorial.md, with only their ports replaced.
// Go clients take the place of the two browser tabs.
func TestIntegrationTutorial(t *testing.T) {
	t.Parallel()
	serverPort, appPort := reservePort(t), reservePort(t)
	serverURL, appURL := "http://127.0.0.1:"+serverPort, "http://127.0.0.1:"+appPort
	page := openTutorial(t, "../../docs/integrate/tutorial.md",
		"8080", serverPort, "3000", appPort, "3001", reservePort(t))
	// The page leaves the server's ports at their defaults.
	page.env = append(page.env,
		"HUBBUB_LISTEN=127.0.0.1:"+serverPort, "HUBBUB_ADMIN_LISTEN=127.0.0.1:0", "HUBBUB_MEDIA_PORT=0")

	page.run() // the secrets
	page.start().await("Hubbub is ready: " + serverURL)
	page.wantOutput(page.run()) // make_room

	page.save("js")
	receiver := page.start()
	receiver.await("Waiting for events")
	page.run().await(`"result"`) // chat
	page.wantOutput(receiver)
	page.wantOutput(page.run()) // the unsigned request

	page.save("js")
	page.save("html")
	page.save("js")
	page.start().await("Open " + appURL)
	html, _ := fetch(t, appURL+"/?user=Ada", appURL)
	require.Contains(t, html, `src="`+serverURL+`/hubbub-room.js"`)
	_, header := fetch(t, serverURL+"/v1/home", appURL)
	require.Contains(t, []string{appURL, "*"}, header.Get("Access-Control-Allow-Origin"))

	tabs := testclient.Endpoint{URL: serverURL, Header: http.Header{"Origin": {appURL}}}
	open := func(user string) *testclient.Person {
		token, _ := fetch(t, appURL+"/voice-token?user="+user, appURL)
		return tabs.Connect(t, client.ConnectParams{Token: token})
	}
	ada, ben := open("Ada").WithSlots("support", 1), open("Ben").WithSlots("support", 1)
	wantMutualAudio(ada, ben)
	page.wantOutput(receiver)
	require.Equal(t, http.StatusUnauthorized, tabs.ConnectErrorCode(t, client.ConnectParams{Name: "No token"}))
	testclient.WantError(t, open("Cy").TryJoin("another"), http.StatusForbidden)

	page.run().await(`"result"`) // moderate
	testclient.Await(ada, "participant_updated", func(e struct{ Participant client.Participant }) bool {
		return e.Participant.User == "ben" && e.Participant.Muted
	})
	require.NotContains(t, receiver.output(), "room.ended", "the unsigned event")
}

// fetch sends a GET request as a page of origin would. It must succeed.
func fetch(t *testing.T, url, origin string) (string, http.Header) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	require.NoError(t, err)
	request.Header.Set("Origin", origin)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "GET %s: %s", url, body)
	return string(body), response.Header
}
