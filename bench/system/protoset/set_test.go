package protoset

import (
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

const storeSet = `file {
	name: "kv.proto" package: "kv" syntax: "proto3"
	message_type {
		name: "Pair"
		field {name: "key" number: 1 type: TYPE_BYTES}
		field {name: "lease_id" number: 2 type: TYPE_UINT64}
		field {name: "more" number: 3 type: TYPE_MESSAGE type_name: "Pair" label: LABEL_REPEATED}
	}
	service {
		name: "Store"
		method {name: "Put" input_type: "Pair" output_type: "Pair"}
		method {name: "Watch" input_type: "Pair" output_type: "Pair" server_streaming: true}
	}
}`

func binaryStoreSet(t testing.TB) []byte {
	var set descriptorpb.FileDescriptorSet
	if err := prototext.Unmarshal([]byte(storeSet), &set); err != nil {
		t.Fatal(err)
	}

	raw, err := proto.Marshal(&set)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func TestMethodsAndMessages(t *testing.T) {
	set, err := Parse(binaryStoreSet(t))
	if err != nil {
		t.Fatal(err)
	}

	for name, want := range map[string]string{
		"kv.Store/Watch": "want a unary one",
		"Store/Put":      "want one of kv.Store/Put",
	} {
		if _, err := set.Method(name); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want an error that ends with %q", name, err, want)
		}
	}

	put, err := set.Method("kv.Store/Put")
	if err != nil {
		t.Fatal(err)
	}

	for body, want := range map[string]string{"": "", `{"key": "aw=="}`: "\x0a\x01k", `{"leaseId": 7}`: "\x10\x07"} {
		if got, err := put.EncodeRequest(body); string(got) != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", body, got, err, want)
		}
	}

	const unknownField = "\x48\x01"
	const want = `{"key":"aw==","lease_id":"7"}`
	if got, err := put.DecodeReply([]byte("\x0a\x01k\x10\x07" + unknownField)); got != want || err != nil {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func FuzzSet(f *testing.F) {
	f.Add(binaryStoreSet(f), `{"key": "aw==", "more": [{"lease_id": 1}]}`, []byte("\x0a\x01k\x1a\x02\x10\x07"))
	f.Fuzz(func(t *testing.T, descriptors []byte, body string, reply []byte) {
		set, err := Parse(descriptors)
		if err != nil {
			return
		}
		put, err := set.Method("kv.Store/Put")
		if err != nil {
			return
		}

		_, _ = put.EncodeRequest(body)
		if text, err := put.DecodeReply(reply); err == nil && !json.Valid([]byte(text)) {
			t.Errorf("got %q, want JSON", text)
		}
	})
}
