//go:build go1.24

// Package sim runs one Raft server inside WebAssembly. The simulator is its whole world.
// The first line of each file allows a newer Go than the student's go.mod does.
package sim

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"sync"
	"unsafe"
)

type raft interface {
	GetState() (int, bool)
	Start(any) (int, int, bool)
}

type snapshotter interface{ Snapshot(int, []byte) }

// In 2021 and 2022, the service asks Raft before it installs a snapshot.
type installer interface{ CondInstallSnapshot(int, int, []byte) bool }

var (
	Make     any // the student's Make, whose exact type depends on the year
	peer     raft
	restored int // the index of the service's last snapshot from Raft or from the disk
	idleFile = os.NewFile(9, "idle")
	idleByte = make([]byte, 1)
)

var tables sync.Mutex

// locked guards this package's maps and slices. There is only one thread, but the garbage
// collector may switch goroutines at any allocation.
func locked(code func()) {
	tables.Lock()
	defer tables.Unlock()
	code()
}

// The same order as GoEvent in GoMachine.cs.
const (
	onBoot = iota
	onTimer
	onRequest
	onReply
	onSnapshot
	onStart
	onGetState
	onStacks
)

// step handles one event, and returns when every goroutine waits.
//
//go:wasmexport step
func step(event, a, b, c int32) {
	spins = 0
	if batch != nil && event < onStart {
		close(batch)
		batch = nil
	}
	switch event {
	case onBoot:
		hasStalls = c != 0
		state, snapshot := take(), take()
		promptly(func() { boot(int(a), int(b), state, snapshot) })
	case onRequest:
		go handle(a, string(take()), take())
	case onReply:
		locked(func() { calls[a] <- take() })
	case onSnapshot:
		go takeSnapshot(int(a))
	case onStart:
		command := string(take())
		promptly(func() {
			index, term, leads := peer.Start(command)
			hostStarted(int64(index), int64(term), leads)
			if leads && batch == nil {
				batch = make(chan bool)
			}
		})
		return
	case onGetState:
		promptly(func() {
			term, leads := peer.GetState()
			hostState(int64(term), leads)
		})
		return
	case onStacks:
		text := make([]byte, 1<<20)
		os.Stderr.Write(text[:runtime.Stack(text, true)])
	}
	waitUntilIdle()
}

// The host makes this file readable only when Go's scheduler is about to sleep.
func waitUntilIdle() { idleFile.Read(idleByte) }

func boot(me, servers int, state, snapshot []byte) {
	ends := make([]*ClientEnd, servers)
	for to := range ends {
		ends[to] = &ClientEnd{int32(to)}
	}
	of, shape := reflect.ValueOf, reflect.TypeOf(Make)
	required := shape.NumIn()
	if shape.IsVariadic() {
		required--
	}
	if required != 4 || shape.In(0) != of(ends).Type() || shape.In(1) != of(me).Type() ||
		shape.In(2).Kind() != reflect.Pointer || shape.In(3).Kind() != reflect.Chan ||
		shape.NumOut() != 1 || !shape.Out(0).Implements(reflect.TypeFor[raft]()) {
		hostRefuse("Make, Start or GetState differs from the course's skeleton: restore its parameters and results.")
	}
	message := shape.In(3).Elem()
	if !hasFields(message, "CommandValid", "Command", "CommandIndex") {
		hostRefuse("ApplyMsg differs from the course's skeleton: restore CommandValid, Command and CommandIndex.")
	}

	// Students add methods to their Persister, so it stays. Its two fields are the disk.
	if !hasFields(shape.In(2).Elem(), "raftstate", "snapshot") {
		hostRefuse("Persister differs from the course's skeleton: restore its fields raftstate and snapshot.")
	}
	disk := reflect.New(shape.In(2).Elem())
	load := func(name string, data []byte) unsafe.Pointer {
		field := disk.Elem().FieldByName(name).Addr().UnsafePointer()
		*(*[]byte)(field) = data
		return field
	}
	stateField, snapshotField := load("raftstate", state), load("snapshot", snapshot)

	// As in the course, the service reads its snapshot from the disk by itself.
	if index := readSnapshot(snapshot); index > 0 {
		restore(index, index)
	}
	applies, made := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, message), 0), make(chan bool)
	go func() {
		for message, ok := applies.Recv(); ok; message, ok = applies.Recv() {
			serve(message.FieldByName, made)
			spins = 0
			Pause()
		}
	}()
	persister = disk
	peer = of(Make).Call([]reflect.Value{of(ends), of(me), disk, applies})[0].Interface().(raft)
	close(made)
	_, hasSnapshots := peer.(snapshotter)
	hasSnapshots = hasSnapshots && hasFields(message, "SnapshotValid", "Snapshot", "SnapshotTerm", "SnapshotIndex")
	hostMade(locate(of(peer)), stateField, snapshotField, hasSnapshots)
}

// The host reads the Persister's memory, so it must stay alive even if the Raft drops it.
var persister reflect.Value

func hasFields(t reflect.Type, names ...string) bool {
	has := t.Kind() == reflect.Struct
	for i := 0; has && i < len(names); i++ {
		_, has = t.FieldByName(names[i])
	}
	return has
}

// serve is the service above Raft. Like the course's, it calls Snapshot before it reads on.
func serve(field func(string) reflect.Value, made chan bool) {
	if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
		<-made
		term, index, data := field("SnapshotTerm").Int(), field("SnapshotIndex").Int(), field("Snapshot").Bytes()
		if old, asks := peer.(installer); index > 0 || len(data) > 0 {
			if !asks || old.CondInstallSnapshot(int(term), int(index), data) {
				restore(int(index), readSnapshot(data))
			}
		}
	} else if field("CommandValid").Bool() {
		// The course's tester accepts a dummy entry at index 0. With CondInstallSnapshot, Raft
		// can't take back the commands that were on their way, so the service skips them.
		index := int(field("CommandIndex").Int())
		command, isOurs := field("Command").Interface().(string)
		if _, asks := peer.(installer); index == 0 && !isOurs || asks && 0 < index && index <= restored {
			return
		}
		if !isOurs {
			command = fmt.Sprintf("%#v", field("Command").Interface())
		}
		if hostApplied(int64(index), command) {
			<-made
			takeSnapshot(index)
		}
	}
}

func restore(index, takenAt int) {
	restored = index
	hostRestored(int64(index), int64(takenAt))
}

// A snapshot holds only its index, and the host keeps the state. Some Rafts read that index, as
// the course allows since 2022. Others rely on the tiny snapshots of 2021.
func takeSnapshot(index int) { peer.(snapshotter).Snapshot(index, []byte(encode(index))) }

// readSnapshot returns 0 for a damaged snapshot, and the harness reports that.
func readSnapshot(data []byte) (index int) {
	if gob.NewDecoder(bytes.NewReader(data)).Decode(&index) != nil {
		return 0
	}
	return index
}
