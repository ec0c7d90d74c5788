package systemfile

import (
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/choice"
)

// A choice is a setting with a fixed set of values. Choices are case-insensitive, whereas free text keeps its case.
func TestChoicesAreCaseInsensitive(t *testing.T) {
	f, err := Parse("mine.yaml", []byte(`version: 1
name: mine
title: Mine
vars: {mode: {default: Fast, one_of: [Fast, Safe]}, label: x}
ports: [client]
start: server {{client}} {{mode}} {{label}}
form: [{http: post /Join, for: OTHERS, to: First}]
write: {http: "put /{{key | URL}}", body: "{{value}}"}
read: {http: "Get /{{key}}"}
`))
	if err != nil {
		t.Fatal(err)
	}

	vars, err := f.resolve(map[string]string{"mode": "SAFE", "label": "Big"})
	got := []string{f.spec.Title, vars["mode"], vars["label"], f.form[0].request.method, f.form[0].nodes}
	if want := "Mine Safe Big POST others"; err != nil || strings.Join(got, " ") != want {
		t.Errorf("got values %v and error %v, want %s", got, err, want)
	}
	if f, err := Load("ETCD"); err != nil || f.Name != "etcd" {
		t.Errorf("loading the built-in file etcd by the name ETCD: %v", err)
	}
}

// Each string field of a system file must either have a "choice" struct tag that lists the allowed values, or be listed
// here as free text.
func TestEveryTextKeyIsChoiceOrFreeText(t *testing.T) {
	const freeTextKeys = "address advice body ca capture caught_up cert copy definite descriptors durable env " +
		"expired features field flush_bytes follows gateway grpc headers http if install key labels leads learner " +
		"limit message metric missing name ok ordered password_env password_file path permanent ping port " +
		"ports post promise renewal requires server_name source started swapped text timeout " +
		"title tls_env tuning used user value"
	if got := strings.Join(choice.Untagged(reflect.TypeFor[spec]()), " "); got != freeTextKeys {
		t.Errorf("got keys without a choice tag:\n%s\nwant only the free-text keys:\n%s", got, freeTextKeys)
	}
}
