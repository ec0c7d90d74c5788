package scenario

import (
	"strings"
	"testing"
)

// checkOneNote checks that a scenario has one note with the wanted text, or none if that is "".
func checkOneNote(t *testing.T, text, want string) {
	t.Helper()
	_, notes, err := Source{Name: "s.yaml", Text: []byte(text)}.Load(nil)
	got := strings.Join(notes, "\n")
	if err != nil || len(notes) != min(1, len(want)) || !strings.Contains(got, want) {
		t.Errorf("%s\ngot the notes %q and the error %v, want %q", text, notes, err, want)
	}
}

func TestLoadThatExceedsABandwidthGetsANote(t *testing.T) {
	const (
		load     = "\nload: {rate: 100/s, payload: 1000B, read_share: 0}\n"
		textLoad = "\nload: {rate: 100/s, payload: 1000B, read_share: 0, filler: text}\n"
		compress = "\ncompression: true"
		virginia = threeRegions + "leader: virginia\n"
		toOhio   = "links: [{from: virginia, to: ohio, bandwidth: 150kB/s}]"
	)
	for text, want := range map[string]string{
		virginia + toOhio + load: "the line from virginia to ohio: its payload alone needs 200kB/s of 150kB/s if node 1",

		virginia + toOhio + "\nload: {rate: 100/s, payload: 1000B, read_share: 0.5}": "",
		virginia + "link: {bandwidth: 200kB/s}" + load:                               "",
		virginia + "link: {bandwidth: 199900B/s}" + load:                             "needs 200kB/s of 199900B/s",

		virginia + "host_bandwidth: 300kB/s" + load: "outgoing host_bandwidth of node 1: its payload alone needs 400kB/s",

		virginia + "client_link: {bandwidth: 90kB/s}" + load: "from the clients in virginia to node 1",
		threeRegions + "leader: oregon\n" + toOhio + load:    "",
		threeRegions + toOhio + load:                         "from virginia to ohio",

		withClients("{virginia: 30%, oregon: 70%}") + "leader: virginia\n" +
			"links: [{from: oregon, to: virginia, one_way: true, bandwidth: 50kB/s}]" + load: "needs 70kB/s of 50kB/s",
		"placement: netns\nlink: {bandwidth: 50kB/s}" + load:       "the link from node 1 to node 2",
		virginia + toOhio + "\naxes: {rate: [10/s, 100/s]}" + load: "100/s: the load exceeds",

		virginia + toOhio + compress + load:                                 "needs 197kB/s of 150kB/s",
		virginia + toOhio + compress + textLoad:                             "",
		virginia + "client_link: {bandwidth: 90kB/s}" + compress + textLoad: "from the clients in virginia to node 1",
	} {
		checkOneNote(t, text, want)
	}
}

func TestReducedJitterGetsANote(t *testing.T) {
	for text, want := range map[string]string{
		"links: [{from: oregon, jitter: 40ms}]": "from ohio to oregon, it is 26ms instead of 40ms",
		"links: [{from: oregon, jitter: 26ms}]": "",
		"client_link: {jitter: 2ms}":            "from virginia to virginia, it is 500µs instead of 2ms",
	} {
		checkOneNote(t, threeRegions+text, want)
	}
}
