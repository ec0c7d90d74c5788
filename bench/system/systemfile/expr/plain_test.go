package expr

import (
	"regexp"
	"slices"
	"testing"
)

// echoScope gives each name a value that would split if it were parsed.
type echoScope struct{}

func (echoScope) Lookup(name string) (string, bool, error) { return `" ` + name, name != "absent", nil }
func (echoScope) Members(bool) []Scope                     { return []Scope{echoScope{}, echoScope{}} }

func anyName(string) error { return nil }

func TestPlainCommandAllocatesNothing(t *testing.T) {
	template, err := ParseTemplate("WAIT {{1}} 0", anyName)
	if err != nil {
		t.Fatal(err)
	}

	args := make([]string, 0, 3)
	allocations := testing.AllocsPerRun(10, func() { args, _ = template.AppendPlain(args[:0], echoScope{}) })
	if allocations > 0 || !slices.Equal(args, []string{"WAIT", "1", "0"}) {
		t.Errorf("got %q with %v allocations, want WAIT 1 0 with none", args, allocations)
	}
}

func FuzzPlainAgreesWithWords(f *testing.F) {
	for _, source := range []string{
		"SET {{key}} {{value}}", "GET a{{key}}", "GET {{{key}}}", "GET {{ key }}", "GET {{absent}}", `A "b c"`, `A \ b`,
		"A {{each}} {{id}} {{end}}", "A {{if 0}} b {{end}}", "A {{a}}{{b}}", "A\u00a0b", "",
	} {
		f.Add(source)
	}

	f.Fuzz(func(t *testing.T, source string) {
		template, err := ParseTemplate(source, anyName)
		if err != nil {
			return
		}

		got, ok := template.AppendPlain(nil, echoScope{})
		want, err := template.Words(echoScope{})
		same := slices.EqualFunc(got, want, func(text string, w Word) bool { return text == w.Text })
		if ok && (err != nil || !same) {
			t.Errorf("%q: got %q, but Words returns %v, %v", source, got, want, err)
		}
	})
}

func FuzzFlatTextAgreesWithRun(f *testing.F) {
	f.Add(`{"key": "{{key | base64}}", "value": {{{value}}}}`)
	f.Add("{{value}}")
	f.Add("a{{absent}}")
	f.Add("a{{if absent}}b{{end}}{{each}}c{{end}}")
	f.Add(`a{{fail "b"}}`)

	f.Fuzz(func(t *testing.T, source string) {
		template, err := ParseTemplate(source, anyName)
		if err != nil {
			return
		}

		var want string
		err = template.run(echoScope{}, func(text string, _ bool) { want += text })
		if got, ok := template.flatText(echoScope{}); ok && (err != nil || got != want) {
			t.Errorf("got %q, want %q and error %v", got, want, err)
		}
	})
}

func TestFlatTextAllocatesOnce(t *testing.T) {
	template, err := ParseTemplate("/kv/{{key}}?value={{value}}", anyName)
	if err != nil {
		t.Fatal(err)
	}

	lookups := testing.AllocsPerRun(10, func() { _, _ = appendTexts(make([]string, 0, 4), template.flat, echoScope{}) })
	if got := testing.AllocsPerRun(10, func() { _, _ = template.Text(echoScope{}) }); got != lookups+1 {
		t.Errorf("got %v allocations, want 1 more than the %v of the lookups", got, lookups)
	}
}

func TestLeadingNumber(t *testing.T) {
	pattern := regexp.MustCompile(`^-?\d+(\.\d+)*`)
	for _, text := range []string{"", "-", "-1", "--1", "7.2.4-rc1", "1.", "1..2", ".5", "-.5", "12 a", "v1", "1-2"} {
		if got, want := leadingNumber(text), pattern.FindString(text); got != want {
			t.Errorf("leadingNumber(%q) = %q, want %q", text, got, want)
		}
	}
}
