// Command hubbub is the voice-room server and its operator tools in one binary. commandLine lists the subcommands.
// serve.go and the serve_*.go files wire the server's packages together from the settings.
//
// Exit codes: 0 success, 1 failure, 2 invalid usage, 78 invalid configuration or usage of `serve` and `config`.
// `doctor` adds 3 for warnings and 4 for errors.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/alecthomas/kong"
	_ "golang.org/x/crypto/x509roots/fallback" // authorities of certificates, for images that have none

	"hubbub/cmd/internal/settings"
	"hubbub/internal/redact"
)

const (
	exitFailed = 1
	exitUsage  = 2
	// exitConfig is EX_CONFIG from sysexits(3), which the systemd unit does not restart on. It must differ from 2, the
	// exit code of a Go panic, which needs a restart.
	exitConfig = 78
)

// commandLine declares the subcommands, in the order and the groups of --help.
type commandLine struct {
	Serve  serveCommand  `cmd:"" group:"Server" help:"Run the server."`
	Config configCommand `cmd:"" group:"Server" help:"Check or show the server's settings."`
	Doctor doctorCommand `cmd:"" group:"Server" help:"Check the server's configuration, data and backups, and repair what is safe."`
	Check  checkCommand  `cmd:"" group:"Server" help:"Diagnose connectivity from this machine to a server."`

	Invite   inviteCommand   `cmd:"" group:"Users" help:"Print an invitation link for a room."`
	Account  accountCommand  `cmd:"" group:"Users" help:"Manage user accounts."`
	Token    tokenCommand    `cmd:"" group:"Users" help:"Print a signed access token."`
	AuditLog auditLogCommand `cmd:"" group:"Users" help:"Print the audit log as CSV or JSON lines."`

	Backup  backupCommand  `cmd:"" group:"Data" help:"Back up the database and uploaded files. The server may be running."`
	Restore restoreCommand `cmd:"" group:"Data" help:"Restore a backup."`
	Migrate migrateCommand `cmd:"" group:"Data" help:"Copy a stopped server's data to PostgreSQL, and its files to S3."`

	Nodes    nodesCommand    `cmd:"" group:"Monitoring" help:"List the nodes of a running cluster and their links."`
	Rooms    roomsCommand    `cmd:"" group:"Monitoring" help:"List the rooms of a running cluster and their owner nodes."`
	Where    whereCommand    `cmd:"" group:"Monitoring" help:"Show which node owns a room."`
	Webhooks webhooksCommand `cmd:"" group:"Monitoring" help:"Show pending webhook deliveries and their errors."`

	Chat     chatCommand     `cmd:"" group:"Clients" help:"Chat from a terminal or a script."`
	Remote   remoteCommand   `cmd:"" group:"Clients" help:"Press push-to-talk, or toggle mute or deafen, from a hotkey tool."`
	Loadtest loadtestCommand `cmd:"" group:"Clients" help:"Load test a server."`

	Completion completionCommand `cmd:"" group:"Other" help:"Print a shell completion script."`
	Man        manCommand        `cmd:"" group:"Other" help:"Print the manual page, in roff format."`
	Version    versionCommand    `cmd:"" group:"Other" help:"Print the version."`

	PrintVersion versionFlag `name:"version" help:"Print the version."`
}

// results is standard output. kong injects a command's parameters by type, so each stream has its own, and a command
// that asks for a plain [io.Writer] does not run.
type results io.Writer

// diagnostics is standard error, for the progress and warnings of a command.
type diagnostics struct{ io.Writer }

func main() {
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func run(args []string, stdout, stderr io.Writer) int {
	switch args = settings.Arguments(args); {
	case len(args) == 0:
		args = []string{"--help"}
	case args[0] == "help":
		args = append(args[1:], "--help")
	}
	src := settings.NewSources()
	parser, err := newParser(new(commandLine), src, stdout, stderr)
	if err != nil {
		panic(err) // invalid command declaration, a programming error
	}
	command, err := parser.Parse(args)
	if err == nil {
		err = command.Run(arguments(args), diagnostics{stderr})
	}
	var badSetting *settings.Error
	var code exitCodeError
	var badUsage *kong.ParseError
	usageCode := exitUsage
	if args[0] == "serve" || args[0] == "config" {
		usageCode = exitConfig
	}
	switch {
	case err == nil:
		return 0
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &badSetting):
		fmt.Fprintf(stderr, "hubbub: %s\n", redact.Credentials(src.Explain(badSetting)))
		return usageCode
	case errors.As(err, &badUsage):
		fmt.Fprintf(stderr, "hubbub: %s\n", redact.Credentials(err.Error()))
		if strings.HasPrefix(args[0], "-") && !strings.Contains(err.Error(), "did you mean") {
			fmt.Fprintf(stderr, "Flags come after a command: hubbub serve %s\n", args[0])
		}
		return usageCode
	}
	fmt.Fprintf(stderr, "hubbub: %s\n", redact.Credentials(err.Error()))
	return exitFailed
}

func newParser(commands *commandLine, src *settings.Sources, stdout, stderr io.Writer) (*kong.Kong, error) {
	return kong.New(commands,
		kong.Name("hubbub"),
		kong.Description("Hubbub: voice rooms in the browser."),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, WrapUpperBound: 120}),
		kong.ValueFormatter(settings.Help),
		kong.Resolvers(exceptLocated{src}),
		kong.Writers(stdout, stderr),
		kong.BindTo(stdout, (*results)(nil)),
	)
}
