package translation

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/internal/policy"
)

// Module returns the translate method.
func (t *Translator) Module() module.Module {
	return module.Module{
		Topic:   "Translation",
		Methods: []caller.Method{caller.Serve[Translation]("translate", policy.Read, t.translate)},
	}
}
