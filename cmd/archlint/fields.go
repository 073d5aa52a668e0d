package main

import (
	"fmt"
	"go/ast"
	"path"
	"strings"
)

// accountTables is the one type that services may share. It has the SQL of the tables that all account features use,
// and no state but the database.
const accountTables = "hubbub/service/user/accounts/accountdb.Store"

// checkFields reports struct fields of a service that hold a pointer to another service's object, or to one of the
// server's largest. Go compiles wrappers for every type that a package can reach, also through private fields.
func checkFields(packages []*pkg) (violations []string) {
	objects := map[string]bool{"hubbub/room/live.Rooms": true, "hubbub/cluster.Nodes": true, "hubbub/sfu.SFU": true}
	for _, p := range packages {
		if serviceOf(p.ImportPath) != "" {
			for _, name := range p.objectTypes() {
				objects[p.ImportPath+"."+name] = true
			}
		}
	}
	delete(objects, accountTables)
	for _, p := range packages {
		own := serviceOf(p.ImportPath)
		if own == "" {
			continue
		}
		for _, file := range p.files {
			for _, held := range pointerFields(file) {
				if objects[held.pkg+"."+held.name] && serviceOf(held.pkg) != own {
					violations = append(violations, fmt.Sprintf(
						"%s holds a *%s.%s: declare an interface with the methods that it needs",
						p.ImportPath, path.Base(held.pkg), held.name))
				}
			}
		}
	}
	return violations
}

// objectTypes returns the types that have a method with a pointer receiver. Other types are plain values.
func (p *pkg) objectTypes() (names []string) {
	for _, file := range p.files {
		for _, declaration := range file.Decls {
			f, isFunc := declaration.(*ast.FuncDecl)
			if !isFunc || f.Recv == nil {
				continue
			}
			if pointer, is := f.Recv.List[0].Type.(*ast.StarExpr); is {
				if name, is := pointer.X.(*ast.Ident); is {
					names = append(names, name.Name)
				}
			}
		}
	}
	return names
}

// typeName is a type of another package.
type typeName struct{ pkg, name string }

// pointerFields returns the imported types that a file's struct fields point to, also inside maps, slices and function
// types.
func pointerFields(file *ast.File) (held []typeName) {
	imported := make(map[string]string) // by local name
	for _, spec := range file.Imports {
		importPath := strings.Trim(spec.Path.Value, `"`)
		if spec.Name != nil {
			imported[spec.Name.Name] = importPath
		} else {
			imported[path.Base(importPath)] = importPath
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		fields, isStruct := n.(*ast.StructType)
		if !isStruct {
			return true
		}
		for inner := range ast.Preorder(fields) {
			pointer, isPointer := inner.(*ast.StarExpr)
			if !isPointer {
				continue
			}
			if selector, is := pointer.X.(*ast.SelectorExpr); is {
				if local, is := selector.X.(*ast.Ident); is {
					held = append(held, typeName{imported[local.Name], selector.Sel.Name})
				}
			}
		}
		return false
	})
	return held
}
