package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	files   = "hubbub/service/chat/files"
	push    = "hubbub/service/chat/push"
	calls   = "hubbub/service/voice/call"
	filesDB = files + "/filedb"
)

func importing(importPath string, imports ...string) *pkg {
	return &pkg{ImportPath: importPath, Imports: imports, Deps: imports}
}

func TestCycles(t *testing.T) {
	for name, c := range map[string]struct {
		packages []*pkg
		want     []string
	}{
		"one direction":   {[]*pkg{importing(push, files, calls), importing(calls, filesDB)}, nil},
		"own subpackages": {[]*pkg{importing(files, filesDB), importing(files+"/zip", files)}, nil},
		"through a subpackage": {
			[]*pkg{importing(push, filesDB), importing(files, push+"/pushdb")},
			[]string{"services import each other: " + files + " → " + push + " → " + files},
		},
		"three services": {
			[]*pkg{importing(files, push), importing(push, calls), importing(calls, filesDB)},
			[]string{"services import each other: " + files + " → " + push + " → " + calls + " → " + files},
		},
	} {
		require.Equal(t, c.want, checkCycles(c.packages), name)
	}
}

func TestOnlyAdaptersDependOnTheirLibraries(t *testing.T) {
	require.Empty(t,
		checkAdapters([]*pkg{importing(sipAdapter, "github.com/emiago/sipgo/sip"), importing(push, "net")}))
	require.Len(t, checkAdapters([]*pkg{importing(calls, "github.com/redis/go-redis/v9", "github.com/emiago/sipgo")}),
		2)
}

func parsed(t *testing.T, importPath, source string) *pkg {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", "package p\n"+source, 0)
	require.NoError(t, err)
	return &pkg{ImportPath: importPath, files: []*ast.File{file}}
}

func TestFields(t *testing.T) {
	provider := parsed(t, filesDB,
		"type Store struct{}\nfunc (*Store) Open() {}\ntype File struct{}\nfunc (File) Size() {}")
	for _, c := range []struct {
		consumer, field string
		allowed         bool
	}{
		{push, "Files *filedb.Store", false},
		{push, "*filedb.Store", false},
		{push, "byName map[string]*renamed.Store", false},
		{push, "rooms func() *live.Rooms", false},
		{push, "File *filedb.File", true},
		{push, "Files interface{ Open() }", true},
		{files, "Store *filedb.Store", true},
		{"hubbub/server", "files *filedb.Store", true},
	} {
		source := fmt.Sprintf("import (%q; renamed %[1]q; \"hubbub/room/live\")\ntype Config struct{ %s }", filesDB,
			c.field)
		violations := checkFields([]*pkg{provider, parsed(t, c.consumer, source)})
		require.Equal(t, c.allowed, len(violations) == 0, "%s in %s: %v", c.field, c.consumer, violations)
	}
}

func TestSeats(t *testing.T) {
	for expression, violations := range map[string]int{
		"c.Seat.(Seat)": 1, "seat.(KeySeat)": 1, "cfg.SeatOf(c.Seat)": 0, "conn.(*net.UDPConn)": 0,
	} {
		require.Len(t, checkSeats([]*pkg{parsed(t, push, "var _ = "+expression)}), violations, expression)
	}
}

func TestBudgets(t *testing.T) {
	sized := func(a, b, c int64) []*pkg {
		return []*pkg{
			{ImportPath: files, size: a},
			{ImportPath: push, size: b},
			{ImportPath: calls, size: c},
			{ImportPath: filesDB, size: 1},
		}
	}
	require.Empty(t, checkBudgets(sized(maxArchive, 1, maxMedianArchive)))
	require.Len(t, checkBudgets(sized(maxArchive, 1, maxMedianArchive+1)), 1)
	require.Len(t, checkBudgets(sized(maxArchive+1, 1, 1)), 1)

	signaling := importing("hubbub/signaling", "context")
	for i := range maxSignalingImports {
		signaling.Imports = append(signaling.Imports, fmt.Sprint("hubbub/api/", i))
	}
	require.Empty(t, checkBudgets([]*pkg{signaling}))
	signaling.Imports = append(signaling.Imports, "hubbub/room")
	require.Len(t, checkBudgets([]*pkg{signaling}), 1)
}

func TestMethodLimit(t *testing.T) {
	withMethods := func(n int) []*pkg {
		source := "package files\n"
		for i := range n {
			source += fmt.Sprintf("func (*Service) m%d() {}\nfunc f%d() {}\n", i, i)
		}
		file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
		require.NoError(t, err)
		return []*pkg{{ImportPath: files, files: []*ast.File{file}}}
	}
	require.Empty(t, checkMethods(withMethods(maxMethods)))
	require.Equal(t, []string{files + ".Service has 81 methods, over the limit of 80: split it by job"},
		checkMethods(withMethods(maxMethods+1)))
}
