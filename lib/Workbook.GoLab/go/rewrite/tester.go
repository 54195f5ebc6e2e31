package main

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"
)

// isTester says whether a file belongs to the course's tester, which needs the course's network.
func (file *source) isTester() bool {
	return strings.HasSuffix(file.name, "_test.go") ||
		file.Name.Name == "tester" && file.name != "persister.go" ||
		file.name == "config.go" && file.Scope.Lookup("make_config") != nil ||
		file.name == "test.go" && file.Scope.Lookup("makeTest") != nil ||
		file.name == "proxy.go" && file.Scope.Lookup("Rfproxy") != nil ||
		file.Scope.Lookup("rfsrv") != nil
}

// withoutTester removes the tester, except for the functions and constants that the Raft borrows.
func withoutTester(files []*source) []*source {
	files = slices.DeleteFunc(files, func(file *source) bool {
		return file.Name.Name == "main" || strings.HasSuffix(file.Name.Name, "_test")
	})
	needed := map[string]bool{}
	for known := -1; known < len(needed); {
		known = len(needed)
		for _, file := range files {
			for _, declaration := range file.Decls {
				if !file.isTester() || file.declaresAny(declaration, needed) {
					file.collectNames(declaration, needed)
				}
			}
		}
	}
	return slices.DeleteFunc(files, func(file *source) bool { return file.isTester() && !file.keepOnly(needed) })
}

func (file *source) declaresAny(declaration ast.Decl, names map[string]bool) bool {
	for name, object := range file.Scope.Objects {
		if names[name] && declaration.Pos() <= object.Pos() && object.Pos() < declaration.End() {
			return true
		}
	}
	return false
}

// collectNames adds the top-level names and the packages that a declaration uses.
func (file *source) collectNames(declaration ast.Decl, names map[string]bool) {
	ast.Inspect(declaration, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok {
			if name.Obj != nil && name.Obj == file.Scope.Lookup(name.Name) || slices.Contains(file.Unresolved, name) {
				names[name.Name] = true
			}
		}
		return true
	})
}

// keepOnly removes all other declarations and their imports, and says whether anything is left.
func (file *source) keepOnly(needed map[string]bool) bool {
	used := map[string]bool{}
	file.Decls = slices.DeleteFunc(file.Decls, func(declaration ast.Decl) bool {
		if file.declaresAny(declaration, needed) {
			file.collectNames(declaration, used)
			return false
		}
		if group, ok := declaration.(*ast.GenDecl); !ok || group.Tok != token.IMPORT {
			file.replace(declaration.Pos(), declaration.End(), "")
		}
		return true
	})
	file.Imports = slices.DeleteFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		name := path.Base(importPath(spec))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if !used[name] {
			file.replace(spec.Pos(), spec.End(), `_ "unsafe"`)
		}
		return !used[name]
	})
	return len(file.Decls) > 0
}
