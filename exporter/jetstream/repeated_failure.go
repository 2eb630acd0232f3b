package jetstream

// A Failure remembers the result of an operation that is retried, so that a permanent error is logged only once.
type Failure struct{ err error }

// Changed records the result of an attempt, and reports whether it is an error that the previous attempt did not have.
func (f *Failure) Changed(err error) bool {
	previous := f.err
	f.err = err
	return err != nil && (previous == nil || previous.Error() != err.Error())
}
