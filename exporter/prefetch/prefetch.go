// Package prefetch lets a second core prepare what comes next.
package prefetch

// Each calls use with each value that read fills in, in order, and returns the error of read. While use works, read fills in the next
// value on another goroutine. There are two, which take turns: use keeps nothing of them.
func Each[T any](read func(*T) error, use func(*T)) (err error) {
	var turns [2]T
	values := make(chan *T) // without room: a value is taken once use is done with the one before
	go func() {
		defer close(values)
		for i := 0; ; i++ {
			v := &turns[i%2]
			if err = read(v); err != nil {
				return
			}
			values <- v
		}
	}()
	for v := range values {
		use(v)
	}
	return err
}
