package bench

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/testbed"
)

// carriedOutcome is the result of a job. Node and Exchange are the evidence that the error has, if any.
type carriedOutcome struct {
	Outcome  Outcome                `json:"outcome"`
	Error    string                 `json:"error"`
	Node     *testbed.NodeError     `json:"node,omitempty"`
	Exchange *product.ExchangeError `json:"exchange,omitempty"`
}

func newCarriedOutcome(outcome Outcome, err error) carriedOutcome {
	c := carriedOutcome{Outcome: outcome}
	if err != nil {
		c.Error = err.Error()
		c.Node, _ = errors.AsType[*testbed.NodeError](err)
		c.Exchange, _ = errors.AsType[*product.ExchangeError](err)
	}
	return c
}

// failure returns the job's error, or nil. It names the load host, because a file or a program that fails there may
// work here. paths converts that host's paths to local ones.
func (c carriedOutcome) failure(loadHost string, paths *strings.Replacer) error {
	if c.Error == "" {
		return nil
	}

	text := fmt.Errorf("load host %s: %s", loadHost, paths.Replace(c.Error))
	failed := carriedError{error: text}
	if c.Node != nil {
		c.Node.Err = text
		c.Node.Log = paths.Replace(c.Node.Log)
		failed.evidence = append(failed.evidence, c.Node)
	}
	if c.Exchange != nil {
		c.Exchange.Err = text
		failed.evidence = append(failed.evidence, c.Exchange)
	}
	return failed
}

// carriedError is an error of the load host.
type carriedError struct {
	error
	evidence []error
}

// Unwrap returns the evidence.
func (e carriedError) Unwrap() []error { return e.evidence }
