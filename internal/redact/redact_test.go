package redact

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unmark takes a text whose secrets are enclosed in «». It returns the text without the «», and the text with the
// secrets masked.
func unmark(markedText string) (text, want string) {
	text = strings.NewReplacer("«", "", "»", "").Replace(markedText)
	return text, regexp.MustCompile(`«[^»]*»`).ReplaceAllString(markedText, Mask)
}

// In each command, «» encloses the parts that must be redacted.
func TestCommonSecretFormsAreRedacted(t *testing.T) {
	for _, markedText := range []string{
		`redis-cli -p 1 -a «hunter2» shutdown`, `./stop.sh -a «'two words'»; true`, `redis-cli -a «'it'\''s'» ping`,
		`ssh h "redis-cli -a «hunter2»" && echo "done"`, `ssh h "redis-cli -a «\"two words\"» ping"`,
		`ssh h 'redis-cli -a «'\''two words'\''» ping'`, `docker exec r redis-cli -a «x»: exit status 1`,
		`tool --password «x» y`, `tool --password=«x» y`, `redis-cli --pass «x»`, `kubectl --token=«x» delete`,
		`redis-server --requirepass «x» --masterauth «y»`, `redis-cli config set masterauth «x»`,
		`REDISCLI_AUTH=«x» redis-cli`, `PGPASSWORD=«"a b"» psql`, `--stop=MYSQL_PWD=«x» y`, `redis-cli -a «$ecret»`,
		`redis-cli -u redis://me:«p@s/s»@h:1 ping`, `rediss://:«x»@h`, `redis://«x»@h`, `curl http://h/?token=«x»&y=1`,
		`curl -u me:«x» h`, `etcdctl --user='root:«a b»' get`, `curl -H "Authorization: Bearer «x»" h`,
		`curl -d '{"password": "«x»" }'`, `sshpass -p «x» ssh -p 22 h`, `mysqladmin -uroot -p«x» shutdown`,
		`ipmitool -H h -U me -P «x» power off`, `echo «x» | sudo -S reboot`, `redis-cli auth «me» «x»`,
		`redis-cli -u redis://default:«12345=ab»@h:1 shutdown`, `redis://default:«hun,ter2x»@h:1`, `redis://«a,b»@h`,
		`ssh://h,ssh://me:«x»@i`, `curl 'h?a=1&b=2' -u me:«x»`, `sshpass -v -P 'Key:' -p«x» ssh -p 22 h`,
		`ansible h -a 'redis-cli -a «x» shutdown'`, `ssh -a h redis-cli -a «x»`, `ssh -t test ./stop.sh -a «x»`,
		`./stop.sh -h test -a «x»`, `sudo -u ansible ./stop.sh -a «x»`, `test "$(redis-cli -a «x» ping)" = PONG`,
		`redis-cli -a «'$pw'»`, `auth=«off1ine»`, `--pass=«word»`, `db_pass=«word»`, `pass=«a,1»`,
		`--set vars.STRIPE_KEY=«x»`, `auth=plain,token=«x»`,
		`AWS_SECRET_ACCESS_KEY=«a/b+c» STRIPE_KEY=«x» y`, `curl -H 'Cookie: «a=b; c=d»' h`, `[x, --password, «y», z]`,
		`["x" "--token" "«y»"]`, `{"user":"me","apiKey":"«a\"b»","n":1}`, `body "{\"token\":\"«x»\",\"n\":1}"`,
		"a: 1\n  password: «two words»\nb: 2", `{user: me, secret_id: «x», n: 1}`, `encrypt = "«x»"`, `AUTH me «x»`,
		`CREATE USER me PASSWORD '«x»'`, `user me on ~* >«x» +@all`, `invalid token «made-up-4417»`, `h/?a=1&sig=«x»&b=2`,
		`vault operator unseal «x»`, "x --password \\\n  «y» z", "x --token «'unclosed»\nnext line",
		`{{if a}}--password «x»{{end}}`, `got «ghp_` + strings.Repeat("x", 36) + `».`, `«AKIA` + `XXXXXXXXXXXXXXXX»`,
		`«eyJtYWRlIjoidXAifQ.eyJtYWRlIjoidXAifQ.x»`, "-----BEGIN PRIVATE" + " KEY-----\n«bWFk\nZQ==»\n-----END",
		// No secrets:
		`arm password=REDACTED-1,rate=5 failed`, `vars.auth=scram,rate=5`, `--axis auth=plain,scram`,
		`key_dist=zipf keys=10 key=a`, `PUT /kv/{{key | url}}`, `{"key": "{{key}}"}`, `--max-tokens 5 --key-file f`,
		`--token {{ password | hex }} http://{{user}}:{{password}}@h`, `Authorization: Bearer {{token}}`, `auth=mtls`,
		`--enable-auth --port 1`, `read password: no such file`, `unexpected token at line 3`, `{"auth": {"on": true}}`,
		`password_env: LOGIN`, `AUTH failed: wrong user`, `commit e542daf0e542daf0e542daf0e542daf0e542daf0`, `token=`,
		`docker exec -u redis:redis r{node} redis-server`, `curl h && docker exec --user redis:redis r true`,
		`ansible {host} -a 'systemctl stop redis'`, `run: ansible 'db*' -m shell -a reboot`, `ssh -a {host} reboot`,
		`--kill=ssh -p 22 -a h reboot`, `pkill -a redis`, `test -f a -a -f b`, `ssh h [ -f a -a -f b ]`,
		`sshpass -e ssh -p 2222 h`, `redis-cli -a "$pw"`, `redis-cli -a ${pw}`, `ssh h "redis-cli -a \"$pw\""`,
		`auth=off first-pass=yes auth=on auth=no token=true token=False --auth none`,
		`redis-cli -a "$REDISCLI_AUTH" --no-auth-warning`, `redis-cli -a $(cat f)`, `tool --password-file f`,
		`rsync -a from to`, `docker ps -a -q`, `ssh://me@h:22,ssh://me@i:22`, `ssh://h:22,ssh://me@i`, `ssh -p 22 me@h`,
		`ssh://h:22/a@b`, `docker run -u 1000:1000 r`, `PWD=/tmp tool --bypass x`, `NOAUTH Authentication required.`,
	} {
		text, want := unmark(markedText)
		if got := New().Text(text); got != want {
			t.Errorf("input %s\n got %s\nwant %s", text, got, want)
		}
		if secondPass := New().Text(want); secondPass != want {
			t.Errorf("redaction is not idempotent: a second pass changed %s to %s", want, secondPass)
		}
	}
}

