package echotest

import "hubbub/api/module"

// Module returns the methods of the echo test.
func (e *Echoes) Module() module.Module {
	return module.Module{
		Topic:   "Media",
		Methods: e.Methods(),
	}
}
