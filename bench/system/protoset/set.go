package protoset

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Set is a valid descriptor set. It is safe for concurrent use.
type Set struct {
	types   *dynamicpb.Types
	methods []protoreflect.MethodDescriptor
}

// Parse reads a FileDescriptorSet in the binary format.
func Parse(raw []byte) (*Set, error) { return parse(raw, proto.Unmarshal) }

// ParseText reads a FileDescriptorSet in the text format.
func ParseText(raw []byte) (*Set, error) { return parse(raw, prototext.Unmarshal) }

func parse(raw []byte, unmarshal func([]byte, proto.Message) error) (*Set, error) {
	var described descriptorpb.FileDescriptorSet
	if err := unmarshal(raw, &described); err != nil {
		return nil, err
	}

	files, err := protodesc.NewFiles(&described)
	if err != nil {
		return nil, err
	}
	return &Set{types: dynamicpb.NewTypes(files), methods: methodsOf(files)}, nil
}

func methodsOf(files *protoregistry.Files) (all []protoreflect.MethodDescriptor) {
	for file := range files.RangeFiles {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				all = append(all, methods.Get(j))
			}
		}
	}
	return all
}

// Method returns the unary method with a name such as etcdserverpb.KV/Put.
func (s *Set) Method(name string) (*Method, error) {
	var unary []string
	for _, m := range s.methods {
		own := string(m.Parent().FullName()) + "/" + string(m.Name())
		streams := m.IsStreamingClient() || m.IsStreamingServer()
		switch {
		case own == name && streams:
			return nil, fmt.Errorf("%.80q is a streaming method, want a unary one", name)
		case own == name:
			return &Method{Path: "/" + name, descriptor: m, types: s.types}, nil
		case !streams:
			unary = append(unary, own)
		}
	}

	if len(unary) == 0 {
		return nil, fmt.Errorf("unknown method %.80q: the descriptor set has no unary method", name)
	}
	slices.Sort(unary)
	return nil, fmt.Errorf("unknown method %.80q, want one of %.400s", name, strings.Join(unary, ", "))
}

// Method is a unary gRPC method.
type Method struct {
	// Path is the HTTP/2 path, such as /etcdserverpb.KV/Put.
	Path string

	descriptor protoreflect.MethodDescriptor
	types      *dynamicpb.Types
}

// EncodeRequest converts a request from JSON. An empty body is a message without fields.
func (m *Method) EncodeRequest(body string) ([]byte, error) {
	message := dynamicpb.NewMessage(m.descriptor.Input())
	if body != "" {
		options := protojson.UnmarshalOptions{Resolver: m.types, AllowPartial: true} // the server checks required fields
		if err := options.Unmarshal([]byte(body), message); err != nil {
			return nil, fmt.Errorf("the body is not a valid %s: %w", m.descriptor.Input().FullName(), err)
		}
	}

	// The wire format is rarely longer than JSON, so the buffer need not grow.
	return proto.MarshalOptions{AllowPartial: true}.MarshalAppend(make([]byte, 0, len(body)), message)
}

// DecodeReply converts a reply to JSON, with the field names of the .proto file. It omits unknown and unset fields.
func (m *Method) DecodeReply(wire []byte) (string, error) {
	message := dynamicpb.NewMessage(m.descriptor.Output())
	options := proto.UnmarshalOptions{Resolver: m.types, AllowPartial: true, DiscardUnknown: true}
	if err := options.Unmarshal(wire, message); err != nil {
		return "", fmt.Errorf("the reply is not a valid %s: %w", m.descriptor.Output().FullName(), err)
	}
	if m.descriptor.Output().Fields().Len() == 0 { // the usual reply to a write
		return "{}", nil
	}

	text, err := protojson.MarshalOptions{Resolver: m.types, AllowPartial: true, UseProtoNames: true}.Marshal(message)
	if err != nil {
		return "", fmt.Errorf("convert the reply to JSON: %w", err)
	}

	// protojson varies its white space from build to build, which would break conditions on the body.
	var compact bytes.Buffer
	err = json.Compact(&compact, text)
	return compact.String(), err
}
