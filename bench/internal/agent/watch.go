package agent

import (
	"errors"
	"io"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/host/program"
)

// Watch returns the source of the host's samples, whose times it converts to this host's clock.
func (c *Client) Watch(o hostwatch.Options) hostwatch.Source {
	return func(add func(hostwatch.Sample), ended func()) (func(), bool) {
		call, err := c.open("watch", o, nil)
		if err != nil {
			return nil, false
		}

		go func() {
			defer ended()

			var until time.Duration
			for {
				var s hostwatch.Sample
				if call.receive(&s) != nil {
					return
				}

				s = c.convert(s)
				if until > 0 { // a new reading of the clock must leave neither a gap nor an overlap
					s.From = until
				}
				until = s.To
				add(s)
			}
		}()
		return func() { _ = call.Close() }, true
	}
}

// convert returns a sample of the host on the local clock.
func (c *Client) convert(s hostwatch.Sample) hostwatch.Sample {
	here, _ := c.Here(s.To)
	offset := here - s.To
	shift := func(span *hostwatch.Span) {
		span.From += offset
		span.To += offset
	}

	shift(&s.Span)
	for _, spans := range [][]hostwatch.Span{s.Pauses, s.DiskStalls} {
		for i := range spans {
			shift(&spans[i])
		}
	}
	return s
}

// watch sends the samples of this host until the caller closes the stream.
func (s *server) watch(call *stream, o hostwatch.Options) error {
	own, err := program.Path()
	if err != nil {
		return call.answer(nil, err)
	}

	answered := make(chan struct{})
	stop, ok := hostwatch.Local(own, o)(func(sample hostwatch.Sample) {
		<-answered
		_ = call.send(sample) // a disconnect ends the copy below
	}, func() {
		<-answered
		_ = call.Close()
	})
	if !ok {
		return call.answer(nil, errors.New("the monitoring process did not start"))
	}
	defer stop()

	err = call.answer(nil, nil)
	close(answered)
	if err == nil {
		_, err = io.Copy(io.Discard, call)
	}
	return err
}
