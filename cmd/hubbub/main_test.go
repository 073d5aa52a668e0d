package main

import (
	"os"
	"strings"
	"testing"

	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/wait"
)

func TestMain(m *testing.M) { os.Exit(cli.Main(m)) }

// runHere runs a command in-process, which is much cheaper than cli.Run. Tests that pass environment variables cannot
// be parallel.
func runHere(t *testing.T, env []string, args ...string) cli.Result {
	t.Helper()
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	var stdout, stderr logcapture.Text
	ended := make(chan int, 1)
	go func() { ended <- run(args, &stdout, &stderr) }()
	code := wait.Receive(t, "the command exits", ended)
	return cli.Result{Code: code, Stdout: stdout.String(), Stderr: cli.WithoutProgress(stderr.String())}
}
