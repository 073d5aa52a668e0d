package main

import (
	_ "embed"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/alecthomas/kong"
)

// versionCommand prints the build version.
type versionCommand struct{}

// Run prints the version.
func (*versionCommand) Run(stdout results) error {
	_, err := fmt.Fprintf(stdout, "hubbub %s %s %s/%s\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
	return err
}

// versionFlag implements --version.
type versionFlag bool

// BeforeReset is a kong hook that runs before kong requires a subcommand.
func (versionFlag) BeforeReset(app *kong.Kong, stdout results) error {
	err := new(versionCommand).Run(stdout)
	if err == nil {
		app.Exit(0)
	}
	return err
}

// release is the version of these sources. Between releases it is the next one, followed by -dev.
//
//go:embed version.txt
var release string

// archived holds the commit in a source archive, which has no VCS data (gitattributes(5), export-subst).
//
//go:embed commit.txt
var archived string

// version returns the version of this build.
func version() string {
	info, _ := debug.ReadBuildInfo()
	return versionOf(strings.TrimSpace(release), strings.TrimSpace(archived), info)
}

// versionOf adds the commit's date and hash to a version between releases, if they are known. info may be nil.
func versionOf(release, archived string, info *debug.BuildInfo) string {
	vcs := make(map[string]string)
	if info != nil {
		for _, setting := range info.Settings {
			vcs[setting.Key] = setting.Value
		}
	}
	switch {
	case !strings.HasSuffix(release, "-dev"):
		return release
	case !strings.HasPrefix(archived, "$Format"):
		return release + "+" + archived
	case vcs["vcs.revision"] == "":
		return release
	}
	built := fmt.Sprintf("%s+%.10s-%.8s", release, vcs["vcs.time"], vcs["vcs.revision"])
	if vcs["vcs.modified"] == "true" {
		built += ".dirty"
	}
	return built
}
