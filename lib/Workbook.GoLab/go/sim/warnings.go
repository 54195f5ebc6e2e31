//go:build go1.24

package sim

import (
	"fmt"
	"reflect"
)

// The course's RPCs go through its package labgob, which warns of two mistakes. Our lines begin
// like its own, so GobWarnings.cs reads them together with those that persist causes.

var (
	checkedTypes    = map[reflect.Type]bool{}
	hasSeenOldValue bool
)

// checkFieldNames warns of the fields that gob leaves out. The caller holds the lock.
func checkFieldNames(t reflect.Type) {
	if t == nil || checkedTypes[t] {
		return
	}
	checkedTypes[t] = true
	switch t.Kind() {
	case reflect.Map:
		checkFieldNames(t.Key())
		checkFieldNames(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		checkFieldNames(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			field := t.Field(i)
			if !field.IsExported() {
				fmt.Printf("labgob error: lower-case field %s of %s in an RPC\n", field.Name, t.Name())
			}
			checkFieldNames(field.Type)
		}
	}
}

// checkReplyIsEmpty warns of an old value, which gob would not overwrite with 0, false or "".
func checkReplyIsEmpty(reply any) {
	value := reflect.Indirect(reflect.ValueOf(reply))
	if isSetScalar(value) {
		warnOfOldValue(value.Type().Name())
	}
	if value.Kind() != reflect.Struct {
		return
	}
	for i := range value.NumField() {
		if isSetScalar(value.Field(i)) {
			warnOfOldValue(value.Type().Name() + "." + value.Type().Field(i).Name)
		}
	}
}

func isSetScalar(value reflect.Value) bool {
	isNumber := value.CanInt() || value.CanUint() || value.CanFloat()
	isScalar := isNumber || value.Kind() == reflect.Bool || value.Kind() == reflect.String
	return isScalar && !value.IsZero()
}

func warnOfOldValue(name string) {
	if !hasSeenOldValue {
		hasSeenOldValue = true
		fmt.Printf("labgob warning: Decoding into a non-default variable/field %s in an RPC\n", name)
	}
}
