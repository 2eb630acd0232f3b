// Package watchdog aborts a parser test that hangs, and prints the input that caused it. Otherwise
// the test would run until the go test timeout, and a fuzzer would report only that its process
// hung. Only tests import it.
package watchdog

import (
	"fmt"
	"runtime/debug"
	"strings"
	"syscall"
	"time"
)

// cpuLimit is how much CPU time a test may use before it is considered hung. It is not wall-clock
// time, because the machine may be busy. Normal test inputs need a few thousandths of the limit.
const cpuLimit = 30 * time.Second

// maxPrintedBytes is how many bytes of each input are printed.
const maxPrintedBytes = 4 << 10

// Watch panics if the process uses another 30 s of CPU time before the returned function is called.
// The panic prints the inputs and all goroutine stacks. It ends the whole process, because Go
// cannot stop a single goroutine. Use it like this:
//
//	defer watchdog.Watch(input)()
func Watch(inputs ...any) (done func()) {
	from := CPUTime()
	ended := make(chan struct{})
	go func() {
		for left := cpuLimit; left > 0; left = from + cpuLimit - CPUTime() {
			select {
			case <-ended:
				return
			case <-time.After(left):
			}
		}
		debug.SetTraceback("all")
		panic("parser did not finish within " + cpuLimit.String() + " of CPU time for input " + formatInputs(inputs))
	}()
	return func() { close(ended) }
}

// CPUTime returns the CPU time that this process has used.
func CPUTime() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		panic(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

func formatInputs(inputs []any) string {
	texts := make([]string, len(inputs))
	for i, input := range inputs {
		text := fmt.Sprintf("%q", input)
		if len(text) > maxPrintedBytes {
			text = fmt.Sprintf("%s... of %d bytes", text[:maxPrintedBytes], len(text))
		}
		texts[i] = text
	}
	return strings.Join(texts, ", ")
}

// Long builds long, repetitive inputs that expose parsers with quadratic running time. Such a
// parser needs minutes for half a megabyte, while a linear parser finishes almost instantly. Each
// triple of prefix, repeated part and suffix gives one input of about the given size in bytes.
func Long(size int, forms ...[3]string) []string {
	all := make([]string, len(forms))
	for i, f := range forms {
		all[i] = f[0] + strings.Repeat(f[1], size/len(f[1])) + f[2]
	}
	return all
}
