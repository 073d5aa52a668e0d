package recording

import "hubbub/api/module"

// Module returns the methods of recordings.
func (r *Recordings) Module() module.Module {
	return module.Module{
		Topic:   "Recordings",
		Methods: r.Methods(),
	}
}
