package scenario

import "time"

// LinkProfile is a named set of network conditions.
type LinkProfile struct {
	Name    string
	About   string       // a short description
	Link    Link         // one-way conditions
	Sources []LinkSource // the origin of each value
}

// LinkSource gives the origin of a profile's values.
type LinkSource struct {
	Values string // the keys of the values, as in "delay, jitter"
	Says   string // the measurement and its reference in Markdown, or "assumed"
}

// LinkProfiles returns all profiles. Their values are assumptions, not measurements.
func LinkProfiles() []LinkProfile {
	const us, ms = Duration(time.Microsecond), Duration(time.Millisecond)
	return []LinkProfile{
		{"same-zone", "hosts in one availability zone or data center", Link{Delay: 100 * us, Jitter: 30 * us, Loss: 3e-5},
			[]LinkSource{{"delay, jitter, loss", "assumed"}}},
		{"zones", "availability zones of one region", Link{Delay: 500 * us, Jitter: 50 * us, Loss: 3e-5},
			[]LinkSource{{"delay, jitter, loss", "assumed"}}},
		{"continent", "regions of one continent", Link{Delay: 15 * ms, Jitter: 1 * ms, Loss: 1e-4},
			[]LinkSource{
				{"delay", "assumed; for comparison, the median round trip is 33 ms from East US to Central US " + azureRegions},
				{"jitter, loss", "assumed"},
			}},
		{"ocean", "regions across an ocean", Link{Delay: 65 * ms, Jitter: 1 * ms, Loss: 1e-4},
			[]LinkSource{
				{"delay", "assumed; for comparison, the median round trip is 129 ms from West Europe to West Central US " +
					azureRegions},
				{"jitter, loss", "assumed"},
			}},
		{"wifi", "a host and its Wi-Fi access point",
			Link{Delay: 5 * ms, Jitter: 5 * ms, Loss: 0.003, Bandwidth: 11_000_000, Burst: 3},
			[]LinkSource{{"delay, jitter, loss, burst, bandwidth", "assumed"}}},
		{"mobile", "a host on 4G or 5G and a nearby server",
			Link{Delay: 17 * ms, Jitter: 5 * ms, Loss: 1e-4, Bandwidth: 1_400_000},
			[]LinkSource{{"delay, jitter, loss, bandwidth", "assumed"}}},
		{"flaky-switch", "same-zone through a switch that loses packets", Link{Delay: 100 * us, Jitter: 30 * us, Loss: 0.02},
			[]LinkSource{{"delay, jitter, loss", "assumed"}}},
	}
}

const azureRegions = "[in Azure](https://github.com/MicrosoftDocs/azure-docs/blob/" +
	"0185e938dd5412a714faa433fd46cf67302c249b/articles/networking/azure-network-latency.md)"
