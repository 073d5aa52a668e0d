package echotest

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of the echo test.
func (e *Echoes) Module() module.Module {
	return module.Module{
		Topic: "Media",
		Methods: []caller.Method{
			caller.Serve[echoResult]("echo", policy.Discover, e.begin, wire.BeforeConnect, wire.NeedsConnection),
		},
	}
}
