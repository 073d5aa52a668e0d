package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// sources holds what reflection cannot provide: doc comments and the constants of each type.
type sources struct {
	root   string
	parsed map[string]bool
	// comments are by package and name, as "hubbub/room.Role", "hubbub/room.Info.Name" or
	// "hubbub/room.(*Room).Join".
	comments map[string]string
	// constants holds each type's string constants in declaration order.
	constants map[string][]string
}

const modulePath = "hubbub"

// load parses a package of this module.
func (s *sources) load(pkg string) error {
	if s.parsed[pkg] || pkg != modulePath && !strings.HasPrefix(pkg, modulePath+"/") {
		return nil
	}
	s.parsed[pkg] = true
	files, err := filepath.Glob(filepath.Join(s.root, strings.TrimPrefix(pkg, modulePath), "*.go"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("no sources of %s: %w", pkg, err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, d := range file.Decls {
			s.record(pkg, d)
		}
	}
	return nil
}

func (s *sources) record(pkg string, declaration ast.Decl) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		name := d.Name.Name
		if d.Recv != nil {
			name = fmt.Sprintf("(%s).%s", typeName(d.Recv.List[0].Type), name)
		}
		s.comments[pkg+"."+name] = firstParagraph(d.Doc)
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				doc := spec.Doc
				if doc == nil {
					doc = d.Doc
				}
				s.comments[pkg+"."+spec.Name.Name] = firstParagraph(doc)
				if fields, ok := spec.Type.(*ast.StructType); ok {
					s.recordFields(pkg+"."+spec.Name.Name+".", fields)
				}
			case *ast.ValueSpec:
				if d.Tok == token.CONST {
					s.recordConstant(pkg, d, spec)
				}
			}
		}
	}
}

func (s *sources) recordFields(prefix string, fields *ast.StructType) {
	for _, f := range fields.Fields.List {
		for _, name := range f.Names {
			s.comments[prefix+name.Name] = firstParagraph(f.Doc)
		}
	}
}

// recordConstant records a typed string constant, or the comment of a notification or event.
func (s *sources) recordConstant(pkg string, d *ast.GenDecl, spec *ast.ValueSpec) {
	if spec.Type == nil || len(spec.Values) != 1 {
		return
	}
	value, ok := spec.Values[0].(*ast.BasicLit)
	if !ok || value.Kind != token.STRING {
		return
	}
	text, _ := strconv.Unquote(value.Value)
	doc := spec.Doc
	if doc == nil && !d.Lparen.IsValid() {
		doc = d.Doc
	}
	if list, ok := spec.Type.(*ast.IndexExpr); ok && (typeName(list.X) == "Notice" || typeName(list.X) == "Event") {
		key := "notice " + text
		s.comments[key] = strings.TrimSpace(s.comments[key] + " " + firstParagraph(doc))
		return
	}
	name := pkg + "." + typeName(spec.Type)
	s.constants[name] = append(s.constants[name], text)
}

// typeName returns the unqualified name of a type expression.
func typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return "*" + typeName(e.X)
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.Ident:
		return e.Name
	}
	return ""
}

// firstParagraph returns the first paragraph of a comment. The rest is internal.
func firstParagraph(doc *ast.CommentGroup) string {
	first, _, _ := strings.Cut(doc.Text(), "\n\n")
	return strings.Join(strings.Fields(first), " ")
}

// summary returns a function's comment without the leading name.
func (s *sources) summary(function string) (string, error) {
	folder, name := path.Split(function)
	pkg, _, _ := strings.Cut(name, ".")
	if err := s.load(folder + pkg); err != nil {
		return "", err
	}
	_, summary, _ := strings.Cut(s.comments[function], " ")
	if summary == "" {
		return "", fmt.Errorf("handler %s has no doc comment", function)
	}
	return sentence(summary), nil
}

func sentence(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// protocolName finds "postObject is a Post of the protocol: one text, …".
var protocolName = regexp.MustCompile(`^\w+ (?:is|are) an? (\w+) of the protocol[:,.]? ?`)

// object returns the name that a struct has in the protocol, and its description.
func (s *sources) object(t reflect.Type) (name, doc string) {
	own, _, _ := strings.Cut(t.Name(), "[")
	comment := s.comments[t.PkgPath()+"."+own]
	if found := protocolName.FindStringSubmatch(comment); found != nil {
		return found[1], sentence(comment[len(found[0]):])
	}
	_, summary, _ := strings.Cut(comment, " ")
	for _, verb := range []string{"is ", "are ", "says ", "has "} {
		summary = strings.TrimPrefix(summary, verb)
	}
	return sentence(strings.TrimSuffix(own, "Object")), sentence(summary)
}
