package task

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// Panic is a bug of mm2doctor's, as an error.
type Panic struct {
	Value any
	// At is the innermost line of mm2doctor's own code, such as internal/collect/quotas.go:41.
	At string
}

func (p *Panic) Error() string {
	return fmt.Sprintf("a bug in mm2doctor (%v, at %s), not a problem in your clusters", p.Value, p.At)
}

// PlantedPanic is the value with which a test panics on purpose. In a test, any other panic is not caught, so that no
// test passes over a bug.
type PlantedPanic string

// Catch calls work, and returns its panic, or nil.
func Catch(work func()) (caught *Panic) {
	defer func() { caught = PanicOf(recover()) }()
	work()
	return nil
}

// PanicOf takes the result of recover, in the deferred function that called it. It returns nil if nothing has panicked.
func PanicOf(recovered any) *Panic {
	if passedOn, ok := recovered.(*Panic); ok || recovered == nil {
		return passedOn
	}
	if _, isPlanted := recovered.(PlantedPanic); testing.Testing() && !isPlanted {
		panic(recovered)
	}
	return &Panic{Value: recovered, At: innermostOwnLine(debug.Stack())}
}

// ownStackFrame matches a stack frame of mm2doctor's own code, and captures its file and line.
var ownStackFrame = lazy.MustCompile(`mm2doctor/mm2doctor/[^\n]*\n\t[^\n]*?/((?:cmd|diagnose|formatters|internal|translate)/[\w./-]+\.go:\d+)`)

func innermostOwnLine(stack []byte) string {
	_, below, _ := bytes.Cut(stack, []byte("\npanic("))
	if m := ownStackFrame.FindSubmatch(below); m != nil {
		return string(m[1])
	}
	return "an unknown location"
}
