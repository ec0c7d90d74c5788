package redact

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// The prefixes of the stand-ins, which also serve as the kinds of names.
const (
	hostKind  = "host"
	loginKind = "user"
)

// Names replaces hosts, logins and home directories with numbered stand-ins: host-1, user-1 and /home/user-1. Add all
// names and words before the first replacement. The zero value is not usable: call [NewNames].
//
// A name is replaced wherever no letter or digit adjoins it, and a host in upper or lower case. An ambiguous name, such
// as "a" or "etcd", is replaced only if its context marks it as a name, as in me@a or etcd:2379.
type Names struct {
	hosts         map[string]string // a spelling to the name whose stand-in it gets
	logins, homes map[string]bool
	ordinary      map[string]bool
	commands      []*regexp.Regexp

	standIns map[[2]string]string // by kind and name
	taken    map[string]bool      // stand-ins, including those that the text already has
	sorted   []string             // all spellings, longest first; nil before the first replacement
}

// NewNames returns Names that knows no name.
func NewNames() *Names {
	n := &Names{
		hosts:    map[string]string{},
		logins:   map[string]bool{},
		homes:    map[string]bool{},
		ordinary: map[string]bool{},
		standIns: map[[2]string]string{},
		taken:    map[string]bool{},
	}
	n.AddWords(stockNames)
	return n
}

// projectHost is the host in raftmark's own links and in the paths of its Go packages.
const projectHost = "github.com"

// stockNames are the default logins and host names of common images. They are also words, and identify no person.
const stockNames = "admin app bench build centos debian default dev docker fedora guest home host linux master node " +
	"postgres raftmark redis root runner server test ubuntu user worker"

var (
	standIn = regexp.MustCompile(`\b(?:` + hostKind + `|` + loginKind + `)-\d+\b`)
	word    = regexp.MustCompile(`[A-Za-z0-9]+(?:[._-][A-Za-z0-9]+)*`)

	// loginAndHost matches an ssh destination or a mail address. The host may be a placeholder.
	loginAndHost = regexp.MustCompile(`([A-Za-z_][\w.-]*)@(?:([A-Za-z][\w.-]*)|[{\[$]|\d+\.\d+\.\d+\.\d)`)
	// versionAfterAt matches the text after the @ of a Go module or a container image.
	versionAfterAt = regexp.MustCompile(`^(?:v\d+(?:\.|$)|sha256$|latest$)`)
	inHomes        = regexp.MustCompile(`/(?:home|Users)/(\w[\w.-]*)`)
	beforePassword = regexp.MustCompile(`://(\w[\w.-]*):[^\s/@,]*@`)
	// hostAndPort matches a host whose port distinguishes it from FILE:LINE, and the host in an error of ssh.
	hostAndPort = regexp.MustCompile(`(?:://|\btcp |\budp )([A-Za-z][\w.-]*):\d|` +
		`((?:[A-Za-z0-9-]+\.){2,}[A-Za-z]+):\d\d|\bhost ([\w.-]+) port \d`)
	// urlHost matches the host of a URL without a port. Only the web's schemes are certain to have a host there.
	urlHost = regexp.MustCompile(`(?i)(?:https?://([a-z][\w.-]*)|://([a-z][\w-]*\.[\w.-]+))(?:$|[^\w.:@{-])`)
	ipv6    = regexp.MustCompile(`[\w.]*:\w*:[\w:.]*\w`)

	// The contexts that mark an ambiguous name.
	beforeHost  = regexp.MustCompile(`(?:@|://|\b(?:host|lookup|ssh) )$`)
	afterHost   = regexp.MustCompile(`^(?::\d{2,5}(?:$|[^\d.]|\.\D)|:/[^/]|:~|=\d+\.\d+\.)`)
	beforeLogin = regexp.MustCompile(`[/_](?:home|Users)[/_]$`)
	inHostList  = regexp.MustCompile(`\bhosts (?:[^\s,]+, )*$`)
)

// AddWords declares that the words of text have another meaning, so a name that equals one of them is ambiguous.
func (n *Names) AddWords(text string) {
	for _, w := range word.FindAllString(text, -1) {
		n.ordinary[w] = true
		for _, part := range strings.FieldsFunc(w, func(c rune) bool { return c == '-' || c == '_' }) {
			n.ordinary[part] = true
		}
	}
}

// AddHost adds a host name or an IP address, unless it refers to loopback. A qualified name includes its first label.
func (n *Names) AddHost(name string) {
	name = strings.TrimRight(name, ".")
	address, err := netip.ParseAddr(name)
	if !n.replaceable(name) || name == "local" || name == "localhost" || address.IsLoopback() || address.IsUnspecified() {
		return
	}

	n.hosts[name] = name
	label, _, _ := strings.Cut(name, ".")
	if err != nil && label != "localhost" && n.hosts[label] == "" && n.replaceable(label) {
		n.hosts[label] = name
	}
}

