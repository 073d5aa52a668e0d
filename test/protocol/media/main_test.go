// Package media tests broadcasts, phone calls, recordings, captions, voice whispers and bots that play audio through
// the protocol of an in-process server. These tests use real sockets and real time, so CPU-heavy tests belong in the
// other packages.
package media

import "hubbub/test/helpers/testclient"

type (
	object = map[string]any
	person = testclient.Person
)
