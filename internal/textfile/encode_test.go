package textfile

import (
	"reflect"
	"testing"
)

type encoded struct {
	Text   string    `yaml:"text"`
	Words  []string  `yaml:"words"`
	Shares []float64 `yaml:"shares"`
}

func encode(t *testing.T, v encoded) []byte {
	t.Helper()
	root, err := Encode(v)
	if err != nil {
		t.Fatal(err)
	}
	text, err := Format(root)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestEncodeSpellsValuesLikeEarlierReleases(t *testing.T) {
	got := encode(t, encoded{
		Text:   "a\nb\n",
		Words:  []string{"on", "1", "a: b", "1/s:2s,3/s:4s"},
		Shares: []float64{0, 3e-05},
	})
	const want = `text: |
  a
  b
words:
  - "on"
  - "1"
  - "a: b"
  - 1/s:2s,3/s:4s
shares:
  - 0.0
  - 0.00003
`
	if string(got) != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestEncodedTextIsDecodedUnchanged(t *testing.T) {
	for _, text := range []string{"", "null", "\n# a", "\ta\n", "  a\nb", "a?", "? a", "010", "a\n\n"} {
		want := encoded{Text: text, Words: []string{text}, Shares: []float64{1}}
		var got encoded
		if err := Unmarshal(encode(t, want), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v and error %v, want %+v", got, err, want)
		}
	}
}
