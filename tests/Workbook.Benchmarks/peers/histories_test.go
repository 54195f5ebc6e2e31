// porcupine.test INPUT OUTPUT checks each history in a folder. This file is compiled together with
// Porcupine's own tests, because they have its parser and its model for Jepsen's logs.
package porcupine

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestMain(*testing.M) {
	input, output := os.Args[1], os.Args[2]
	files, err := os.ReadDir(input)
	if err != nil {
		panic(err)
	}

	var answer []byte
	for _, file := range files {
		verdict := "No"
		if CheckEvents(etcdModel, parseJepsenLog(filepath.Join(input, file.Name()))) {
			verdict = "Yes"
		}
		answer = fmt.Appendln(answer, file.Name(), verdict)
	}

	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	fmt.Println("cost:", float64(usage.Utime.Nano()+usage.Stime.Nano())/1e9, 1024*usage.Maxrss, "Porcupine")
	if err := os.WriteFile(output, answer, 0o644); err != nil {
		panic(err)
	}
}
