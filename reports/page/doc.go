// Package page writes a document as one self-contained HTML page, and as Markdown.
//
//	Document{head, sections of blocks} ──► HTML      charts, styles and script inline
//	                                   ──► Markdown  charts as separate files
//
// A block is a Finding, Paragraph, List, Code, Links, Numbers, Cards, Caveats, Details, Figure, Script, Table or
// Stacked. Text between backquotes is code. Nothing else is markup, so names and log lines from a result are escaped.
//
// The outcome of the thresholds precedes the numbers. Unless all passed, their result's status is not green.
//
// Clicking a column header, or pressing Enter on it, sorts the table. The third click restores the original order.
// The table of a first screen keeps its order, because its rows refer to each other.
// Hovering over a rounded number shows its exact value. Following a link into a collapsed section expands it, and
// printing expands collapsed charts. The content is the same without JavaScript.
//
// [Write] also stores the styles in a file that the page links to, and no element has a style attribute. The page
// therefore looks the same under a Content-Security-Policy that forbids inline styles, such as that of Jenkins.
//
// The page fits widths from 360 to 1920 pixels; wide tables scroll horizontally. It supports light and dark themes,
// printing, keyboards and screen readers: it has one h1, ordered headings, a skip link, captions, row and column
// headers, and a description of each chart. make check-page verifies this in a browser.
package page
