package agent

import (
	"fmt"

	node "github.com/raftmark/raftmark/server"
)

// Preflight returns an error if a node with the configuration could not start on the host.
func (c *Client) Preflight(config node.Config) error {
	text, err := config.Encode()
	if err != nil {
		return err
	}
	var refusal string
	if err := c.call("preflight", text, &refusal); err != nil || refusal == "" {
		return err
	}
	return fmt.Errorf("host %s: %s", c.Name(), refusal)
}

// preflight answers with the reason why a node could not start in the session directory, or with "".
func (s *server) preflight(call *stream, text []byte) error {
	config, err := node.ParseConfig(text)
	if err != nil {
		return call.answer(nil, err)
	}
	config.DataDir = s.dir
	if err := config.Preflight(); err != nil {
		return call.answer(err.Error(), nil)
	}
	return call.answer("", nil)
}
