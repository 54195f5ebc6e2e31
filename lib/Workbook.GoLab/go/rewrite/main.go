// Rewrite copies a student's Raft, and the packages that it imports, into a new module:
//
//	go run ./rewrite RAFT-FOLDER NEW-FOLDER
//
// The copy has our network and pause points, and lacks the course's tester. Lines keep their numbers.
package main

import (
	"fmt"
	"go/build"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const program = `package main
import ("lab/sim"; raft %q)
func init() { sim.Make = raft.Make }
func main() {}
`

const pausePoints = `package %s
import workbookSim "lab/sim"
func workbookPause() { workbookSim.Pause() }
func workbookSpin() { workbookSim.Spin() }
`

// Since 2025, a Raft may annotate the timeline of the course's tester.
const annotations = `package tester
func GetAnnotateTimestamp() int64 { return 0 }
func GetAnnotatorTimestamp() int64 { return 0 }
func Annotate(...interface{}) {}
var AnnotateInterval, AnnotateContinuous, AnnotateContinuousEnd = Annotate, Annotate, Annotate
var AnnotatePointColor, AnnotateIntervalColor, AnnotateContinuousColor = Annotate, Annotate, Annotate
var AnnotateInfo, AnnotateInfoInterval = Annotate, Annotate
var AnnotatePoint, PostAnnotatorInfoInterval = Annotate, Annotate
`

var (
	target       string                // the new module's folder
	root, module string                // the folder and the name of the student's module
	copies       = map[string]string{} // the new import path of each copied folder
	needsModules bool                  // whether the Raft imports another module
)

func main() {
	folder, err := filepath.EvalSymlinks(os.Args[1])
	check(err)
	target = os.Args[2]
	settings := findModule(folder)
	moduleLine := regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)"?`)
	if found := moduleLine.FindStringSubmatch(settings); found != nil {
		module = found[1]
	}
	write("main.go", fmt.Sprintf(program, copyPackage(folder)))
	for _, ours := range []string{"sim", "labrpc"} {
		check(os.CopyFS(filepath.Join(target, ours), os.DirFS(ours)))
	}

	// The version of Go always stays, because it decides how loop variables and timers behave.
	if !needsModules {
		settings = regexp.MustCompile(`(?m)^go\s+\S+`).FindString(settings)
	} else if sums, err := os.ReadFile(filepath.Join(root, "go.sum")); err == nil {
		write("go.sum", string(sums))
	}
	write("go.mod", "module lab\n"+moduleLine.ReplaceAllString(settings, "")+"\n")
}

// findModule sets root, and returns the text of go.mod. The skeleton of 2020 has none.
func findModule(folder string) string {
	for root = folder; root != filepath.Dir(root); root = filepath.Dir(root) {
		if text, err := os.ReadFile(filepath.Join(root, "go.mod")); err == nil {
			return string(text)
		}
	}
	return "go 1.21"
}

// copyPackage returns the import path of the copy. A folder's own name may not be a legal one.
func copyPackage(folder string) string {
	if copies[folder] != "" {
		return copies[folder]
	}
	place := fmt.Sprintf("own/%d", len(copies))
	copies[folder] = "lab/" + place
	entries, err := os.ReadDir(folder)
	check(err)
	var files []*source
	wasm := build.Default
	wasm.GOOS, wasm.GOARCH = "wasip1", "wasm"
	for _, entry := range entries {
		name := entry.Name()
		if isBuilt, err := wasm.MatchFile(folder, name); path.Ext(name) == ".go" && (isBuilt || err != nil) {
			files = append(files, parse(filepath.Join(folder, name)))
		}
	}
	for _, file := range withoutTester(files) {
		file.redirectImports(func(imported string) string { return resolve(folder, imported) })
		if name := file.Name.Name; name == "tester" {
			write(place+"/workbook.gen.go", annotations)
		} else if name != "labgob" && file.name != "persister.go" {
			file.addPausePoints()
			write(place+"/workbook.gen.go", fmt.Sprintf(pausePoints, name))
		}
		write(place+"/"+strings.Replace(file.name, "_test.go", "_test_.go", 1), file.edited())
	}
	return copies[folder]
}

func resolve(folder, imported string) string {
	if path.Base(imported) == "labrpc" {
		return "lab/labrpc"
	} else if imported == "labgob" { // found through GOPATH
		return copyPackage(filepath.Join(folder, "../labgob"))
	} else if strings.HasPrefix(imported, ".") {
		return copyPackage(filepath.Join(folder, imported))
	} else if inner, isOwn := strings.CutPrefix(imported+"/", module+"/"); isOwn {
		return copyPackage(filepath.Join(root, inner))
	}
	needsModules = needsModules || strings.Contains(imported, ".")
	return imported
}

func write(name, text string) {
	name = filepath.Join(target, name)
	check(os.MkdirAll(filepath.Dir(name), 0o777))
	check(os.WriteFile(name, []byte(text), 0o666))
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
