package caption

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func TestCaptionsSurviveFailover(t *testing.T) {
	tier.All(t)
	t.Parallel()
	engine := new(fakestt.Engine)
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if response, err := engine.RoundTrip(r); assert.NoError(t, err) {
			_, _ = io.Copy(w, response.Body)
		}
	}))
	t.Cleanup(service.Close)
	path, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	nodes, err := process.StartCluster(t.Context(), 3, wait.Timeout, func(flags []string) (*process.Process, error) {
		own := []string{
			path,
			"serve",
			"--data=memory",
			"--lanes=1",
			"--api-key=" + testclient.TestKey.Flag(),
			"--transcribe-url=" + service.URL,
		}
		return process.Start(process.Config{Command: append(own, flags...)})
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = nodes.Stop() }) // reports the killed nodes
	join := func(node int, user string) *testclient.Person {
		return testclient.Endpoint{URL: nodes.URLs()[node]}.Member(t, user, nil).WithSlots(tea, 2)
	}
	owner, ada, viewer := join(0, "own"), join(1, "ada"), setCaptions(join(2, "vic"), true)
	wantCaptionStatus(ada, transcribing())
	say(ada, 400)
	require.Equal(t, ada.ID(), wantCaption(viewer, "400").Participant)
	require.Equal(t, []string{"400"}, engine.Heard(), "only the speaker's node transcribes")

	require.NoError(t, nodes[0].Kill())
	ada.WantState(owner.ID(), "reconnecting")
	viewer.WantState(owner.ID(), "reconnecting")
	say(ada, 700)
	wantCaption(viewer, "700")

	require.NoError(t, nodes[2].Kill())
	wantCaptionStatus(ada, nil)
}
