//go:build go1.24

package sim

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	_ "time/tzdata" // a logger may ask for a time zone, and there are no files
)

// ClientEnd stands in for the course's RPC client.
type ClientEnd struct{ to int32 }

var (
	calls    = map[int32]chan []byte{}
	lastCall atomic.Int32
	handlers = map[string]reflect.Value{}
)

func (end *ClientEnd) Call(method string, args, reply any) bool {
	Pause()
	if peer != nil {
		checkCall(method, args)
	}
	data, answer := encode(args), make(chan []byte, 1)
	pointer := reflect.New(reflect.TypeOf(args))
	pointer.Elem().Set(reflect.ValueOf(args))
	id := lastCall.Add(1)
	locked(func() { calls[id] = answer })
	defer locked(func() { delete(calls, id) })
	hostRequest(id, end.to, method[strings.LastIndex(method, ".")+1:], data, locate(pointer))
	result := <-answer
	runtime.KeepAlive(pointer) // the host reads the arguments again if they are lost
	if result != nil {
		locked(func() {
			checkFieldNames(reflect.TypeOf(reply))
			checkReplyIsEmpty(reply)
			decode(result, reply)
		})
	}
	return result != nil
}

// checkCall refuses the calls that would crash the course's RPC package.
func checkCall(call string, args any) {
	service := reflect.Indirect(reflect.ValueOf(peer)).Type().Name() + "."
	method, isOurs := strings.CutPrefix(call, service)
	if !isOurs {
		panic("the name of the RPC " + call + " must begin with " + service)
	}
	if wanted := handlerOf(method).Type().In(0); !reflect.TypeOf(args).AssignableTo(wanted) {
		panic("the arguments of " + call + " must have the type " + wanted.String())
	}
}

func handlerOf(method string) (handler reflect.Value) {
	locked(func() {
		if !handlers[method].IsValid() {
			handlers[method] = reflect.ValueOf(peer).MethodByName(method)
		}
		handler = handlers[method]
	})
	if !handler.IsValid() {
		panic("there is no RPC handler named " + method + ": check its spelling and its capital letter")
	}
	if t := handler.Type(); t.NumIn() != 2 || t.In(1).Kind() != reflect.Pointer || t.NumOut() > 0 {
		panic("the RPC handler " + method + " must take its arguments and a pointer to its reply, and return nothing")
	}
	return handler
}

func handle(id int32, method string, data []byte) {
	handler := handlerOf(method)
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	locked(func() { decode(data, args.Interface()) })
	handler.Call([]reflect.Value{args.Elem(), reply})
	hostReply(id, encode(reply.Interface()), locate(reply))
	runtime.KeepAlive(reply)
}

func encode(value any) string {
	locked(func() { checkFieldNames(reflect.TypeOf(value)) })
	var data strings.Builder
	must(gob.NewEncoder(&data).Encode(value))
	return data.String()
}

// A new gob decoder is slow, so there is one for each type. It gets the type's definitions once.
var decoders = map[string]*decoder{}

type decoder struct {
	*gob.Decoder
	input bytes.Reader
}

func decode(data []byte, into any) {
	start, size := 0, 0
	for {
		length, a := gobNumber(data[start:])
		kind, _ := gobNumber(data[start+a:])
		if size = a + length; kind&1 == 0 { // definitions are odd, and the value is even
			break
		}
		start += size
	}
	isPlain := start+size == len(data) // otherwise a command defines further types
	known := decoders[string(data[:start])]
	if known != nil && isPlain {
		data = data[start:]
	} else {
		known = new(decoder)
		known.Decoder = gob.NewDecoder(&known.input)
		decoders[string(data[:start])] = known
	}
	known.input.Reset(data)
	must(known.Decode(into))
}

func gobNumber(data []byte) (number, size int) {
	if data[0] < 128 {
		return int(data[0]), 1
	}
	size = 257 - int(data[0])
	for _, digit := range data[1:size] {
		number = number<<8 | int(digit)
	}
	return
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
