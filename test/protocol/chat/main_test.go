// Package chat tests conversations, files, whispers, bot commands and webhooks through the protocol of an in-process
// server.
package chat

import "hubbub/test/helpers/testclient"

type (
	object = map[string]any
	person = testclient.Person
)
