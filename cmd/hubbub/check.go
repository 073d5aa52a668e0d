package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"syscall"

	"hubbub/cmd/internal/check"
)

// checkCommand diagnoses connectivity from this machine to a server.
type checkCommand struct {
	URL string `arg:"" name:"url" help:"The server's URL, or a guest invite, which is then checked too."`
}

// Run prints one line per step. It fails if voice does not work from this machine.
func (c *checkCommand) Run(stdout results) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	ok, err := check.Run(ctx, check.Config{URL: c.URL}, func(f check.Finding) {
		mark := "ok "
		if f.Advice != "" {
			mark = "NO "
		}
		_, _ = fmt.Fprintf(stdout, "%s %-12s %s\n", mark, f.Step, f.Detail)
		if f.Advice != "" {
			_, _ = fmt.Fprintf(stdout, "    %-12s → %s\n", "", f.Advice)
		}
	})
	if err == nil && !ok {
		err = errors.New("voice does not work from this machine, see above")
	}
	return err
}
