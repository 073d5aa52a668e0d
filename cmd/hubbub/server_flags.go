package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"github.com/alecthomas/kong"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
)

// configFlag is embedded, directly or through the structs below, by every command that acts on a server on this
// machine. Such a command reads the server's settings only from the result of locate.
//
// A flag tagged "located" holds only what the command line gives.
type configFlag struct {
	Config string `located:"" placeholder:"FILE" unset:"the local server's" help:"The server's configuration file."`
}

// folderFlags selects a server by its configuration or its data folder.
type folderFlags struct {
	configFlag
	Data string `located:"" placeholder:"FOLDER" unset:"the local server's" help:"The server's data folder."`
}

// serverFlags also overrides where the server stores its data.
type serverFlags struct {
	folderFlags
	Database string `located:"" placeholder:"URL" unset:"the local server's" help:"The server's PostgreSQL URL."`
	Files    string `located:"" placeholder:"URL" unset:"the local server's" help:"The server's S3 URL for uploaded files."`
	Backups  string `located:"" placeholder:"FOLDER|URL" unset:"the local server's" help:"The location of the server's scheduled backups."`
}

// locate returns the server. The result's methods report what is in doubt about it.
func (f *serverFlags) locate() (*locate.Server, error) {
	return f.find(settings.Values{"data": f.Data, "database": f.Database, "files": f.Files, "backups": f.Backups})
}

func (f *folderFlags) locate() (*locate.Server, error) {
	return f.find(settings.Values{"data": f.Data})
}

func (f *configFlag) find(given settings.Values) (*locate.Server, error) {
	given["config"] = f.Config
	maps.DeleteFunc(given, func(_, value string) bool { return value == "" })
	given.Fill(settings.FromEnvironment(os.Environ()))
	given.Fill(settings.Credentials())
	if data := given["data"]; data != "" && data != settings.InMemory {
		if _, err := dataFolder(data); err != nil {
			return nil, err
		}
	}
	srv := awaitStart(func() *locate.Server { return thisMachine().Find(given) }, os.Stderr)
	if name := os.Getenv("SUDO_USER"); name != "" {
		if invoker, err := user.Lookup(name); err == nil {
			warnAboutSudo(srv, invoker, os.Stderr)
		}
	}
	return srv, nil
}

// warnAboutSudo names the data of the user who ran sudo, if root has no server.
func warnAboutSudo(srv *locate.Server, invoker *user.User, stderr io.Writer) {
	hasDatabase := func(folder string) bool {
		_, err := os.Stat(filepath.Join(folder, databaseFile))
		return err == nil
	}
	theirs := dataFolderIn(invoker.HomeDir)
	if !srv.Named && !srv.Service && !srv.Running && !hasDatabase(srv.Folder) && hasDatabase(theirs) {
		fmt.Fprintf(stderr, "Warning: root has no server, but %s has one in %s. Run this command without sudo.\n",
			invoker.Username, theirs)
	}
}

// awaitStart returns the server once it is no longer starting. Until then, its database may be missing or half
// migrated.
func awaitStart(find func() *locate.Server, stderr io.Writer) *locate.Server {
	const interval = 200 * time.Millisecond
	srv := find()
	if len(runtimeFolders()) > 0 { // the service's start may be waiting for this command, as in ExecStartPre=
		return srv
	}
	if srv.Starting {
		fmt.Fprintln(stderr, "Waiting for the server, which is starting and may be migrating its database.")
	}
	for ; srv.Starting; srv = find() {
		time.Sleep(interval)
	}
	return srv
}

func thisMachine() locate.Machine {
	own, _ := dataFolder("") // "" without a home directory
	return locate.Machine{Own: string(own)}
}

// exceptLocated resolves all flags but those tagged "located".
type exceptLocated struct{ *settings.Sources }

// Resolve implements kong.Resolver.
func (r exceptLocated) Resolve(ctx *kong.Context, path *kong.Path, flag *kong.Flag) (any, error) {
	if flag.Tag.Has("located") {
		return nil, nil
	}
	return r.Sources.Resolve(ctx, path, flag)
}

// Validate implements kong.Resolver. It refuses an empty flag, such as from an unset shell variable, which would
// select the local server instead of the intended one.
func (r exceptLocated) Validate(app *kong.Application) error {
	if err := r.Sources.Validate(app); err != nil {
		return err
	}
	return kong.Visit(app, func(node kong.Visitable, next kong.Next) error {
		flag, ok := node.(*kong.Flag)
		if ok && flag.Tag.Has("located") && flag.Set && flag.Target.IsZero() {
			return &settings.Error{Setting: flag.Name, Problem: "is empty: omit it to use the local server's"}
		}
		return next(nil)
	})
}
