// Package markdown escapes text for GitHub Flavored Markdown, so that a label, a host name or a server's reply cannot
// become a link, an image, HTML or a new block.
//
//	fmt.Fprintf(w, "- %s\n", markdown.Prose(note))
//
// A span in single backquotes stays a code span, as on the HTML page. A bare URL may still be linked by the renderer.
// [Literal] prevents both.
package markdown
