package recording

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of recordings.
func (ctl *Control) Module() module.Module {
	return module.Module{
		Topic:   "Recordings",
		Methods: []caller.Method{caller.Serve[struct{}]("record", policy.StopRecording, ctl.record, wire.UsesDatabase)},
	}
}
