// Package core tests connections, JSON-RPC, access rules, rooms, moderation and encryption through the protocol of an
// in-process server.
package core

import "hubbub/test/testclient"

type (
	object = map[string]any
	person = testclient.Person
)
