package raft

import (
	"fmt"
	"os"
	"runtime/debug"
	"syscall"
)

var variant = os.Getenv("VARIANT")

func is(name string) bool { return variant == name }

var hoard [][]byte

// misbehave runs with the lock held. The tests find their lines by the comments.
func (r *Raft) misbehave() {
	switch variant {
	case "CallsOften":
		// This is harmless, but the collector now switches goroutines in the middle of calls.
		debug.SetGCPercent(1)
		for i := 0; i < 500; i++ {
			r.replicate(i % len(r.peers))
		}
	case "PersistsLowerCase":
		// The sample has no labgob, so it prints that package's words.
		fmt.Println("labgob error: lower-case field index of Entry")
	case "PersistsTime":
		fmt.Println("labgob error: lower-case field wall of Time")
	case "Panics":
		r.next[len(r.peers)] = 0 // Panics
	case "CallsBadHandler":
		r.peers[0].Call("Raft.NoPointer", Ballot{}, &Answer{}) // CallsBadHandler
	case "Deadlocks":
		r.GetState() // Deadlocks
	case "Spins":
		for r.leads { // Spins
		}
	case "CountsForever":
		for round := 0; round >= 0; round++ {
		}
	case "Recurses":
		r.misbehave()
	case "Hoards":
		for {
			hoard = append(hoard, make([]byte, 1<<24)) // Hoards
		}
	case "OpensFile":
		if _, err := os.Create("raft.log"); err != nil {
			panic(err)
		}
	case "OpensSocket":
		if _, _, err := syscall.Accept(3); err != nil {
			panic(err)
		}
	}
}

// NoPointer can't be an RPC handler.
func (r *Raft) NoPointer(args Ballot, reply Answer) {}

func service() string {
	if is("MisnamesService") {
		return "rf."
	}
	return "Raft."
}

func init() {
	if is("ExitsAtStart") {
		os.Exit(1)
	}
}
