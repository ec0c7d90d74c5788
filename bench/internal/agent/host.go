package agent

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Local is the name of the local host, which is used without ssh. It allows testing a remote setup locally.
const Local = "local"

// Host specifies how to connect to a host.
type Host struct {
	// Name is an ssh destination, an ssh:// URL, a kubectl resource such as pod/NAME or pod/NAMESPACE/NAME, or Local.
	Name string
	// Address is the address at which other hosts reach this host. Default: the address that its agent reports.
	Address string
	// Dir is the host's data directory; ~ is the remote home directory. Default: the remote user's cache directory.
	Dir string
}

// sshScheme is the prefix of a host that is given as a URL.
const sshScheme = "ssh://"

// ParseHost parses NAME, NAME=ADDRESS, NAME:DIR or NAME=ADDRESS:DIR, where DIR begins with / or ~/. NAME may be
// ssh://[USER@]HOST[:PORT], optionally followed by /DIR or /~/DIR.
func ParseHost(text string) (Host, error) {
	h, err := parseHost(text)
	if err != nil {
		return h, fmt.Errorf("host %q: %w", text, err)
	}
	return h, nil
}

func parseHost(text string) (h Host, err error) {
	name, isURL := strings.CutPrefix(text, sshScheme)
	if scheme, _, found := strings.Cut(name, "://"); found && slices.Contains([]string{"scp", "sftp", "http"}, scheme) {
		return h, errors.New("the only URL scheme is ssh://")
	}

	if at := dirStart.FindStringIndex(name); at != nil {
		name, h.Dir = name[:at[0]], name[at[0]+1:]
	} else if at := strings.Index(name, "/"); isURL && at >= 0 {
		name, h.Dir = name[:at], name[at:]
		if strings.HasPrefix(h.Dir, "/~") || h.Dir == "/" {
			h.Dir = h.Dir[1:]
		}
	}

	name, address, found := strings.Cut(name, "=")
	address = strings.Trim(address, "[]") // as people write an IPv6 address before a colon
	if _, err := netip.ParseAddr(address); found && err != nil {
		return h, fmt.Errorf("%q is not an IP address (example: vm1=10.0.0.5)", address)
	}
	h.Name = name
	h.Address = address

	_, notIP := netip.ParseAddr(name[strings.LastIndex(name, "@")+1:])
	switch {
	case name == "":
		return h, errors.New("it has no name")
	case strings.HasPrefix(h.Dir, "~") && h.Dir != "~" && !strings.HasPrefix(h.Dir, "~/"):
		return h, errors.New("the directory must begin with / or ~/")
	case strings.HasPrefix(name, "-"), // ssh would parse it as an option
		strings.ContainsAny(name, " \t\n\x00"), strings.Count(name, "/") > 2:
		return h, fmt.Errorf("want an ssh destination, pod/NAME, pod/NAMESPACE/NAME, or %s", Local)
	case isURL:
		h.Name = sshScheme + name
		_, err = h.destination()
	case strings.Contains(name, ":") && notIP != nil:
		err = errors.New("write a port as ssh://HOST:PORT, and a directory as HOST:/DIR or HOST:~/DIR")
	}

	return h, err
}

var (
	dirStart = regexp.MustCompile(`:[/~]`)
	// authority matches [USER@]HOST[:PORT]. Its groups are "USER@", a host name, an IPv6 address, and the port.
	authority = regexp.MustCompile(`^([^:/]+@)?(?:([^-:/@\[][^:/@]*)|\[([0-9A-Fa-f:][^\]/]*)\])(?::([1-9]\d*))?$`)
)

// destination returns the ssh arguments that select the host and its port.
func (h Host) destination() ([]string, error) {
	name, isURL := strings.CutPrefix(h.Name, sshScheme)
	if !isURL {
		return []string{name}, nil
	}

	m := authority.FindStringSubmatch(name)
	if m == nil {
		return nil, errors.New("want ssh://[USER@]HOST[:PORT], without a password")
	}
	if m[4] == "" {
		return []string{m[1] + m[2] + m[3]}, nil
	}
	if _, err := strconv.ParseUint(m[4], 10, 16); err != nil {
		return nil, fmt.Errorf("port %s: must be 1 to 65535", m[4])
	}

	return []string{"-p", m[4], m[1] + m[2] + m[3]}, nil
}

// pod returns the host's kubectl resource name, and its namespace if it has one.
func (h Host) pod() (name, namespace string, ok bool) {
	if h.overSSH() {
		return "", "", false
	}
	parts := strings.Split(h.Name, "/")
	switch len(parts) {
	case 2:
		return h.Name, "", true
	case 3:
		return parts[0] + "/" + parts[2], parts[1], true
	}
	return "", "", false
}

// IsPod reports whether the host names a pod directly, rather than through a resource such as a Job.
func (h Host) IsPod() bool { return strings.HasPrefix(h.Name, "pod/") }

// InKubernetes reports whether the host is reached with kubectl.
func (h Host) InKubernetes() bool { return h.Name != Local && !h.overSSH() }

// overSSH reports whether the host is reached over ssh.
func (h Host) overSSH() bool {
	return strings.HasPrefix(h.Name, sshScheme) || (h.Name != Local && !strings.Contains(h.Name, "/"))
}

// command returns the command line that starts an agent on the host.
func (h Host) command(o Options, programs images) []string {
	var dir []string
	if h.Dir != "" {
		dir = []string{"--dir", h.Dir}
	}
	if h.Name == Local {
		return append([]string{o.Program, "agent"}, dir...)
	}

	if pod, namespace, ok := h.pod(); ok {
		command := append(strings.Fields(o.kubectl()), "exec", "-i", pod)
		if namespace != "" {
			command = append(command, "-n", namespace)
		}
		return append(append(command, "--", "raftmark", "agent"), dir...)
	}

	destination, _ := h.destination() // validated by ParseHost
	// The shell splits the user's ssh command into words, as it does for git and rsync.
	return slices.Concat([]string{"sh", "-c", o.ssh() + " " + sshOptions + ` "$@"`, "ssh"}, destination,
		[]string{programs.script(h.Dir)})
}

// sshOptions override the parts of a configuration that are meant for interactive sessions:
//
//   - RemoteCommand excludes any other command.
//   - A host gets no access to the user's agent (-a), display (-x), Kerberos tickets (-k), ports and tunnel devices.
//     Unlike -o, these flags also override an earlier option in the user's ssh command.
//   - The session may use the user's master connection, and then requests no forwarding either. It must not become the
//     master, because the user's own sessions would lose their forwardings.
const sshOptions = "-T -a -x -k -o BatchMode=yes -o RemoteCommand=none -o ClearAllForwardings=yes -o ControlMaster=no"
