// Package table writes one table as aligned text, Markdown or HTML. Package reports/table exports its types.
//
// It does not use go-pretty, which cuts off the columns that exceed the width, and does not escape cells in Markdown.
package table
