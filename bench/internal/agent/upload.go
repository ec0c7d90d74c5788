package agent

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"debug/buildinfo"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/finding"
)

// build is a raftmark executable for one platform.
type build struct {
	file     string
	platform string // GOOS/GOARCH
	hash     string
	packed   []byte // compressed, for hosts that are reached over ssh
}

// builds returns the executables that can be uploaded to hosts. If several match a platform, the first is used.
func (o Options) builds() ([]build, error) {
	var all []build
	for _, file := range o.HostPrograms {
		platform, err := platformOf(file)
		if err != nil {
			return nil, err
		}
		all = append(all, build{file: file, platform: platform})
	}

	own, err := program.Image(o.Program)
	if err != nil {
		return nil, err
	}
	all = append(all, build{file: own, platform: runtime.GOOS + "/" + runtime.GOARCH})
	for i := range all {
		if all[i].hash, err = checksum.File(all[i].file); err != nil {
			return nil, err
		}
	}

	return all, nil
}

// platformOf reads the GOOS/GOARCH of an executable.
func platformOf(file string) (string, error) {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("host program %s is not a raftmark executable: %w", file, err)
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	return settings["GOOS"] + "/" + settings["GOARCH"], nil
}

// CheckPrograms returns an error if a file is not a Go executable, or if two are for the same platform.
func CheckPrograms(files []string) error {
	seen := map[string]string{}
	for _, file := range files {
		platform, err := platformOf(file)
		if err != nil {
			return err
		}
		if other, ok := seen[platform]; ok {
			return fmt.Errorf("host programs %s and %s are both for %s: give one per platform", other, file, platform)
		}
		seen[platform] = file
	}
	return nil
}

// images are the compressed builds.
type images []build

// pack reads and compresses the builds.
func pack(o Options) (images, error) {
	all, err := o.builds()
	for i := 0; i < len(all) && err == nil; i++ {
		all[i].packed, err = compress(all[i].file)
	}
	return all, err
}

func compress(file string) ([]byte, error) {
	in, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = in.Close() }()
	var out bytes.Buffer
	zip, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if err == nil {
		_, err = io.Copy(zip, in)
	}
	if err == nil {
		err = zip.Close()
	}
	return out.Bytes(), err
}

// Status lines that the bootstrap script prints, each followed by the output of uname -sm.
const (
	wanted    = "raftmark wanted"    // the host needs the build for its platform, and reads it from stdin
	installed = "raftmark installed" // no build matches; followed by ": " and the installed version
)

// The parts of the bootstrap script. They contain no single quotes or newlines, so any login shell can pass them to sh.
const (
	// The echo command terminates any partial line that the login scripts printed. $w is the data directory, if one was
	// given.
	scriptStart = `echo; s=$(uname -sm); u=raftmark-$(id -u); c=${XDG_CACHE_HOME:-$HOME/.cache}/raftmark; ` +
		`w=$1; case $w in "~"|"~/"*) w=$HOME${w#"~"};; esac; `
	// writable creates a directory and checks that it is writable. Under a shared parent such as /tmp, it also checks the
	// owner, because another user may have created the directory first.
	scriptFunctions = `writable() { [ -n "$1" ] && mkdir -p -m 700 "$1" && ` +
		`case $1 in */"$u") [ -O "$1" ] && [ ! -L "$1" ];; esac && t=$(mktemp "$1/part-XXXXXX") && rm -f "$t"; } ` +
		`2>/dev/null; executable() { t=$(mktemp "$1/part-XXXXXX") && echo exit >"$t" && chmod 700 "$t" && "$t"; r=$?; ` +
		`rm -f "$t"; return $r; } 2>/dev/null; `
	scriptData = `w=${w:-$RAFTMARK_AGENT_DIR}; if [ -z "$w" ]; then ` +
		`for d in "$c" "${TMPDIR:-/var/tmp}/$u" "/tmp/$u"; do writable "$d" && w=$d && break; done; fi; `
	// A non-interactive ssh command lacks the login shell's PATH, so also search the usual install directories.
	scriptInstalled = `if [ -z "$h" ]; then p=$(PATH=$PATH:/usr/local/bin:$HOME/.local/bin:$HOME/go/bin; ` +
		`command -v raftmark); echo "` + installed + ` $s: $([ -z "$p" ] || "$p" version </dev/null)"; ` +
		`[ -n "$p" ] || exit 1; exec "$p" agent --dir "$w"; fi; `
	scriptPlace = `p=; for d in "$c" "${1:+$w/.raftmark}" "${TMPDIR:-/var/tmp}/$u" "/tmp/$u"; do ` +
		`writable "$d" && executable "$d" && p=$d/raftmark-$h && break; done; [ -n "$p" ] || { ` +
		`echo "cannot store the program: $c and /tmp are read-only or noexec; name a directory with HOST:/DIR" >&2; ` +
		`exit 1; }; `
	// Hosts that share a home directory run this concurrently. ln does not replace a program that another host already
	// runs; mv is for file systems without hard links. Without -c, touch opens the program for writing, which makes a
	// concurrent exec fail with ETXTBSY. Cached executables that have not been used for a week are removed.
	scriptRun = `if [ ! -x "$p" ]; then t=$(mktemp "$d/part-XXXXXX") && echo "` + wanted + ` $s" || exit 1; ` +
		`head -c $n | gzip -dc >"$t" && chmod 700 "$t" && { ln "$t" "$p" 2>/dev/null || [ -x "$p" ] || mv "$t" "$p"; }; ` +
		`r=$?; rm -f "$t"; [ $r = 0 ] || exit 1; fi; ` +
		`touch -c "$p"; find "$d"/raftmark-* -type f -mtime +7 -exec rm -f {} +; exec "$p" agent --dir "$w"`
)

