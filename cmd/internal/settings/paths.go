package settings

import (
	"reflect"
	"regexp"
	"strings"

	"github.com/alecthomas/kong"
)

// remotePath matches a URL, also one without its scheme (KEY:SECRET@HOST), and scp's USER@HOST:PATH.
var remotePath = regexp.MustCompile(`^([A-Za-z][A-Za-z0-9+.-]+:/|[^/:]+:.*@|[^/@]+@[^/]+:)`)

// severalPaths matches where a second absolute path or URL begins.
var severalPaths = regexp.MustCompile(`[,;\s](/|[A-Za-z][A-Za-z0-9+.-]+://)`)

// checkPaths checks the flags of all commands whose placeholder is FILE or FOLDER.
func checkPaths(app *kong.Application) error {
	return kong.Visit(app, func(node kong.Visitable, next kong.Next) error {
		flag, ok := node.(*kong.Flag)
		if !ok || flag.PlaceHolder != "FILE" && flag.PlaceHolder != "FOLDER" {
			return next(nil)
		}
		path, _ := reflect.TypeAssert[string](flag.Target)
		return next(checkPath(flag.Name, path))
	})
}

// checkPath refuses what the file system would take as a relative path, although it cannot be meant as one. The error
// omits a URL, which may contain a secret.
func checkPath(setting, path string) error {
	switch {
	case remotePath.MatchString(path):
		return &Error{setting, "expected a path but got a URL"}
	case severalPaths.MatchString(path):
		return &Error{setting, "expected one path but got several"}
	case path == "~" || strings.HasPrefix(path, "~/") || strings.HasPrefix(path, "$"):
		return &Error{setting, path + " is not expanded here: use the full path"}
	}
	return nil
}
