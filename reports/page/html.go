package page

import (
	"cmp"
	_ "embed" // for the script
	"fmt"
	"html"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/format"
)

// writer accumulates the markup of a page.
type writer struct {
	strings.Builder
	level int // heading level of the next section
	// vectorsOnly is set if the charts have no PNG files.
	vectorsOnly bool
	stamped     bool           // the result is invalid or unsafe, so charts omit their findings
	tables      map[string]int // number of tables so far, by caption
}

func (w *writer) printf(format string, args ...any) { fmt.Fprintf(w, format, args...) }

// HTML renders the document as a self-contained HTML page.
func HTML(d Document) string {
	text, _ := render(d)
	return text
}

// Write writes the document to the named HTML file in dir, and its style sheet next to it. It replaces each file
// atomically.
func Write(dir, name string, d Document) error {
	if err := outdir.Check(dir, outdir.StyleFile); err != nil {
		return err
	}
	text, sheet := render(d)
	o := atomicfile.Options{Mode: 0o644}
	if err := atomicfile.Write(filepath.Join(dir, outdir.StyleFile), []byte(outdir.StyleMarker+sheet), o); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, name), []byte(text), o)
}

// render returns the HTML page and the style sheet that it embeds.
func render(d Document) (text, sheet string) {
	sheet, body := extractStyles(bodyOf(d))
	var w writer
	w.printf("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
	w.printf("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
	w.printf("<meta name=\"color-scheme\" content=\"light dark\">\n<title>%s</title>\n", html.EscapeString(titleOf(d)))
	w.printf("<link rel=\"icon\" href=\"data:,\">\n%s<style>\n%s</style>\n</head>\n", styleLink, sheet)
	w.printf("<body>\n%s<script>\n%s</script>\n</body>\n</html>\n", body, script())
	return w.String(), sheet
}

func bodyOf(d Document) string {
	w := &writer{level: 2, vectorsOnly: d.VectorsOnly, stamped: d.Stamp != "", tables: map[string]int{}}
	w.printf("<a class=\"skip\" href=\"#main\">Skip to the findings</a>\n")
	w.warnings(d)
	w.header(d)
	w.printf("<main id=\"main\">\n")
	w.reasons(d)
	w.gate(d.Gate)

	experiment := len(d.Conditions) > 0
	if len(d.First) == 0 && !experiment {
		w.verdict(d)
	}
	w.summary(d)
	if !w.stamped {
		for _, b := range d.tables() {
			b.html(w)
		}
		w.numbers(d.Numbers)
	}
	if len(d.Answers) > 0 {
		w.facts(d.Facts)
	}

	w.trust(d)
	w.cautions(d.Cautions, d.MoreCautions)
	w.answers(d.Answers)

	before, after := d.aroundConditions()
	for _, b := range before {
		b.html(w)
	}
	w.conditions(d)
	for _, b := range after {
		b.html(w)
	}

	if len(d.First) > 0 && !experiment {
		w.more(d)
	} else {
		w.contents(d)
		for _, s := range d.Sections {
			w.section(s)
		}
	}

	// Package site recognizes its own pages, including those of earlier releases, by the start of the footer.
	w.printf("</main>\n<footer><p>Made by <code>raftmark</code>. Every number on this page is computed " +
		"from result files.</p></footer>\n")
	return w.String()
}

// titleOf returns the validity label of an invalid or unsafe result, and otherwise the title.
func titleOf(d Document) string { return cmp.Or(d.Stamp, d.Title) }

func (w *writer) header(d Document) {
	w.printf("<header>\n")
	if d.Index != "" {
		w.printf("<p class=\"back\"><a href=\"%s/index.html\">← All results</a></p>\n", html.EscapeString(d.Index))
	}
	if d.Kicker != "" {
		w.printf("<p class=\"kicker\">%s</p>\n", inline(d.Kicker))
	}

	look := ""
	if w.stamped {
		look = "bad"
	} else if utf8.RuneCountInString(d.Title) > largeTitleMax {
		look = "long"
	}
	w.printf("<h1%s>%s</h1>\n", class(look), inline(titleOf(d)))

	if d.Description != "" {
		w.printf("<p class=\"description\">%s</p>\n", inline(d.Description))
	}
	if lead := d.lead(); lead != "" {
		w.printf("<p class=\"lead\">%s</p>\n", inline(lead))
	}
	w.printf("</header>\n")
}

func (w *writer) numbers(numbers []Number) {
	if len(numbers) == 0 {
		return
	}
	w.printf("<dl class=\"numbers\">\n")
	for _, n := range numbers {
		w.printf("<div><dt>%s</dt><dd>%s</dd></div>\n", inline(n.Name), strong(n.Value))
	}
	w.printf("</dl>\n")
	if legend := Legends(numbers); legend != "" {
		w.printf("<p class=\"legend\">%s</p>\n", inline(legend))
	}
}

// strong makes the text between asterisks bold, and keeps each number on one line with its label.
func strong(text string) string {
	var numbers []string
	for number := range strings.SplitSeq(text, " · ") {
		parts := strings.Split(number, "*")
		for i := range parts {
			parts[i] = inline(parts[i])
			if i%2 == 1 {
				parts[i] = "<b>" + parts[i] + "</b>"
			}
		}
		numbers = append(numbers, strings.Join(parts, ""))
	}

	if len(numbers) == 1 {
		return numbers[0]
	}
	return "<span>" + strings.Join(numbers, " <span>·</span></span> <span>") + "</span>"
}

// trust writes the line that states the result's status, with links to the Method and Data sections.
func (w *writer) trust(d Document) {
	if len(d.Trust) == 0 {
		return
	}

	status, tone := d.status()
	w.printf("<p class=\"trust\">Verdict: <b%s>%s</b>", class(tone), inline(status))
	if len(d.InvalidArms) > 0 && !w.stamped {
		w.printf(", which the numbers and ratios above omit")
	}
	w.printf("%s", d.Gate.remark())

	for _, part := range d.Trust {
		w.printf(" · %s", inline(part))
	}
	for _, s := range d.Sections {
		if s.ID == "method" || s.ID == "data" {
			w.printf(" · <a href=\"#%[1]s\">%[1]s</a>", s.ID)
		}
	}
	w.printf("</p>\n")
}

func (w *writer) cautions(texts []string, more Link) {
	for _, text := range texts {
		w.printf("<p class=\"caution\">%s</p>\n", inline(text))
	}
	if more.Text != "" {
		w.printf("<p class=\"caveats\"><a href=\"%s\">%s</a></p>\n", html.EscapeString(more.Href), inline(more.Text))
	}
}

// conditions writes the diagnosis and the setup of an experiment.
func (w *writer) conditions(d Document) {
	if d.Diagnosis != "" {
		link := ""
		if slices.ContainsFunc(d.Sections, func(s Section) bool { return s.ID == "diagnosis" }) {
			link = ` <a href="#diagnosis">Diagnosis</a>`
		}
		w.printf("<p class=\"finding\">%s%s</p>\n", inline(d.Diagnosis), link)
	}

	if len(d.Conditions) == 0 {
		return
	}

	if d.Arms != nil {
		w.printf("<details>\n<summary>Settings</summary>\n")
		defer w.printf("</details>\n")
	}
	w.printf("<dl class=\"conditions\">\n")
	for _, c := range d.Conditions {
		w.printf("<div><dt>%s</dt><dd>%s</dd></div>\n", inline(c.Name), inline(c.Value))
	}
	w.printf("</dl>\n")
}

// contents writes the table of contents of an experiment.
func (w *writer) contents(d Document) {
	if len(d.Conditions) == 0 {
		return
	}
	w.printf("<nav aria-label=\"Contents\">\n<b>Contents</b>\n")
	for _, s := range d.Sections {
		w.printf("<a href=\"#%s\">%s</a>\n", html.EscapeString(s.ID), inline(s.Title))
	}
	w.printf("</nav>\n")
}

// reasons writes why the result is invalid or unsafe.
func (w *writer) reasons(d Document) {
	if d.Stamp != "" {
		w.alert(d.Stamp, d.Reasons)
	}
}

// warnings writes the durability warnings, which precede everything else.
func (w *writer) warnings(d Document) {
	if len(d.Warnings) > 0 {
		w.alert("NOT DURABLE", append([]string{"NOT DURABLE"}, d.Warnings...))
	}
}

func (w *writer) alert(label string, lines []string) {
	w.printf("<section class=\"stamp\" role=\"alert\" aria-label=\"%s\">\n<ul>\n", inline(label))
	for _, line := range lines {
		w.printf("<li>%s</li>\n", inline(line))
	}
	w.printf("</ul>\n</section>\n")
}

// verdict writes the findings and facts.
func (w *writer) verdict(d Document) {
	w.printf("<div id=\"verdict\">\n")
	for _, line := range d.Verdict {
		w.printf("<p>%s</p>\n", inline(line))
	}

	w.facts(d.Facts)
	w.printf("</div>\n")
}

func (w *writer) facts(facts []Fact) {
	if len(facts) == 0 {
		return
	}
	w.printf("<ul class=\"facts\">\n")
	for _, f := range facts {
		w.printf("<li><span>%s</span> %s</li>\n", inline(f.Name), inline(f.Value))
	}
	w.printf("</ul>\n")
}

// more writes the collapsed sections.
func (w *writer) more(d Document) {
	w.printf("<h2 id=\"more\">More</h2>\n")
	if len(d.Verdict) > 0 {
		w.printf("<details class=\"section\">\n<summary><h3>All findings</h3></summary>\n")
		w.verdict(d)
		w.printf("</details>\n")
	}
	for _, s := range d.Sections {
		w.folded(s)
	}
}

// folded writes one collapsed section.
func (w *writer) folded(s Section) {
	w.printf("<details class=\"section\" id=\"%s\">\n<summary><h3>%s</h3></summary>\n", html.EscapeString(s.ID),
		inline(s.Title))
	for _, b := range s.Blocks {
		b.html(w)
	}
	w.level = 4
	for _, sub := range s.Sections {
		w.section(sub)
	}
	w.printf("</details>\n")
}

func (w *writer) section(s Section) {
	level := min(w.level, 6)
	w.printf("<section aria-labelledby=\"%s\">\n<h%d id=\"%s\">%s</h%d>\n", html.EscapeString(s.ID), level,
		html.EscapeString(s.ID), inline(s.Title), level)
	for _, b := range s.Blocks {
		b.html(w)
	}
	w.level++
	for _, sub := range s.Sections {
		w.section(sub)
	}
	w.level--
	w.printf("</section>\n")
}

func (p Paragraph) html(w *writer) { w.printf("<p>%s</p>\n", inline(string(p))) }

func (f Finding) html(w *writer) { w.printf("<p class=\"finding\">%s</p>\n", inline(string(f))) }

func (l List) html(w *writer) {
	w.printf("<ul>\n")
	for _, item := range l.Items {
		w.printf("<li>%s</li>\n", inline(item))
	}
	w.printf("</ul>\n")
}

func (c Code) html(w *writer) {
	w.printf("<pre class=\"scroll\" tabindex=\"0\"><code>%s</code></pre>\n", html.EscapeString(string(c)))
}

func (l Links) html(w *writer) {
	w.printf("<ul class=\"links\">\n")
	for _, link := range l {
		w.printf("<li><a href=\"%s\">%s</a>", html.EscapeString(link.Href), inline(link.Text))
		if link.Note != "" {
			w.printf(" <small>%s</small>", inline(link.Note))
		}
		w.printf("</li>\n")
	}
	w.printf("</ul>\n")
}

func (d Details) html(w *writer) {
	look := ""
	if d.Figures {
		look = "figures"
	}
	w.printf("<details%s>\n<summary>%s</summary>\n", class(look), inline(d.Summary))
	for _, b := range d.Blocks {
		b.html(w)
	}
	w.printf("</details>\n")
}

// titleOf returns a chart's finding, or its neutral title if the result is invalid or unsafe.
func (w *writer) titleOf(f Figure) string {
	if w.stamped {
		return f.Title
	}
	return cmp.Or(f.Finding, f.Title)
}

func (f Figure) html(w *writer) {
	name := html.EscapeString(f.Name)
	if f.Apart {
		w.printf("<p id=\"fig-%[1]s\"><a href=\"figures/%[1]s.svg\">%[2]s</a> (<a href=\"figures/%[1]s.csv\" "+
			"aria-label=\"data of %[1]s\">data</a>). %[3]s</p>\n", name, inline(w.titleOf(f)), inline(f.Caption))
		return
	}

	w.printf("<figure id=\"fig-%s\">\n<p class=\"title\">%s</p>\n%s<details class=\"about\">\n<summary>About this "+
		"chart</summary>\n", name, inline(w.titleOf(f)), f.HTML())
	for _, text := range []string{f.Caption, f.How, f.Not} {
		if text != "" {
			w.printf("<p>%s</p>\n", inline(text))
		}
	}

	pixels := ""
	if !w.vectorsOnly {
		pixels = fmt.Sprintf("<a href=\"figures/%s.png\">PNG</a>, ", name)
	}

	w.printf("<p>Files: <a href=\"figures/%[1]s.svg\">SVG</a>, %[2]s<a href=\"figures/%[1]s.csv\">data</a></p>\n"+
		"</details>\n</figure>\n", name, pixels)
}

func class(name string) string {
	if name == "" {
		return ""
	}
	return " class=\"" + html.EscapeString(name) + "\""
}

// beforeUnit matches the space between a number and its unit, where a line must not break.
var beforeUnit = regexp.MustCompile(`(\d) (µs|ms\b|s\b|%|B\b|KiB\b|ops/s\b|CPUs\b)`)

// inline escapes text and renders spans in backquotes as code.
func inline(text string) string {
	parts := strings.Split(text, "`")
	if len(parts)%2 == 0 { // unbalanced backquotes are literal
		return html.EscapeString(format.Words(text))
	}

	var b strings.Builder
	for i, part := range parts {
		if i%2 == 0 {
			part = beforeUnit.ReplaceAllString(format.Words(part), "$1\u00a0$2")
		}
		if i%2 == 1 {
			b.WriteString("<code>" + html.EscapeString(part) + "</code>")
			continue
		}
		b.WriteString(html.EscapeString(part))
	}

	return b.String()
}

// scriptText sorts tables and zooms timelines. The content does not depend on it.
//
//go:embed script.js
var scriptText string

// script returns the script without comments and indentation.
func script() string {
	var lines []string
	for line := range strings.Lines(scriptText) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "//") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}
