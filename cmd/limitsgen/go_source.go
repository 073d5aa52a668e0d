package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"strings"
)

// readGoPackage returns the package-level constants in a folder, without those of its tests. If a function only returns
// a struct literal, the fields are included under names such as "DefaultLimits().PerUser".
func readGoPackage(repository fs.FS, folder string) (scope, error) {
	entries, err := fs.ReadDir(repository, folder)
	if err != nil {
		return nil, err
	}
	names := make(scope)
	for _, entry := range entries {
		isSource := strings.HasSuffix(entry.Name(), ".go") && !strings.HasSuffix(entry.Name(), "_test.go")
		if !isSource {
			continue
		}
		file, err := parseGoFile(repository, path.Join(folder, entry.Name()))
		if err != nil {
			return nil, err
		}
		imports := importsOf(file)
		for _, declaration := range file.Decls {
			for name, value := range valuesOf(declaration) {
				names[name] = append(names[name], definition{value: value, imports: imports})
			}
		}
	}
	return names, nil
}

func parseGoFile(repository fs.FS, name string) (*ast.File, error) {
	text, err := fs.ReadFile(repository, name)
	if err != nil {
		return nil, err
	}
	return parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
}

// importsOf assumes that a package is named after its folder.
func importsOf(file *ast.File) map[string]string {
	imports := make(map[string]string)
	for _, spec := range file.Imports {
		importPath := strings.Trim(spec.Path.Value, `"`)
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = importPath
	}
	return imports
}

func valuesOf(declaration ast.Decl) map[string]ast.Expr {
	switch d := declaration.(type) {
	case *ast.GenDecl:
		return declaredConstants(d)
	case *ast.FuncDecl:
		return returnedFields(d)
	default:
		return nil
	}
}

func declaredConstants(declaration *ast.GenDecl) map[string]ast.Expr {
	values := make(map[string]ast.Expr)
	for _, spec := range declaration.Specs {
		declared, hasValues := spec.(*ast.ValueSpec)
		if !hasValues || declaration.Tok != token.CONST {
			continue
		}
		for i, value := range declared.Values {
			values[declared.Names[i].Name] = value
		}
	}
	return values
}

func returnedFields(function *ast.FuncDecl) map[string]ast.Expr {
	hasOneStatement := function.Body != nil && len(function.Body.List) == 1
	if function.Recv != nil || !hasOneStatement {
		return nil
	}
	statement, isReturn := function.Body.List[0].(*ast.ReturnStmt)
	if !isReturn || len(statement.Results) != 1 {
		return nil
	}
	literal, isLiteral := statement.Results[0].(*ast.CompositeLit)
	if !isLiteral {
		return nil
	}
	values := make(map[string]ast.Expr)
	for _, element := range literal.Elts {
		field, hasKey := element.(*ast.KeyValueExpr)
		if !hasKey {
			continue
		}
		if key, isName := field.Key.(*ast.Ident); isName {
			values[function.Name.Name+"()."+key.Name] = field.Value
		}
	}
	return values
}
