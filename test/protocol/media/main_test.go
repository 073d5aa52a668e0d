// Package media tests voice whispers, exclusive voice, kept connections, screen audio, agents and bots that play audio
// through the protocol of an in-process server. These tests use real sockets and real time, so CPU-heavy tests belong in
// the other packages.
package media

import (
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
)

type (
	object = map[string]any
	person = testclient.Person
)

// tea is the room of most tests.
const tea = studio.Room
