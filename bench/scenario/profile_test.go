package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/host/netlab"
)

func TestEachLinkProfileYieldsValidLabPlan(t *testing.T) {
	for _, p := range LinkProfiles() {
		s := parseNetnsScenario(t, "link: {profile: "+p.Name+"}\nclient_link: {profile: "+p.Name+"}")
		arms, err := Arms(s)
		if err != nil {
			t.Errorf("%s: %v", p.Name, err)
			continue
		}

		armScenario := arms[0].Scenario
		plan := LabPlan(armScenario, 1)
		if err := plan.Validate(); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}

		want := p.Link.wire().WithDefaults()
		if nodeLink, clientLink := plan.Between(1, 2), plan.Between(netlab.ClientHost, 1); nodeLink != want ||
			clientLink != want {
			t.Errorf("%s: got node link %+v and client link %+v, want %+v for both", p.Name, nodeLink, clientLink, want)
		}
		if electionMin := max(150*time.Millisecond, 20*want.Delay); armScenario.Election.Min != Duration(electionMin) {
			t.Errorf("%s: election.min is %v, want %v", p.Name, armScenario.Election.Min, electionMin)
		}

		text, err := Marshal(armScenario)
		if err != nil || !strings.Contains(string(text), "profile: "+p.Name) {
			t.Errorf("%s: got error %v and this marshaled scenario, want it to contain the profile name:\n%s", p.Name, err, text)
		}

		var stored struct{ Link map[string]any }
		if err := yaml.Unmarshal(text, &stored); err != nil || stored.Link["loss"] != p.Link.Loss {
			t.Errorf("%s: got stored loss %#v and error %v, want %v", p.Name, stored.Link["loss"], err, p.Link.Loss)
		}
	}
}

// Every value in a link profile cites a source or is marked as an assumption.
func TestProfilesHaveSources(t *testing.T) {
	for _, p := range LinkProfiles() {
		var keysWithSource []string
		for _, source := range p.Sources {
			keysWithSource = append(keysWithSource, strings.Split(source.Values, ", ")...)
			if !strings.Contains(source.Says, "](https://") && !strings.HasPrefix(source.Says, "assumed") &&
				!strings.HasPrefix(source.Says, "as ") {
				t.Errorf("profile %s, keys %s: the note %q cites no source", p.Name, source.Values, source.Says)
			}
		}

		var keysWithValue []string
		for _, v := range p.Link.values() {
			if !v.value.IsZero() {
				keysWithValue = append(keysWithValue, v.key)
			}
		}

		slices.Sort(keysWithSource)
		slices.Sort(keysWithValue)
		if !reflect.DeepEqual(keysWithSource, keysWithValue) {
			t.Errorf("%s: got sources for the keys %v, want sources for %v", p.Name, keysWithSource, keysWithValue)
		}
	}
}

func TestExplicitLinkValuesOverrideProfile(t *testing.T) {
	for _, c := range []struct {
		text string
		want string // description of the link from node 1 to node 2
	}{
		{"link: {profile: zones, loss: 0.01}", "zones, delay 500µs, jitter 50µs, loss 0.01"},
		{"link: {profile: zones, loss: 0}", "zones, delay 500µs, jitter 50µs"},
		{"link: {profile: wifi, loss: 0}", "wifi, delay 5ms, jitter 5ms, 11MB/s"},
		{"link: {profile: wifi, delay: 2ms}", "wifi, delay 2ms, jitter 2ms, loss 0.003, 11MB/s, 3 lost in a row"},
		{"links: [{from: 1, to: 2, profile: zones, jitter: 0s}]", "zones, delay 500µs, loss 0.00003"},
		{"link: {loss: 0}\naxes: {link.profile: [zones, ocean]}", "zones, delay 500µs, jitter 50µs"},
		{"link: {profile: zones}\naxes: {link.loss: ['0', '0.1']}", "zones, delay 500µs, jitter 50µs"},
		{"axes: {link.profile: [zones, ocean], link.loss: ['0', '0.1']}", "zones, delay 500µs, jitter 50µs"},
	} {
		s := parseNetnsScenario(t, c.text)
		text, err := Marshal(s)
		if err != nil {
			t.Fatal(err)
		}

		reparsed, err := Parse("stored", text)
		if err != nil || !reflect.DeepEqual(reparsed, s) {
			t.Errorf("%s\nchanged in a marshal and parse round trip: got %+v and error %v from\n%s", c.text, reparsed, err, text)
		}

		arms, err := Arms(reparsed)
		if err != nil {
			t.Fatal(err)
		}

		link := arms[0].Scenario.Link
		if pairs := arms[0].Scenario.Links; len(pairs) > 0 {
			link = pairs[0].Link
		}
		if got := link.String(); got != c.want {
			t.Errorf("%s\ngot  %s\nwant %s", c.text, got, c.want)
		}
	}
}

func TestProfileAxisReplacesLinkSettings(t *testing.T) {
	s := parseNetnsScenario(t, "link: {delay: 5ms, loss: 0.01}")
	for _, axis := range []string{"link.profile=zones,ocean", "link.loss=0"} {
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}
	arms, err := Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []struct{ name, link string }{
		{"link.profile=zones", "zones, delay 500µs, jitter 50µs"}, {"link.profile=ocean", "ocean, delay 65ms, jitter 1ms"},
	} {
		if got := arms[i]; got.Name != want.name || got.Scenario.Link.String() != want.link {
			t.Errorf("got arm %s with link %s, want %+v", got.Name, got.Scenario.Link, want)
		}
	}
}

func TestInvalidLinkProfilesAreRejected(t *testing.T) {
	const names = "same-zone, zones, continent, ocean, wifi, mobile, flaky-switch"
	for _, c := range []struct{ text, want string }{
		{"placement: netns\nlink: {profile: lan}", `it:3: link.profile is "lan": must be one of ` + names},
		{"placement: netns\nlinks: [{from: 1, profile: lan}]", `it:3: links[0].profile is "lan": must be one of ` + names},
		{"placement: netns\naxes: {link.profile: [zones, lan]}", `link.profile is "lan": must be one of ` + names},
		{"link: {profile: ocean}", "link.profile is set: must be left out unless placement is netns"},
	} {
		_, err := Parse("it", []byte("name: it\n"+c.text))
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s\ngot  %v\nwant %s", c.text, err, c.want)
		}
	}
}
