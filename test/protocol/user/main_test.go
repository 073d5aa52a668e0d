// Package user tests accounts, the user directory, groups and privacy settings through the protocol of an in-process
// server.
package user

import "hubbub/test/helpers/testclient"

type (
	object = map[string]any
	person = testclient.Person
)
