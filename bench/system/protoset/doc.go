// Package protoset converts the messages of gRPC methods between JSON and the Protocol Buffers wire format. It takes
// their types from a descriptor set, as protoc --descriptor_set_out writes it, so that no code has to be generated.
package protoset
