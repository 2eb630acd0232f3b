// Package prefetch overlaps reading a value with processing the previous value, so that the work is
// spread over two cores. The engine uses it to decode the next batch while it applies the current
// batch. A buffer is never refilled while it is still in use.
package prefetch

// Each runs a two-stage pipeline. The read callback fills in a value, and the use callback
// processes the values in order. While one value is being processed, the next value is read on
// another goroutine. Each stops when the read callback returns an error, and returns that error.
//
// Two buffers are reused for all values, so the use callback must not keep its argument.
func Each[T any](read func(*T) error, use func(*T)) (err error) {
	var buffers [2]T
	values := make(chan *T) // unbuffered, so that a buffer is not refilled until the receiver has finished with it
	go func() {
		defer close(values)
		for i := 0; ; i++ {
			v := &buffers[i%2]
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
