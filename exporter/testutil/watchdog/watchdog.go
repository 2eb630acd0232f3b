// Package watchdog ends tests of parsers that do not end themselves, and says for which input. Without it, a test hangs for as long as
// go test allows, and a fuzzer says only that its process did. Only tests import it.
package watchdog

import (
	"fmt"
	"runtime/debug"
	"strings"
	"syscall"
	"time"
)

// Patience is how much of the processor's time a test may take until it is said not to end: the machine may be busy. The inputs of
// tests take some thousandths of it.
const Patience = 30 * time.Second

// maxShown is how many bytes of each input are printed.
const maxShown = 4 << 10

// Watch ends the process unless its result is called within Patience, as by defer watchdog.Watch(input)(). It prints the inputs, and
// where each goroutine is: nothing but the end of its process ends a loop.
func Watch(inputs ...any) (done func()) {
	from, ended := used(), make(chan struct{})
	go func() {
		for left := Patience; left > 0; left = from + Patience - used() {
			select {
			case <-ended:
				return
			case <-time.After(left):
			}
		}
		debug.SetTraceback("all")
		panic("a parser does not end within " + Patience.String() + " of the processor's time for " + shown(inputs))
	}()
	return func() { close(ended) }
}

// used returns the processor's time that this process took.
func used() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		panic(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

func shown(inputs []any) string {
	texts := make([]string, len(inputs))
	for i, input := range inputs {
		text := fmt.Sprintf("%q", input)
		if len(text) > maxShown {
			text = fmt.Sprintf("%s... of %d bytes", text[:maxShown], len(text))
		}
		texts[i] = text
	}
	return strings.Join(texts, ", ")
}

// Long returns texts of about so many bytes, each of one piece over and over between a beginning and an end. A parser that looks at
// what it has read again for each piece takes minutes for half a megabyte, and others a moment.
func Long(size int, forms ...[3]string) []string {
	all := make([]string, len(forms))
	for i, f := range forms {
		all[i] = f[0] + strings.Repeat(f[1], size/len(f[1])) + f[2]
	}
	return all
}