// script returns the shell command that starts an agent on a host. dir is the data directory, or "" for the default.
func (all images) script(dir string) string {
	var choose strings.Builder
	choose.WriteString(`case $(echo "$s" | tr A-Z a-z) in `)
	for _, b := range all {
		fmt.Fprintf(&choose, `"%s") h=%s n=%d;; `,
			strings.Join(systemsOf(b.platform), `"|"`), b.hash[:16], len(b.packed))
	}
	return "exec sh -c '" + scriptStart + scriptFunctions + scriptData + choose.String() + "*) h=;; esac; " +
		scriptInstalled + scriptPlace + scriptRun + "' sh " + shellescape.Quote(dir)
}

// systemsOf returns the possible outputs of uname -sm on a platform, in lower case.
func systemsOf(platform string) (systems []string) {
	goos, arch, _ := strings.Cut(platform, "/")
	machines := map[string]string{
		"amd64":   "x86_64 amd64",
		"arm64":   "aarch64 arm64",
		"386":     "i386 i686",
		"arm":     "armv6l armv7l armv8l",
		"loong64": "loongarch64",
	}
	for machine := range strings.FieldsSeq(cmp.Or(machines[arch], arch)) {
		systems = append(systems, goos+" "+machine)
	}
	return systems
}

// runningOn returns the build that matches an output of uname -sm.
func (all images) runningOn(system string) (build, bool) {
	for _, b := range all {
		if slices.Contains(systemsOf(b.platform), strings.ToLower(system)) {
			return b, true
		}
	}
	return build{}, false
}

// release extracts the release from the output of "raftmark version", without the program name and the Go version.
func release(line string) string {
	line, _, _ = strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "raftmark "), ", go")
	return line
}

// checkInstalled returns an error unless the host's installed raftmark matches this release. theirs and ours are
// outputs of "raftmark version". theirs is empty if raftmark is not installed on the host.
func checkInstalled(system, theirs, ours string) error {
	has := "no raftmark"
	theirs = release(theirs)
	if theirs == release(ours) {
		return nil
	} else if theirs != "" {
		has = "raftmark " + theirs
	}
	return fmt.Errorf("it is %s, and this program is for %s/%s; it has %s: install raftmark %s there, or give a build "+
		"for it with --host-program FILE", system, runtime.GOOS, runtime.GOARCH, has, release(ours))
}

// versionWarnings returns a warning if the host's executable may be built from different source code.
func versionWarnings(theirs, ours string) []result.Finding {
	switch theirs, ours = release(theirs), release(ours); {
	case theirs != ours:
		values := finding.Values{"version": theirs, "expected": ours}
		return []result.Finding{result.NewFinding(finding.HostVersion, 0, values)}
	case strings.HasPrefix(ours, "(devel)") || strings.HasSuffix(ours, "modified"):
		return []result.Finding{result.NewFinding(finding.HostBuild, 0, finding.Values{"version": ours})}
	default:
		return nil
	}
}
