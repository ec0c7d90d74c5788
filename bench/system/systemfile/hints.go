package systemfile

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
)

// hintBytesMax leaves room for the reply in a report's example of an error.
const hintBytesMax = 120

// hint explains the error replies that meet a condition.
type hint struct {
	applies *expr.Expr
	text    string
}

func (c *compiler) compileHints() {
	for i, h := range c.spec.Hints {
		field := fmt.Sprintf("hints[%d]", i)
		text := strings.Join(strings.Fields(h.Text), " ")
		c.check(h.If != "", field+".if", "missing, want a condition such as status == 507")
		c.check(text != "" && len(text) <= hintBytesMax, field+".text", "%d bytes, want 1 to %d", len(text), hintBytesMax)
		c.hints = append(c.hints, hint{c.condition(field+".if", h.If, forNode|forReply), text})
	}
}

// explain adds the first hint that applies to the error of a reply.
func (x *exchange) explain(err error) error {
	for _, h := range x.hints {
		if x.is(h.applies) {
			return fmt.Errorf("%w (%s)", err, h.text)
		}
	}
	return err
}
