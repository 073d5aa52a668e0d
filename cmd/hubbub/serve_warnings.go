package main

import (
	"log/slog"
	"os"

	"hubbub/cmd/internal/settings"
	"hubbub/web"
)

// warnAboutSetup logs likely mistakes that do not prevent startup.
func warnAboutSetup(log *slog.Logger) {
	if !web.IsBuilt() {
		log.Warn("this binary was built without the web app: serving a placeholder page", "hint", "make build")
	}
	for _, variable := range settings.Unknown(os.Environ()) {
		log.Warn("ignoring unknown environment variable", "variable", variable)
	}
}
