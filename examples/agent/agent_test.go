// Package agent tests the voice agents in Node and Python.
package agent

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/botserver"
	"hubbub/test/program"
	"hubbub/test/testclient"
	"hubbub/test/wait"
)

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
			ada.Say(testclient.PCM(700, 1000))
			ada.Hears(0, 700)

			disconnect()
			for _, state := range []string{"reconnecting", "active"} {
				testclient.Await(ada.Person, "participant_updated", func(e client.ParticipantEvent) bool {
					return e.Participant.ID == parrot.Participant.ID && e.Participant.State == state
				})
			}
			ada.Say(testclient.PCM(400, 1000))
			ada.Hears(0, 400)

			owner.MustModerate(client.Order{User: parrot.Participant.User, Action: "remove"})
			require.Error(t, wait.Receive(t, "the example ends", ended))
		})
	}
}

func TestPythonExamplePassesTheLinter(t *testing.T) {
	found, err := exec.CommandContext(t.Context(), program.Find(t, "pyflakes3"), "agent.py").CombinedOutput()
	require.NoError(t, err, "%s", found)
}
