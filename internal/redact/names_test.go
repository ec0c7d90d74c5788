package redact_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/redact"
)

// anonymized returns text with stand-ins, for some known hosts, logins and words.
func anonymized(text string) string {
	names := redact.NewNames()
	names.AddWords("etcd leader-kill 24.3.2.23")
	for _, host := range []string{"db1.corp.example", "vm1", "a", "etcd", "raftmark", "kill", "7", "localhost"} {
		names.AddHost(host)
	}
	names.AddLogin("root")
	names.AddLogin("Alice")
	names.AddHome("/root")
	names.AddHome("/data/people/carol")
	names.Learn(text)
	return names.Text(text)
}

var nameCases = map[string]string{
	"ssh Alice@db1.corp.example, then db1 and db2.corp.example.": "ssh user-1@host-1, then host-1 and host-2.",
	"vm1 vm10 vm1.lan.example target-vm1.hgrm":                   "host-1 vm10 host-2 target-host-1.hgrm",
	"dial tcp 10.1.2.3:7000 from [2001:db8::1]:5: refused":       "dial tcp host-1:7000 from [host-2]:5: refused",
	"connect to host zeus port 22; redis://hera:6379":            "connect to host host-1 port 22; redis://host-2:6379",
	"/home/Bob and /Users/Alice for Bob":                         "/home/user-1 and /Users/user-2 for user-1",
	"/data/people/carol in _data_people_carol_x, /root":          "/home/user-1 in _home_user-1_x, /home/user-2",
	"ssh deploy@{host} true":                                     "ssh user-1@{host} true",
	"root@a, host etcd: raftmark:7000":                           "user-1@host-1, host host-2: host-3:7000",
	"postgres://dave:REDACTED@hera/db":                           "postgres://user-1:REDACTED@host-1/db",
	"the hosts local, a, 7 are one, a fault":                     "the hosts local, host-1, host-2 are one, a fault",
	"raftmark@raftmark":                                          "user-1@host-1",
	"VM1 is vm1, DB1.Corp.Example is not Kill":                   "host-1 is host-1, host-2 is not Kill",
	"grafana=https://grafana.acme.net/d/x, http://wiki":          "grafana=https://host-1/d/x, http://host-2",
	"host-1 is not vm1":                                          "host-1 is not host-2",
}

func TestNamesGetStandIns(t *testing.T) {
	for text, want := range nameCases {
		if got := anonymized(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
		if again := anonymized(want); again != want {
			t.Errorf("%q: a second pass made it %q", want, again)
		}
	}
}

func TestNamesLeaveOtherTextAlone(t *testing.T) {
	for _, text := range []string{
		"raftmark bench --system etcd: a leader-kill took 7 ms at 7:30:00, the root cause",
		"127.0.0.1:7000 [::1]:7000 0.0.0.0 localhost:80",
		"version 24.3.2.23, etcd:3.5, etcd://x, example.org/m@v1.2.3, image@sha256:ab, main.go:123",
		"https://github.com/raftmark/raftmark http://localhost/x http://{{client}}/v3",
		"{{dir}}/root /root-ca.pem /mnt/root std::bad",
	} {
		if got := anonymized(text); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}

func TestCommandsAreReplacedAsAWhole(t *testing.T) {
	names := redact.NewNames()
	for _, command := range []string{"true", "ssh -J jump", `ssh -J jump -l bob {host} "stop {port}"`} {
		names.AddCommand(command)
	}

	for text, want := range map[string]string{
		`ssh -J jump -l bob db1 "stop 6379": exit status 1`: "REDACTED: exit status 1",
		`1,"ssh -J jump -l bob '::1' ""stop 1"": failed",2`: `1,"REDACTED: failed",2`,
		"durable: true": "durable: true",
	} {
		if got := names.Text(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// A stand-in must not change the syntax of a JSON, CSV or YAML file.
func FuzzNamesKeepDelimiters(f *testing.F) {
	for text := range nameCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := anonymized(text)
		for _, delimiter := range []string{`"`, "'", ",", "\n", " ", `\`} {
			if strings.Count(got, delimiter) != strings.Count(text, delimiter) {
				t.Errorf("%q became %q", text, got)
			}
		}
	})
}
