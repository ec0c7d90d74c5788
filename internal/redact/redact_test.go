package redact

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

// In each command, «» marks what is removed.
func TestUsualForms(t *testing.T) {
	for _, marked := range []string{
		`redis-cli -p 1 -a «hunter2» shutdown`, `./stop.sh -a «'two words'»; true`, `redis-cli -a «'it'\''s'» ping`,
		`ssh h "redis-cli -a «hunter2»" && echo "done"`, `ssh h "redis-cli -a «\"two words\"» ping"`,
		`ssh h 'redis-cli -a «'\''two words'\''» ping'`, `docker exec r redis-cli -a «x»: exit status 1`,
		`tool --password «x» y`, `tool --password=«x» y`, `redis-cli --pass «x»`, `kubectl --token=«x» delete`,
		`redis-server --requirepass «x» --masterauth «y»`, `redis-cli config set masterauth «x»`,
		`REDISCLI_AUTH=«x» redis-cli`, `PGPASSWORD=«"a b"» psql`, `--stop=MYSQL_PWD=«x» y`, `redis-cli -a «$ecret»`,
		`redis-cli -u redis://me:«p@s/s»@h:1 ping`, `rediss://:«x»@h`, `redis://«x»@h`, `curl http://h/?token=«x»&y=1`,
		`curl -u me:«x» h`, `etcdctl --user='root:«a b»' get`, `curl -H "Authorization: Bearer «x»" h`,
		`curl -d '{"password": «"x"» }'`, `sshpass -p «x» ssh -p 22 h`, `mysqladmin -uroot -p«x» shutdown`,
		`ipmitool -H h -U me -P «x» power off`, `echo «x» | sudo -S reboot`, `redis-cli auth «me» «x»`,
		// No secrets:
		`redis-cli -a "$REDISCLI_AUTH" --no-auth-warning`, `redis-cli -a $(cat f)`, `tool --password-file f`,
		`rsync -a from to`, `docker ps -a -q`, `ssh://me@h:22,ssh://me@i:22`, `ssh://h:22,ssh://me@i`, `ssh -p 22 me@h`,
		`http://h:80/a@b`, `docker run -u 1000:1000 r`, `PWD=/tmp tool --bypass x`, `NOAUTH Authentication required.`,
	} {
		text := strings.NewReplacer("«", "", "»", "").Replace(marked)
		want := marked
		for strings.Contains(want, "«") {
			before, rest, _ := strings.Cut(want, "«")
			_, after, _ := strings.Cut(rest, "»")
			want = before + Mask + after
		}
		if got := New().Text(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
		if again := New().Text(want); again != want {
			t.Errorf("%s: a second pass gives %s", want, again)
		}
	}
}

func TestKnownSecrets(t *testing.T) {
	r := New("it's a/secret", "abc").WithCommands("tool --password learned").
		WithEnvironment([]string{"MY_TOKEN=from-environment", "USE_TOKEN=true", "PWD=/home/someone"})
	for text, want := range map[string]string{
		`x 'it'\''s a/secret' it%27s+a%2Fsecret`: `x 'REDACTED' REDACTED`,
		"abc abcd -abc":                          "REDACTED abcd -REDACTED",
		"wrong: learned, xfrom-environment":      "wrong: REDACTED, xREDACTED",
		"true /home/someone":                     "true /home/someone",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	args := []string{"x", "--password", "y z", "abc"}
	if got := r.Args(args); !slices.Equal(got, []string{"x", "--password", Mask, Mask}) {
		t.Errorf("got %q", got)
	}
	if err := r.Error(fmt.Errorf("abc: %w", io.EOF)); !errors.Is(err, io.EOF) || err.Error() != "REDACTED: EOF" {
		t.Errorf("got %v", err)
	}
}

func FuzzText(f *testing.F) {
	f.Add(`ssh h "redis-cli -a '`, `' -u a:\`)
	f.Add(`curl -u "a:`, `redis://:@`)
	f.Fuzz(func(t *testing.T, before, after string) {
		const secret = "made-up-Tz81kq"
		text := before + secret + after
		if got := New(secret).WithCommands(text).Text(text); strings.Contains(got, secret) {
			t.Errorf("%q became %q", text, got)
		}
	})
}
