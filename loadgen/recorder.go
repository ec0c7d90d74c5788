package loadgen

import "time"

// Recorder stores completed operations.
type Recorder interface {
	// Record is called once for each completed operation, possibly concurrently. It must not retain the Op or its
	// buffers.
	Record(op *Op)
}

// Windowed is a Recorder that needs to know the measurement window. The generator calls SetWindow at the start of the
// run and whenever the window changes. While the end of the window is unknown, it is passed as Forever.
type Windowed interface {
	SetWindow(from, to time.Duration)
}

// Forever is the maximum duration. It marks a window whose end is not yet known.
const Forever = time.Duration(1<<63 - 1)

// Tee returns a Recorder that passes each operation to all recorders, in order.
func Tee(recorders ...Recorder) Recorder { return tee(recorders) }

type tee []Recorder

var _ Windowed = tee(nil)

// Record implements Recorder.
func (t tee) Record(op *Op) {
	for _, r := range t {
		r.Record(op)
	}
}

// SetWindow implements Windowed.
func (t tee) SetWindow(from, to time.Duration) {
	for _, r := range t {
		if w, ok := r.(Windowed); ok {
			w.SetWindow(from, to)
		}
	}
}

// WithoutPreload returns a Recorder that passes all operations to r, except for the writes of a preload. Only a history
// that is checked needs those writes.
func WithoutPreload(r Recorder) Recorder { return withoutPreload{tee{r}} }

type withoutPreload struct{ tee }

// Record implements Recorder.
func (w withoutPreload) Record(op *Op) {
	if op.Seq < PreloadSeq {
		w.tee.Record(op)
	}
}
