package recording

import "hubbub/api/module"

// Module returns the methods of recordings.
func (ctl *Control) Module() module.Module {
	return module.Module{
		Topic:   "Recordings",
		Methods: ctl.Methods(),
	}
}