// AddLogin adds the name of a user.
func (n *Names) AddLogin(name string) {
	if name = strings.TrimRight(name, "."); n.replaceable(name) {
		n.logins[name] = true
	}
}

// Login returns the stand-in of a login, even if the login is ambiguous.
func (n *Names) Login(name string) string {
	if !n.replaceable(name) {
		return name
	}
	return n.standInFor(loginKind, name)
}

// quotedPlaceholder matches a placeholder of a command, such as {host}, after [regexp.QuoteMeta].
var quotedPlaceholder = regexp.MustCompile(`\\\{(?:host|port|address|node)\\\}`)

// AddCommand adds a shell command, whose names cannot be recognized. [Mask] replaces its whole text, also with expanded
// placeholders, as in an error message. A command that is a single word stays, because the word has other uses.
func (n *Names) AddCommand(command string) {
	words := strings.Fields(regexp.QuoteMeta(command))
	if len(words) < 2 && !strings.Contains(command, "/") {
		return
	}

	pattern := strings.ReplaceAll(strings.Join(words, `\s+`), `"`, `""?`) // CSV doubles a quote
	pattern = quotedPlaceholder.ReplaceAllLiteralString(pattern, `(?:\{\w+\}|'[^'\s]*'|[\w.:%-]*\w)`)
	if compiled, err := regexp.Compile(pattern); err == nil { // JSON cannot have stored invalid UTF-8
		n.commands = append(n.commands, compiled)
	}

	// One command can begin with another.
	slices.SortStableFunc(n.commands, func(a, b *regexp.Regexp) int { return len(b.String()) - len(a.String()) })
}

// AddHome adds a home directory. One directly below /home or /Users only adds its login.
func (n *Names) AddHome(dir string) {
	dir = strings.TrimRight(dir, "/")
	if m := inHomes.FindStringSubmatch(dir); m != nil && strings.HasSuffix(dir, m[0]) {
		n.AddLogin(m[1])
	} else if strings.HasPrefix(dir, "/") {
		n.homes[dir] = true
		n.homes[strings.ReplaceAll(dir, "/", "_")] = true // as part of a file name
	}
}

// replaceable reports whether name is neither empty nor a replacement. It reserves the stand-in that name may be.
func (n *Names) replaceable(name string) bool {
	if standIn.FindString(name) == name {
		n.taken[name] = true
		return false
	}
	return name != Mask
}

// Learn adds the names that text reveals by their form: IP addresses, LOGIN@HOST, HOST:PORT, URLs, home directories,
// and names in the domain of a known host. Call AddWords first for versions that look like IP addresses.
func (n *Names) Learn(text string) {
	for _, w := range word.FindAllString(text, -1) {
		if _, err := netip.ParseAddr(w); (err == nil && !n.ordinary[w]) || (n.hosts[w] == "" && n.related(w)) {
			n.AddHost(w)
		}
	}
	for _, s := range standIn.FindAllString(text, -1) {
		n.taken[s] = true
	}
	for _, candidate := range ipv6.FindAllString(text, -1) {
		if _, err := netip.ParseAddr(candidate); err == nil && strings.ContainsAny(candidate, "0123456789") {
			n.AddHost(candidate)
		}
	}

	for _, m := range loginAndHost.FindAllStringSubmatch(text, -1) {
		if !versionAfterAt.MatchString(m[2]) {
			n.AddLogin(m[1])
			n.AddHost(m[2])
		}
	}
	for _, m := range hostAndPort.FindAllStringSubmatch(text, -1) {
		n.AddHost(cmp.Or(m[1:]...))
	}
	for _, m := range urlHost.FindAllStringSubmatch(text, -1) {
		// Unlike AddHost, this omits the first label, which is usually a word such as "www" or "grafana".
		host := strings.TrimRight(cmp.Or(m[1:]...), ".")
		if host != projectHost && host != "localhost" && n.replaceable(host) {
			n.hosts[host] = cmp.Or(n.hosts[host], host)
		}
	}
	for _, m := range append(inHomes.FindAllStringSubmatch(text, -1), beforePassword.FindAllStringSubmatch(text, -1)...) {
		n.AddLogin(m[1])
	}
}

