// Command limitsgen generates docs/reference/limits.md from limits.md.tmpl and the constants in the source. Run it in
// the repository root.
//
// The template's actions name a source and a constant expression in its scope. A source is the folder of a Go package
// or a TypeScript file, relative to the root.
//
//	{{count "room/live" "2*maxRooms"}}                          20,000
//	{{count "service/voice/call" "DefaultLimits().PerCallee"}}  8, a field of the struct that a function returns
//	{{bytes "api/wire" "maxQueuedBytes"}}                       1 MiB
//	{{duration "api/wire" "idleTimeout"}}                       25 s, from a time.Duration
//	{{millis "service/user/accounts" "MaxTTL"}}                 366 days, from milliseconds
//	{{rate "signaling" "callsBurst" "callsPerSecond"}}          500, then 100/s
//	{{paced "service/admin/reports" "userBurst" "userEvery"}}   10, then one per minute
//
// It reads the source as text, so it sees unexported constants and does not compile the server.
package main

import (
	_ "embed"
	"fmt"
	"os"
)

const pagePath = "docs/reference/limits.md"

//go:embed limits.md.tmpl
var pageTemplate string

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "limitsgen:", err)
		os.Exit(1)
	}
}

func run() error {
	page, err := render(pageTemplate, os.DirFS("."))
	if err != nil {
		return err
	}
	return os.WriteFile(pagePath, []byte(page), 0o600)
}
