package agent

import (
	"bufio"
	"encoding/json"
	"net/netip"
	"strings"
	"testing"
)

func FuzzParseHost(f *testing.F) {
	for _, text := range []string{
		"vm1", "me@vm1=10.0.0.5:/data", "vm1:/", "pod/raft-0", "pod/lab/raft-0=::1", Local, "", "-oProxyCommand=x", "a b",
		"vm1:~/data", "ssh://me@vm1:2222=10.0.0.5:/data", "ssh://[::1]:22/~/data", "ssh://-oProxyCommand",
	} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		h, err := ParseHost(text)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "host ") || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %q, want one line that names the host", err)
			}
			return
		}
		if h.Name == "" || h.Name[0] == '-' || strings.ContainsAny(h.Name, " \n=") {
			t.Errorf("ParseHost(%q) returned the invalid host name %q", text, h.Name)
		}

		formatted := h.Name
		if h.Address != "" {
			if _, err := netip.ParseAddr(h.Address); err != nil {
				t.Errorf("%q: %v", text, err)
			}
			formatted += "=" + h.Address
		}
		if h.Dir != "" {
			formatted += ":" + h.Dir
		}
		if sshArgs, err := h.destination(); err != nil || sshArgs[len(sshArgs)-1][0] == '-' {
			t.Errorf("host %q: got ssh arguments %q and error %v, want a destination that is not an option", text, sshArgs, err)
		}
		if formatted != text && !strings.HasPrefix(text, sshScheme) { // an ssh:// URL uses a different format
			t.Errorf("the parsed host %+v formats as %q, want the input %q", h, formatted, text)
		}
	})
}

func FuzzReceive(f *testing.F) {
	for _, text := range []string{
		`{"do":"read","with":{"name":"x"}}` + "\nrest", "{}\n", "\n", "{", "null\n", "[1]\n" + `{"do":1}` + "\n",
		`{"do":"` + strings.Repeat("x", 5000) + "\"}\n",
	} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		s := &stream{in: bufio.NewReader(strings.NewReader(text))}
		var got, want request
		err := s.receive(&got)
		line, remainder, hasNewline := strings.Cut(text, "\n")
		wantErr := json.Unmarshal([]byte(line), &want)
		if !hasNewline || len(line) > lineMax {
			if err == nil {
				t.Errorf("got request %+v from an incomplete or overlong line, want an error", got)
			}
			return
		}
		if (err == nil) != (wantErr == nil) || got.Do != want.Do || string(got.With) != string(want.With) {
			t.Errorf("line %q: got request %+v and error %v, want %+v and %v", line, got, err, want, wantErr)
		}
		if unreadInput, _ := s.in.ReadString(0); unreadInput != strings.SplitAfter(remainder, "\x00")[0] {
			t.Errorf("unread input after the first line: got %q, want %q", unreadInput, remainder)
		}
	})
}
