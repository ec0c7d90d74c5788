package page

import (
	_ "embed" // for the style sheet
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"

	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// styleLink is the element that loads a page's style sheet from its file. A page also embeds the same rules, so it
// needs the file only on a server whose Content-Security-Policy forbids inline styles.
const styleLink = `<link rel="stylesheet" href="` + outdir.StyleFile + `">` + "\n"

// styleSheet has the rules of all pages. The placeholders /*light*/, /*dark*/ and /*figures*/ are replaced by the
// charts' styles.
//
//go:embed style.css
var styleSheet string

// Style returns the style sheet without the styles of charts, for other pages that should look like a report.
func Style() string { return styleSheet }

// styleAttribute cannot match the text of a page, whose quotes are escaped.
var styleAttribute = regexp.MustCompile(` style="[^"]*"`)

// extractStyles returns the style sheet of a page, and its body without style attributes, which a policy against inline
// styles also blocks. Each becomes a rule. Its selector depends only on its content, so a cached sheet does no harm.
func extractStyles(body string) (sheet, plainBody string) {
	var rules strings.Builder
	light, dark, figures := drawing.StyleSheet()
	rules.WriteString(
		strings.NewReplacer("/*light*/", light, "/*dark*/", dark, "/*figures*/\n", figures).Replace(styleSheet))

	seen := map[string]bool{}
	plainBody = styleAttribute.ReplaceAllStringFunc(body, func(attribute string) string {
		declarations := attribute[len(` style="`) : len(attribute)-1]
		selector := fmt.Sprintf(`data-style="%x"`, crc32.ChecksumIEEE([]byte(declarations)))
		if !seen[selector] {
			seen[selector] = true
			fmt.Fprintf(&rules, "[%s]{%s}\n", selector, declarations)
		}
		return " " + selector
	})
	return rules.String(), plainBody
}
