package driver

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// Message is a request to a client process: the body of a Maelstrom message.
type Message struct {
	Type  string `json:"type"`
	MsgID int64  `json:"msg_id"`
	// Fields for init messages.
	NodeID  string   `json:"node_id,omitempty"`
	NodeIDs []string `json:"node_ids,omitempty"`
	Address string   `json:"address,omitempty"`
	// Fields for read, write and cas messages.
	Key   string  `json:"key,omitempty"`
	Value *string `json:"value,omitempty"`
	From  *string `json:"from,omitempty"`
	To    *string `json:"to,omitempty"`
}

// Response is the reply of a client process.
type Response struct {
	Type      string          `json:"type"`
	InReplyTo int64           `json:"in_reply_to"`
	Value     json.RawMessage `json:"value,omitempty"`
	Code      int             `json:"code,omitempty"`
	Text      string          `json:"text,omitempty"`

	line string
}

// Error codes of Maelstrom.
const (
	CodeNotSupported       = 10
	CodeUnavailable        = 11
	CodeCrash              = 13
	CodeKeyDoesNotExist    = 20
	CodePreconditionFailed = 22
)

// definiteCodes are the error codes that guarantee that a request had no effect. With any other code, including 0 and
// 13, the request may have been applied.
var definiteCodes = []int{1, 10, 11, 12, 14, 20, 21, 22, 30}

func parseResponse(line []byte) (r Response, err error) {
	if err := json.Unmarshal(line, &r); err != nil || r.Type == "" || r.InReplyTo < 1 {
		return r, fmt.Errorf(`printed %.80q, want a JSON object with "type" and "in_reply_to" (logs go to stderr)`, line)
	}
	r.line = string(line)
	return r, nil
}

func messageOf(op *loadgen.Op) (Message, error) {
	m := Message{Key: string(op.Key)}
	switch op.Kind {
	case loadgen.Get:
		m.Type = "read"
	case loadgen.Set:
		m.Type, m.Value = "write", new(Text(op.Value))
	case loadgen.CAS:
		m.Type, m.From, m.To = "cas", new(Text(op.Old)), new(Text(op.Value))
	default:
		return m, product.Fatal(product.Refused(fmt.Errorf("a client process does not support %v", op.Kind)))
	}
	return m, nil
}

// err converts an error reply to an error. It returns nil for other replies.
func (r Response) err() error {
	if r.Type != "error" {
		return nil
	}
	err := WithStatus(fmt.Errorf("the client process replied with error %d: %.200q", r.Code, r.Text), r.Code)
	if slices.Contains(definiteCodes, r.Code) {
		return product.Refused(err)
	}
	return err
}

// apply stores the result in op.
func (r Response) apply(op *loadgen.Op) error {
	missing := r.Code == CodeKeyDoesNotExist
	switch {
	case r.Type != "error":
	case op.Kind == loadgen.Get && missing:
		op.Value = nil
		return nil
	case op.Kind == loadgen.CAS && (missing || r.Code == CodePreconditionFailed):
		op.Swapped = false
		return nil
	case r.Code == CodeNotSupported:
		return product.Fatal(r.err())
	default:
		return r.err()
	}

	if op.Kind != loadgen.Get {
		op.Swapped = op.Kind == loadgen.CAS
		return nil
	}

	var value *string
	if json.Unmarshal(r.Value, &value) != nil {
		return product.Fatal(errors.New(`the client process replied with a read_ok whose "value" is not a string`))
	}

	op.Value = nil
	if value != nil {
		op.Value = append([]byte{}, *value...)
	}
	return nil
}
