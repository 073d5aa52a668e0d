package translation

import "hubbub/api/module"

// Module returns the translate method.
func (t *Translator) Module() module.Module {
	return module.Module{
		Topic:   "Translation",
		Methods: t.Methods(),
	}
}
