package page

import (
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/markdown"
)

// Markdown writes the document as Markdown.
func Markdown(d Document) string {
	w := &writer{level: 2, vectorsOnly: d.VectorsOnly, stamped: d.Stamp != ""}
	w.printf("# %s\n\n", plain(titleOf(d)))
	if d.Index != "" {
		w.printf("[← All results](%s)\n\n", markdown.Target(d.Index+"/README.md"))
	}
	for _, text := range format.Distinct(d.Description, d.lead()) {
		w.printf("%s\n\n", plain(text))
	}

	var facts []string
	for _, f := range d.Facts {
		facts = append(facts, plain(f.Name+" "+f.Value))
	}

	if len(facts) > 0 {
		w.printf("%s\n\n", strings.Join(facts, " · "))
	}

	if d.Stamp != "" {
		w.printf("> [!CAUTION]\n> **%s**\n>\n", plain(d.Stamp))
		for _, reason := range d.Reasons {
			w.printf("> - %s\n", plain(reason))
		}
		w.printf("\n")
	}

	if len(d.Warnings) > 0 {
		w.printf("> [!WARNING]\n> **NOT DURABLE**\n>\n")
		for _, warning := range d.Warnings {
			w.printf("> - %s\n", plain(warning))
		}
		w.printf("\n")
	}

	w.gateMarkdown(d.Gate)
	for _, b := range d.summary() {
		b.markdown(w)
	}
	if !w.stamped {
		for _, b := range d.tables() {
			b.markdown(w)
		}
		Numbers(d.Numbers).markdown(w)
		if status, _ := d.status(); len(d.Conditions) > 0 && len(d.Answers) == 0 {
			w.printf("Verdict: **%s**%s\n\n", plain(status), d.Gate.remark())
		}
	}

	w.cautionsMarkdown(d.Cautions, d.MoreCautions)
	w.answersMarkdown(d.Answers)

	before, after := d.aroundConditions()
	for _, b := range before {
		b.markdown(w)
	}
	w.conditionsMarkdown(d)
	for _, b := range after {
		b.markdown(w)
	}

	if len(d.Verdict) > 0 { // the documentation quotes this section by name; see package claims
		w.printf("## Verdict\n\n")
	}

	for _, line := range d.Verdict {
		w.printf("%s\n\n", plain(line))
	}
	for _, s := range d.Sections {
		w.sectionMarkdown(s)
	}
	return strings.TrimRight(w.String(), "\n") + "\n"
}

func (w *writer) cautionsMarkdown(texts []string, more Link) {
	for _, text := range texts {
		w.printf("> %s\n\n", plain(text))
	}
	if more.Text != "" {
		w.printf("[%s](%s)\n\n", plain(more.Text), markdown.Target(more.Href))
	}
}

func (w *writer) conditionsMarkdown(d Document) {
	if d.Diagnosis != "" {
		w.printf("%s\n\n", plain(d.Diagnosis))
	}
	if len(d.Conditions) == 0 {
		return
	}
	w.printf("Conditions:\n\n")
	for _, c := range d.Conditions {
		w.printf("- %s: %s\n", plain(c.Name), plain(c.Value))
	}
	w.printf("\n")
}

func (w *writer) sectionMarkdown(s Section) {
	w.printf("%s %s\n\n", strings.Repeat("#", min(w.level, 6)), plain(s.Title))
	for _, b := range s.Blocks {
		b.markdown(w)
	}
	w.level++
	for _, sub := range s.Sections {
		w.sectionMarkdown(sub)
	}
	w.level--
}

func (p Paragraph) markdown(w *writer) { w.printf("%s\n\n", plain(string(p))) }

func (f Finding) markdown(w *writer) { Paragraph(f).markdown(w) }

func (l List) markdown(w *writer) {
	for _, item := range l.Items {
		w.printf("- %s\n", plain(item))
	}
	w.printf("\n")
}

func (c Code) markdown(w *writer) {
	fence := "```"
	for strings.Contains(string(c), fence) {
		fence += "`"
	}
	w.printf("%s\n%s\n%s\n\n", fence, strings.TrimRight(string(c), "\n"), fence)
}

func (l Links) markdown(w *writer) {
	for _, link := range l {
		w.printf("- [%s](%s)", plain(link.Text), markdown.Target(link.Href))
		if link.Note != "" {
			w.printf(" (%s)", plain(link.Note))
		}
		w.printf("\n")
	}
	w.printf("\n")
}

func (d Details) markdown(w *writer) {
	w.printf("<details>\n<summary>%s</summary>\n\n", inline(strings.Join(strings.Fields(d.Summary), " ")))
	for _, b := range d.Blocks {
		b.markdown(w)
	}
	w.printf("</details>\n\n")
}

func (f Figure) markdown(w *writer) {
	alt := strings.NewReplacer("[", "(", "]", ")").Replace(f.Alt)
	if f.Finding != "" && !w.stamped {
		w.printf("**%s**\n\n", plain(f.Finding))
	}
	w.printf("![%s](figures/%s.svg)\n\n*%s*\n\n", plain(strings.TrimSpace(alt)), f.Name, plain(f.Caption))
	if f.How != "" || f.Not != "" {
		w.printf("How to read it: %s What it does not show: %s\n\n", plain(f.How), plain(f.Not))
	}
	if w.vectorsOnly {
		w.printf("Files: [data](figures/%s.csv)\n\n", f.Name)
		return
	}
	w.printf("Files: [PNG](figures/%[1]s.png), [data](figures/%[1]s.csv)\n\n", f.Name)
}

// plain escapes Markdown markup outside code spans.
func plain(text string) string { return markdown.Text(text, format.Words) }

// emphasized converts the value of a Number to Markdown. Text between asterisks becomes bold.
func emphasized(value string) string {
	parts := strings.Split(value, "*")
	if len(parts)%2 == 0 { // unbalanced asterisks are literal
		return markdown.Cell(value)
	}
	for i := range parts {
		parts[i] = markdown.Cell(parts[i])
	}
	return strings.Join(parts, "**")
}
