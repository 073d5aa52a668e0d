// Command docs copies the documentation and the deployment examples that packages ship from the
// repository, the working directory, to a folder. Links to files that are not shipped, such as source
// code, become plain text.
//
//	go run ./packaging/docs FOLDER
package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// roots are the files and folders that are shipped.
var roots = []string{
	"LICENSE", "README.md", "CHANGELOG.md", "SECURITY.md", "CONTRIBUTING.md", "docs", "deploy", "examples", "api/spec",
	"web/client/README.md", "web/client/example", "cmd/bench/README.md", "cmd/bench/measurements.md",
	"test/sizes/README.md", "test/security-controls.md", "packaging/earlier-releases.md",
}

var (
	// excluded are tests, hidden files, what running an example leaves, and Go files other than the example programs.
	excluded = regexp.MustCompile(`[-_]test\.\w+$|/\.|/(testdata|node_modules|dist)/|^api/spec/.*\.go$`)
	// codeOrLink matches code first, so that what looks like a link in it stays as it is.
	codeOrLink = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`|!?\\[([^\\[\\]]*)\\]\\(([^)\\s]+)\\)")
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: docs FOLDER")
		os.Exit(2)
	}
	if err := copyDocs(os.DirFS("."), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "docs:", err)
		os.Exit(1)
	}
}

func copyDocs(repository fs.FS, folder string) error {
	var files []string
	shipped := make(map[string]bool) // files and their folders
	for _, root := range roots {
		err := fs.WalkDir(repository, root, func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && !excluded.MatchString(name) {
				files = append(files, name)
				for ; !shipped[name]; name = path.Dir(name) {
					shipped[name] = true
				}
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	for _, name := range files {
		content, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		if path.Ext(name) == ".md" {
			content = []byte(unlinkMissing(name, string(content), shipped))
		}
		target := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil { //nolint:gosec // documentation is public
			return err
		}
		if err := os.WriteFile(target, content, 0o644); err != nil { //nolint:gosec // as above
			return err
		}
	}
	return nil
}

// unlinkMissing replaces a page's links to files that are not shipped with their text and their path
// in the repository.
func unlinkMissing(page, content string, shipped map[string]bool) string {
	return codeOrLink.ReplaceAllStringFunc(content, func(match string) string {
		parts := codeOrLink.FindStringSubmatch(match)
		file, _, _ := strings.Cut(parts[2], "#")
		target := path.Join(path.Dir(page), file)
		if file == "" || strings.Contains(file, ":") || shipped[target] {
			return match
		}
		if strings.Trim(parts[1], "`") == target {
			return parts[1] + " (in the source tree)"
		}
		return fmt.Sprintf("%s (%#q in the source tree)", parts[1], target)
	})
}
