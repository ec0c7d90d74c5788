package safety

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	pipelineDepth = 8                     // commands per connection and round
	pipelineKeys  = 2                     // keys that each connection writes in a round
	pipelinePause = 20 * time.Millisecond // between the rounds of a node
	// pipelinedKeptMax limits the commands in the history, except for the first violation. Every round is checked.
	pipelinedKeptMax = 1 << 19
)

// pipelines tests the order within a connection. In each round, two connections to one node each send a pipeline of
// random reads and writes on new keys. The rounds are independent, so a timeout or a lost write affects no later round.
// No command is retried.
type pipelines struct {
	seed    uint64
	clock   loadgen.Clock
	timeout time.Duration // of a round

	mu      sync.Mutex
	rounds  uint32
	history check.History
	result  check.Result
	checked []checkedRound
	wrong   int // rounds with a violation
}

// checkedRound records when a round was sent, and how many of its commands were checked.
type checkedRound struct {
	sent     time.Duration
	commands int64
}

// during sends rounds to every node while do runs.
func (p *pipelines) during(ctx context.Context, nodes []product.Pipeliner, do func() error) (err error) {
	ctx, stop := context.WithCancel(ctx)
	var senders sync.WaitGroup
	for i, node := range nodes {
		senders.Go(func() {
			for await.Pause(ctx, pipelinePause) == nil {
				p.round(ctx, node, uint64(i+1))
			}
		})
	}
	defer func() {
		stop()
		senders.Wait()
		for _, node := range nodes {
			err = errors.Join(err, node.Close())
		}
	}()

	return do()
}

// round sends one round to a node, and checks the replies.
func (p *pipelines) round(ctx context.Context, to product.Pipeliner, node uint64) {
	p.mu.Lock()
	p.rounds++
	number := p.rounds
	p.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()

	commands := p.commands(number)
	sent := p.clock.Now()
	to.Pipelines(ctx, commands[:pipelineDepth], commands[pipelineDepth:])
	var round check.History
	tested, done := false, p.clock.Now()
	for i, c := range commands {
		op := check.Op{
			Round:      number,
			Connection: uint32(i/pipelineDepth + 1),
			Seq:        c.Seq,
			Node:       node,
			Kind:       c.Kind,
			Key:        string(c.Key),
			Value:      string(c.Value),
			Sent:       sent,
			Done:       done,
			Outcome:    c.Outcome,
		}
		if c.Value != nil && !slices.ContainsFunc(commands, func(write *loadgen.Op) bool {
			return write.Kind.Writes() && string(write.Value) == op.Value
		}) {
			op.Value = check.ForeignValue
		}

		tested = tested || (c.Outcome == loadgen.OK && c.Value != nil)
		round.Ops = append(round.Ops, op)
	}

	if tested { // every order explains a round in which no write took effect, as on a follower
		p.add(&round)
	}
}

// commands returns the pipeline of the first connection, followed by that of the second.
func (p *pipelines) commands(round uint32) (commands []*loadgen.Op) {
	random := rand.New(rand.NewPCG(p.seed, uint64(round)))
	for i := range 2 * pipelineDepth {
		op, key := &loadgen.Op{Seq: uint64(round-1)*2*pipelineDepth + uint64(i)}, random.IntN(2*pipelineKeys)
		if random.IntN(2) == 0 {
			op.Kind, op.Value = loadgen.Set, []byte(loadgen.FormatValueID(p.seed, op.Seq))
			key = i/pipelineDepth*pipelineKeys + key%pipelineKeys
		}
		op.Key = fmt.Appendf(nil, "pipeline:%d:%c", round, 'a'+key)
		commands = append(commands, op)
	}
	return commands
}

// add checks a round, and records it.
func (p *pipelines) add(round *check.History) {
	found := check.PipelineOrder(round)
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.history.Ops) < pipelinedKeptMax || (found.Witness != nil && p.result.Witness == nil) {
		p.history.Ops = append(p.history.Ops, round.Ops...)
	}
	p.result.Add(found)
	if found.Verdict == check.VerdictViolation {
		p.wrong++
	}
	p.checked = append(p.checked, checkedRound{round.Ops[0].Sent, found.Checked})
}
