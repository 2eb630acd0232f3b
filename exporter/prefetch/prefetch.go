// Package prefetch overlaps reading a value with processing the previous value, so that the work is
// spread over two cores. The engine uses it to decode the next batch while it applies the current
// batch. A buffer is never refilled while it is still in use.
package prefetch

// Each repeatedly calls read to fill a value and then calls use with that value, in order, until
// read returns an error, which Each returns. While use is running, read fills the next value on
// another goroutine. The two buffers are reused, so use must not retain its argument.
func Each[T any](read func(*T) error, use func(*T)) (err error) {
	var buffers [2]T
	values := make(chan *T) // unbuffered, so that a send completes only after use has finished with the other buffer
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
