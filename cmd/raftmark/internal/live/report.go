package live

import (
	"encoding/base64"
	"fmt"
	"html"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
)

// embeddedBytesMax limits the size of all files that one report embeds.
const embeddedBytesMax = 16 << 20

// relativeLink matches the start of a link to a file. Its group is the path, without the fragment.
var relativeLink = regexp.MustCompile(`<a href="([^"#:/][^"#:]*)(?:#[^"]*)?"`)

// styleLink matches the link to a style sheet, whose rules the report also embeds.
var styleLink = regexp.MustCompile(`<link rel="stylesheet"[^>]*>\n`)

// standalone returns the report whose HTML file is page, with the files that it links to embedded as downloads. The
// browser keeps the report after this process has exited, so a relative link would lead nowhere. A link to another
// report, to a file outside of the result, or beyond the size limit becomes text with the path as its tooltip.
func standalone(page string) ([]byte, error) {
	text, err := os.ReadFile(page)
	if err != nil {
		return nil, err
	}

	text = styleLink.ReplaceAll(text, nil)
	dir := filepath.Dir(page)
	root, err := os.OpenRoot(filepath.Dir(dir))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()

	files := embedder{result: root.FS(), left: embeddedBytesMax}
	return relativeLink.ReplaceAllFunc(text, func(link []byte) []byte {
		href := html.UnescapeString(string(relativeLink.FindSubmatch(link)[1]))
		target, _ := url.PathUnescape(href) // after an error, it names no file
		if name := path.Base(target); name != filepath.Base(page) {
			if data, ok := files.take(path.Join(filepath.Base(dir), target)); ok {
				return fmt.Appendf(nil, `<a download="%s" href="data:application/octet-stream;base64,%s"`,
					html.EscapeString(name), base64.StdEncoding.EncodeToString(data))
			}
		}
		return fmt.Appendf(nil, `<a style="color: inherit" title="Saved as %s"`,
			html.EscapeString(filepath.Join(dir, target)))
	}), nil
}

// embedder reads the files of a result, up to a total size.
type embedder struct {
	result fs.FS
	left   int64
}

// take returns the contents of a file, unless it is unreadable or too large.
func (e *embedder) take(name string) (data []byte, ok bool) {
	info, err := fs.Stat(e.result, name)
	if err != nil || !info.Mode().IsRegular() || info.Size() > e.left {
		return nil, false
	}

	e.left -= info.Size()
	data, err = fs.ReadFile(e.result, name)
	return data, err == nil
}
