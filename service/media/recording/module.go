package recording

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of recordings.
func (ctl *Control) Module() module.Module {
	return module.Module{
		Topic:   "Recordings",
		Methods: []caller.Method{caller.Serve[struct{}]("record", policy.StopRecording, ctl.record, wire.UsesDatabase)},
		// Recordings in progress would become messages and files.
		UserData: []userdata.Provider{{Stage: userdata.Pending, Erase: ctl.Forget}},
	}
}
