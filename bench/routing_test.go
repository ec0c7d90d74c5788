package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

// Routing selects the nodes that receive client requests. It depends on the system file (a YAML description of the
// system under test), on the comparison axes and on --endpoint. Each case expects either an error text or, for each
// resulting configuration (arm), its routing followed by its variables.
func TestClientRoutingFollowsSystemFileAndOptions(t *testing.T) {
	const (
		commonFields = "version: 1\nname: mock\nwrite: {http: 'PUT /{{key}}', body: '{{value}}'}\n" +
			"read: {http: 'GET /{{key}}'}\n"
		startCommand = "start: server {{client}}\n"
		leaderQuery  = "leader: {http: GET /status, leads: body == 1}\n"
		withVars     = "start: server {{client}} {{routing}}\nvars: {routing: a}\n" + leaderQuery
	)

	for _, c := range []struct{ file, axes, endpoint, want string }{
		{startCommand + leaderQuery, "", "", "leader map[];"},
		{startCommand + leaderQuery, "routing=follower,all", "", "follower map[];all map[];"},
		{startCommand + leaderQuery, "routing=nearest", "", "must be one of leader, follower, all"},
		{startCommand + leaderQuery, "routing=follower nodes=1", "", "must be leader or all with 1 node"},
		{startCommand + leaderQuery, "", "127.0.0.1:1", "endpoint map[];"},
		{startCommand + leaderQuery, "routing=all", "127.0.0.1:1", "must be left out with --endpoint"},
		{startCommand, "", "", "any map[];"},
		{startCommand, "routing=all", "", "all map[];"},
		{startCommand, "routing=leader", "", "has no leader query"},
		{withVars, "routing=b,all", "", "leader map[routing:b];leader map[routing:all];"},
		{startCommand + leaderQuery + "vars: {routing: a}", "routing=a,b", "", "the arms would be identical"},
	} {
		o := Options{SystemFiles: []string{filepath.Join(t.TempDir(), "mock.yaml")}}
		if err := os.WriteFile(o.SystemFiles[0], []byte(commonFields+c.file), 0o600); err != nil {
			t.Fatal(err)
		}

		o.Scenario, _ = scenario.OnTestbed(scenario.Default(), "mock")
		if c.endpoint != "" {
			o.Scenario = scenario.OnService(scenario.Default(), 3)
			o.Service = &Service{Endpoint: c.endpoint}
		}

		for axis := range strings.FieldsSeq(c.axes) {
			if err := o.Scenario.Axis(axis); err != nil {
				t.Fatal(err)
			}
		}

		systems, err := o.loadSystems()
		got := fmt.Sprint(err)
		for _, d := range systems {
			got += fmt.Sprint(d.product.Routing, " ", d.arm.Scenario.Vars, ";")
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("system file %q with axes %q: got %s, want it to contain %s", c.file, c.axes, got, c.want)
		}
	}
}
