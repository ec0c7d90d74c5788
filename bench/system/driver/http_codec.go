package driver

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// httpUserAgent is that of net/http.
const httpUserAgent = "Go-http-client/1.1"

var errHeaderTooLarge = fmt.Errorf("the reply's headers are longer than the maximum of %d MiB", headerBytesMax>>20)

// httpRequest is an encoded request.
type httpRequest struct {
	method string
	data   []byte
}

// httpEncoder produces the same request as [http.Request.Write], except for the order of the headers. It does less
// work, because that work counts in the response time.
type httpEncoder struct {
	host          string
	authorization string
}

func newHTTPEncoder(o Options) httpEncoder {
	return httpEncoder{host: hostHeader(o.Address), authorization: o.authorization()}
}

// hostHeader converts an address to ASCII, and removes an IPv6 zone. It returns "" if the address is not valid.
func hostHeader(address string) string {
	ascii, err := httpguts.PunycodeHostPort(address)
	if err != nil || !httpguts.ValidHostHeader(ascii) {
		return ""
	}

	end := strings.LastIndex(ascii, "]")
	if zone := strings.LastIndex(ascii[:end+1], "%"); zone >= 0 && ascii[0] == '[' {
		return ascii[:zone] + ascii[end:]
	}
	return ascii
}

func (e httpEncoder) encode(r Request) (httpRequest, error) {
	method := cmp.Or(r.Method, http.MethodGet)
	if !httpguts.ValidHeaderFieldName(method) { // both are tokens
		return httpRequest{}, fmt.Errorf("%.60q is not a valid HTTP method", method)
	}
	target, err := requestTarget(r.Path)
	if err != nil {
		return httpRequest{}, err
	}

	data := make([]byte, 0, 256+len(target)+len(e.authorization)+len(r.Body))
	data = appendStrings(data, method, " ", target, " HTTP/1.1\r\n")
	if data, err = e.appendHeaders(data, r); err != nil {
		return httpRequest{}, err
	}

	if r.Body != "" || method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch {
		data = appendStrings(data, "Content-Length: ", strconv.Itoa(len(r.Body)), "\r\n")
	}
	return httpRequest{method: method, data: appendStrings(data, "\r\n", r.Body)}, nil
}

// requestTarget returns the path and the query as they appear in a request.
func requestTarget(path string) (string, error) {
	if strings.HasPrefix(path, "/") && !strings.ContainsFunc(path, mayNeedEscape) {
		return path, nil
	}

	parsed, err := url.Parse("http://host" + path)
	if err != nil {
		return "", fmt.Errorf("the path %.60q is not valid: %w", path, errors.Unwrap(err))
	}
	return parsed.RequestURI(), nil
}

func mayNeedEscape(r rune) bool {
	letter := r | 0x20
	return (letter < 'a' || letter > 'z') && (r < '0' || r > '9') && !strings.ContainsRune("/:-_.~?&=", r)
}

type httpHeader struct {
	name, value string
	omitted     bool
}

// appendHeaders appends the default headers and those of the request, which replace defaults of the same name.
func (e httpEncoder) appendHeaders(data []byte, r Request) ([]byte, error) {
	if !httpguts.ValidHeaderFieldValue(e.authorization) {
		return nil, errors.New("the password has a control character, which an HTTP header cannot carry")
	}

	isJSON := strings.HasPrefix(r.Body, "{") || strings.HasPrefix(r.Body, "[")
	headers := append(make([]httpHeader, 0, 8),
		httpHeader{name: "Host", value: e.host},
		httpHeader{name: "User-Agent", value: httpUserAgent},
		httpHeader{name: "Authorization", value: e.authorization, omitted: e.authorization == ""},
		httpHeader{name: "Content-Type", value: "application/json", omitted: !isJSON},
	)

	const defaults = 4
	for name, value := range r.Header {
		if !httpguts.ValidHeaderFieldName(name) {
			return nil, fmt.Errorf("%.60q is not a valid name of an HTTP header", name)
		}
		if !httpguts.ValidHeaderFieldValue(value) { // the error omits the value, which may be a secret
			return nil, fmt.Errorf("the value of the HTTP header %s has a control character", name)
		}

		h := httpHeader{name: http.CanonicalHeaderKey(name), value: value}
		switch h.name {
		case "Host":
			h.value = e.host
			if value != "" {
				h.value = hostHeader(value)
			}
		case "User-Agent":
			h.omitted = value == ""
		case "Content-Length", "Transfer-Encoding", "Trailer": // the driver frames the body
			h.omitted = true
		}

		if i := slices.IndexFunc(headers, func(other httpHeader) bool { return other.name == h.name }); i >= 0 {
			headers[i] = h
		} else {
			headers = append(headers, h)
		}
	}
	slices.SortFunc(headers[defaults:], func(a, b httpHeader) int { return strings.Compare(a.name, b.name) })

	for _, h := range headers {
		if !h.omitted {
			data = appendStrings(data, h.name, ": ", strings.Trim(h.value, " \t"), "\r\n")
		}
	}
	return data, nil
}

func appendStrings(data []byte, texts ...string) []byte {
	for _, text := range texts {
		data = append(data, text...)
	}
	return data
}

// httpDecoder reads the replies of one connection.
type httpDecoder struct {
	limited io.LimitedReader // limits only the headers
	in      *bufio.Reader
}

func newHTTPDecoder(stream io.Reader) *httpDecoder {
	d := &httpDecoder{limited: io.LimitedReader{R: stream}}
	d.in = bufio.NewReader(&d.limited)
	return d
}

// await waits for the first byte of a reply.
func (d *httpDecoder) await() error {
	d.limited.N = headerBytesMax
	_, err := d.in.Peek(1)
	return err
}

// decode reads the reply that await has found, and skips interim ones, such as 100 Continue. It reports whether the
// connection can carry another request.
func (d *httpDecoder) decode(method string) (reply Reply, keepAlive bool, err error) {
	request := &http.Request{Method: method} // the reply to HEAD has no body
	response, err := http.ReadResponse(d.in, request)
	for err == nil && response.StatusCode/100 == 1 && response.StatusCode != http.StatusSwitchingProtocols {
		response, err = http.ReadResponse(d.in, request)
	}
	if err != nil && d.limited.N == 0 {
		err = errHeaderTooLarge
	}
	if err != nil {
		return Reply{}, false, err
	}

	d.limited.N = math.MaxInt64
	body, err := io.ReadAll(response.Body) // httpWire bounds it
	if err != nil {
		return Reply{}, false, err
	}

	reply = Reply{
		Failed: response.StatusCode/100 != 2,
		Status: response.StatusCode,
		Header: response.Header,
		Body:   string(body),
	}
	return reply, !response.Close && response.StatusCode >= http.StatusOK && d.in.Buffered() == 0, nil
}