func TestKnownSecretValuesAreRedacted(t *testing.T) {
	r := New("it's a/secret", "abc").WithCommands("tool --password learned-1 -a redis --token raftmark").
		withEnvironment([]string{"MY_TOKEN=from-environment", "USE_TOKEN=true", "DB_PW=raftmark",
			"PWD=/home/someone", "POSTGRES_PASSWORD=postgres",
			"DATABASE_URL=pg://me:within-a-url@h", "A_KEY=first-line\nsecond-line"})
	for text, want := range map[string]string{
		`x 'it'\''s a/secret' it%27s+a%2Fsecret`: `x 'REDACTED' REDACTED`,
		"abc abcd -abc":                          "abc abcd -abc",
		"wrong: learned-1, xfrom-environment":    "wrong: REDACTED, xREDACTED",
		"redis-cli -a redis; echo redis":         "redis-cli -a REDACTED; echo redis",
		"postgres within-a-url second-line":      "postgres REDACTED REDACTED",
		"ZnJvbS1lbnZpcm9ubWVudA==":               "REDACTEDA==",
		"raftmark bench":                         "raftmark bench",
		"true /home/someone":                     "true /home/someone",
	} {
		if got := r.Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}

	args := []string{"x", "--password", "y z", "abc", "redis", "--auth", "off"}
	if got := r.Args(args); !slices.Equal(got, []string{"x", "--password", Mask, Mask, "redis", "--auth", "off"}) {
		t.Errorf("got arguments %q, want only the two secrets masked", got)
	}
	if err := r.Error(fmt.Errorf("learned-1: %w", io.EOF)); !errors.Is(err, io.EOF) || err.Error() != "REDACTED: EOF" {
		t.Errorf("got error %v, want \"REDACTED: EOF\" that wraps io.EOF", err)
	}
}

func TestShortSecretIsRedactedOnlyAsWholeCommandArgument(t *testing.T) {
	r := New().withEnvironment([]string{"REDISCLI_AUTH=1"})
	const command = `tool 127.0.0.1:35581 ? '?' "?"; ssh h "tool \"?\"" 1>f 2>&1 r1 -1 ?`
	got := r.Command(strings.ReplaceAll(command, "?", "1"))
	want := strings.ReplaceAll(command, "?", Mask)
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	const note = "leader-kill trial 1"
	if got := r.Text(note); got != note {
		t.Errorf("got %s, want %s", got, note)
	}
}

func FuzzText(f *testing.F) {
	f.Add(`ssh h "redis-cli -a '`, `' -u a:\`)
	f.Add(`curl -u "a:`, `redis://:@`)
	f.Fuzz(func(t *testing.T, prefix, suffix string) {
		const secret = "made-up-Tz81kq"
		text := prefix + secret + suffix
		if got := New(secret).WithCommands(text).Text(text); strings.Contains(got, secret) {
			t.Errorf("redacting %q returned %q, which still contains the secret", text, got)
		}
	})
}
