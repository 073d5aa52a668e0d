// Package agent tests the voice agents in Node and Python.
package agent

import (
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/botserver"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// wantRepeated says a tone and pauses until it comes back. A busy machine can spoil a turn.
func wantRepeated(ada *testclient.Agent, frequency float64) {
	ada.Say(slices.Repeat(append(testclient.PCM(frequency, 1000), testclient.PCM(0, 2500)...), 30))
	ada.Hears(0, frequency)
	ada.MustCall("clear_audio", nil, nil)
}

func TestExamplesRepeatSpeechAndReconnect(t *testing.T) {
	for name, command := range map[string][]string{
		"node": {"--experimental-websocket", "agent.mjs"}, "python3": {"agent.py"},
	} {
		t.Run(name, func(t *testing.T) {
			example := exec.CommandContext(t.Context(), program.Find(t, name, "/usr/bin/"+name), command...)
			owner, disconnect := botserver.StartBreakable(t, "Parrot")
			t.Setenv("ROOM", "tea")
			ada := owner.At.Agent(t, client.ConnectParams{Token: owner.MustMakeBot("Ada").Token}, false)
			owner.In("tea")
			ada.In("tea")
			example.Stderr = os.Stderr
			require.NoError(t, example.Start())
			ended := make(chan error, 1)
			go func() { ended <- example.Wait() }()

			parrot := testclient.Await(
				ada.Person,
				"participant_joined",
				func(client.ParticipantEvent) bool { return true },
			)
			require.True(t, parrot.Participant.Agent)
			wantRepeated(ada, 700)

			disconnect()
			for _, state := range []string{"reconnecting", "active"} {
				testclient.Await(ada.Person, "participant_updated", func(e client.ParticipantEvent) bool {
					return e.Participant.ID == parrot.Participant.ID && e.Participant.State == state
				})
			}
			wantRepeated(ada, 400)

			owner.MustModerate(client.Order{User: parrot.Participant.User, Action: "remove"})
			require.Error(t, wait.Receive(t, "the example ends", ended))
		})
	}
}

func TestPythonExamplePassesTheLinter(t *testing.T) {
	found, err := exec.CommandContext(t.Context(), program.Find(t, "pyflakes3"), "agent.py").CombinedOutput()
	require.NoError(t, err, "%s", found)
}
