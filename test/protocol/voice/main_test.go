// Package voice tests calls, persistent rooms, moves, remote control and the soundboard through the protocol of an in-
// process server.
package voice

import "hubbub/test/helpers/testclient"

type (
	object = map[string]any
	person = testclient.Person
)
