package witness

import (
	"bytes"
	"html"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/bench/result"
)

// Porcupine returns Porcupine's page for the witness, which shows how far each order of the operations gets. It returns
// nil if the witness has an INCR, because the operations then do not determine the value before it. It also
// returns nil for a pipeline, because Porcupine does not model connections.
func Porcupine(w *result.Witness) []byte {
	const opsMax = 16 // a stored witness can have any size, and the search is exponential
	if w.Kind == result.WitnessCounter || w.Kind == result.WitnessPipeline || len(w.Ops) > opsMax ||
		slices.ContainsFunc(w.Ops, func(op result.WitnessOp) bool { return op.Kind == "incr" }) {
		return nil
	}

	var end int64
	for _, op := range w.Ops {
		end = max(end, op.DoneUs+1)
	}

	var ops []porcupine.Operation
	var notes []porcupine.Annotation
	for i, op := range w.Ops {
		switch op.Outcome {
		case "ok":
			ops = append(ops, porcupine.Operation{ClientId: i, Input: op, Call: op.SentUs, Return: op.DoneUs})
		case "unknown":
			ops = append(ops, porcupine.Operation{ClientId: i, Input: op, Call: op.SentUs, Return: end})
		default:
			notes = append(notes, porcupine.Annotation{ClientId: i, Start: op.SentUs, End: op.DoneUs, Description: Op(w, op)})
		}
	}

	for _, f := range w.Faults {
		notes = append(notes, porcupine.Annotation{Tag: "faults", Start: f.FromUs, End: f.ToUs, Description: Fault(f)})
	}
	model := porcupine.Model{
		Init: func() any { return "" },
		Step: step,
		DescribeOperation: func(input, _ any) string {
			op, _ := input.(result.WitnessOp)
			return Op(w, op)
		},
		DescribeState: func(state any) string { // the page inserts a state as HTML, and all other strings as text
			value, _ := state.(string)
			return html.EscapeString(name(w, value))
		},
	}
	_, info := porcupine.CheckOperationsVerbose(model, ops, time.Minute)
	info.AddAnnotations(notes)

	var page bytes.Buffer
	if err := porcupine.Visualize(model, info, &page); err != nil {
		return nil
	}
	return page.Bytes()
}

func step(state, input, _ any) (bool, any) {
	switch op, _ := input.(result.WitnessOp); {
	case op.Kind == "set" || (op.Kind == "cas" && state == op.Old):
		return true, op.Value
	case op.Kind == "cas":
		return op.Outcome != "ok", state
	case op.Kind == "cas-refused":
		return state != op.Old, state
	default:
		return state == op.Value, state
	}
}