// related reports whether w is a qualified name that shares its first label or its domain with a known host.
func (n *Names) related(w string) bool {
	label, domain, _ := strings.Cut(w, ".")
	if !strings.Contains(domain, ".") || !unicode.IsLetter(rune(w[len(w)-1])) {
		return false
	}
	for host := range n.hosts {
		if (host == label && !n.ambiguous(host)) || strings.HasSuffix(host, "."+domain) {
			return true
		}
	}
	return false
}

// ambiguous reports whether a name could also be a word or a number.
func (n *Names) ambiguous(name string) bool {
	if strings.ContainsAny(name, ".:") {
		return false
	}
	return len(name) <= 2 || n.ordinary[name] || !strings.ContainsFunc(name, unicode.IsLetter)
}

// Text returns text with stand-ins. They are numbered in the order of their first use.
func (n *Names) Text(text string) string { return n.replace(text, false) }

// Hosts is like Text, for a text that only lists hosts or addresses. It therefore also replaces ambiguous names.
func (n *Names) Hosts(text string) string { return n.replace(text, true) }

func (n *Names) replace(text string, onlyNames bool) string {
	if n.sorted == nil {
		n.sorted = slices.Concat(slices.Collect(maps.Keys(n.hosts)), slices.Collect(maps.Keys(n.logins)),
			slices.Collect(maps.Keys(n.homes)))
		slices.SortFunc(n.sorted, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	}
	for _, command := range n.commands {
		text = command.ReplaceAllLiteralString(text, Mask)
	}

	lower := strings.ToLower(text)
	present := slices.DeleteFunc(slices.Clone(n.sorted), func(name string) bool {
		return !strings.Contains(lower, strings.ToLower(name))
	})
	if len(present) == 0 {
		return text
	}

	var out strings.Builder
	done := 0
	for from := range len(text) {
		if from < done || alphanumericAt(text, from-1) {
			continue
		}
		for _, name := range present {
			at := span{from, from + len(name)}
			if at.to > len(text) || !n.spells(text[from:at.to], name) || alphanumericAt(text, at.to) {
				continue
			}
			if replacement := n.replacement(name, text, at, onlyNames); replacement != "" {
				out.WriteString(text[done:from] + replacement)
				done = at.to
				break
			}
		}
	}
	return out.String() + text[done:]
}

// spells reports whether text is the name. The case of a host does not matter, unless that spelling is also a word.
func (n *Names) spells(text, name string) bool {
	return text == name || (strings.EqualFold(text, name) && n.hosts[name] != "" && !n.ambiguous(text))
}

// contextMax is the number of bytes on each side of a name that can mark it, and listMax is the length of a list of
// hosts that can.
const contextMax, listMax = 10, 4096

// listsHosts reports whether the word after text is an item of a list such as "the hosts a, b".
func listsHosts(text string) bool {
	return (strings.HasSuffix(text, ", ") || strings.HasSuffix(text, "hosts ")) &&
		inHostList.MatchString(text[max(0, len(text)-listMax):])
}

// replacement returns the stand-in for the name at a span of text, or "" if it is not a name there.
func (n *Names) replacement(name, text string, at span, onlyNames bool) string {
	before := text[max(0, at.from-contextMax):at.from]
	after := text[at.to:min(len(text), at.to+contextMax)]
	continued := strings.IndexAny(after, ".-") == 0 && alphanumericAt(after, 1)

	if n.homes[name] {
		if continued || strings.TrimRight(before, ".~}") != before { // another file, or below another directory
			return ""
		}
		separator := name[:1]
		return separator + "home" + separator + n.standInFor(loginKind, strings.ReplaceAll(name, "/", "_"))
	}

	asLogin := n.logins[name] && (strings.HasPrefix(after, "@") || beforeLogin.MatchString(before))
	if n.ambiguous(name) {
		asHost := n.hosts[name] != "" && (onlyNames || beforeHost.MatchString(before) || listsHosts(text[:at.from]) ||
			(afterHost.MatchString(after) && strings.ContainsFunc(name, unicode.IsLetter)))
		if continued || strings.TrimRight(before, ".-") != before || (!asLogin && !asHost) {
			return ""
		}
	}

	if asLogin || n.hosts[name] == "" {
		return n.standInFor(loginKind, name)
	}
	return n.standInFor(hostKind, n.hosts[name])
}

// standInFor returns the stand-in of a name. A new one gets the lowest free number of its kind.
func (n *Names) standInFor(kind, name string) string {
	key := [2]string{kind, name}
	for number := 1; n.standIns[key] == ""; number++ {
		if candidate := fmt.Sprintf("%s-%d", kind, number); !n.taken[candidate] {
			n.taken[candidate] = true
			n.standIns[key] = candidate
		}
	}
	return n.standIns[key]
}
