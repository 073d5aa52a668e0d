package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// pkg is a package without its tests. The exported fields are those of `go list -json`.
type pkg struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	Imports    []string // direct
	Deps       []string // direct and indirect
	Export     string   // the compiled archive

	size  int64 // of the archive
	files []*ast.File
}

// load compiles and parses the packages that the rules are about.
func load(ctx context.Context) ([]*pkg, error) {
	list := exec.CommandContext(ctx, "go", "list", "-export", "-json=ImportPath,Dir,GoFiles,Imports,Deps,Export",
		"./api/...", "./room/...", "./service/...", "./signaling", "./server", "./cmd/internal/settings")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []*pkg
	for in := json.NewDecoder(bytes.NewReader(out)); in.More(); {
		p := new(pkg)
		if err := in.Decode(p); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		if len(p.GoFiles) == 0 {
			continue
		}
		if err := p.read(); err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

func (p *pkg) read() error {
	archive, err := os.Stat(p.Export)
	if err != nil {
		return fmt.Errorf("archive of %s: %w", p.ImportPath, err)
	}
	p.size = archive.Size()
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		p.files = append(p.files, file)
	}
	return nil
}

// serviceOf returns the service that a package belongs to, as "hubbub/service/GROUP/NAME", or "".
func serviceOf(importPath string) string {
	parts := strings.Split(importPath, "/")
	if len(parts) < 4 || parts[0] != "hubbub" || parts[1] != "service" {
		return ""
	}
	return strings.Join(parts[:4], "/")
}

// within reports whether a package is root or below it.
func within(importPath, root string) bool {
	return importPath == root || strings.HasPrefix(importPath, root+"/")
}
