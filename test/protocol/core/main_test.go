// Package core tests connections, JSON-RPC, access rules, rooms, moderation and encryption through the protocol of an
// in-process server.
package core

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/module"
	"hubbub/server"
	"hubbub/test/helpers/testclient"
)

type (
	object = map[string]any
	person = testclient.Person
)

// protocol returns the modules of a server with every feature.
func protocol(t *testing.T) []module.Module {
	t.Helper()
	modules, err := server.Protocol(t.Context())
	require.NoError(t, err)
	return modules
}
