package main

import (
	"io"
	"os"
	"strconv"
	"time"

	"github.com/alecthomas/kong"

	"hubbub/cmd/internal/manual"
	"hubbub/cmd/internal/settings"
)

type completionCommand struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"bash, zsh or fish."`
}

// Run prints the script.
func (c *completionCommand) Run(parsed *kong.Context, stdout results) error {
	script := map[string]func(*kong.Node) string{"bash": manual.Bash, "zsh": manual.Zsh, "fish": manual.Fish}[c.Shell]
	_, err := io.WriteString(stdout, script(parsed.Model.Node))
	return err
}

type manCommand struct{}

// Run prints hubbub(1). SOURCE_DATE_EPOCH sets its date (https://reproducible-builds.org/specs/source-date-epoch/).
func (*manCommand) Run(parsed *kong.Context, stdout results) error {
	date := time.Now()
	if seconds, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64); err == nil {
		date = time.Unix(seconds, 0)
	}
	_, err := io.WriteString(stdout, manual.Page(parsed.Model.Node, version(), date, settings.Help))
	return err
}
