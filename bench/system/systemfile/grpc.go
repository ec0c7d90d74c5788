package systemfile

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/bench/system/protoset"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
)

const (
	// etcdDescriptorsName is the value of "descriptors" that selects the embedded set.
	etcdDescriptorsName = "etcd"
	descriptorsBytesMax = 16 << 20
)

//go:embed builtin/etcd.txtpb
var etcdDescriptors []byte

var grpcMethod = regexp.MustCompile(`^\w+(\.\w+)*/\w+$`)

// compiledGRPC holds a file's gRPC requests.
type compiledGRPC struct {
	gateway *expr.Expr
	rpcs    []*request
	// loadMethods returns the methods of rpcs by name. It reads the descriptor set once, so that all runs use the same.
	loadMethods func() (map[string]*protoset.Method, error)
}

// grpcKeys compiles the keys that apply to all gRPC requests.
func (c *compiler) grpcKeys() {
	c.gateway = c.condition("gateway", c.spec.Gateway, forFile)
	c.loadMethods = sync.OnceValues(c.findMethods)

	if len(c.rpcs) > 0 {
		c.check(c.spec.Descriptors != "", "descriptors", "missing, want the descriptor set for %s", c.rpcs[0].field)
	}
	c.check(c.gateway == nil || slices.ContainsFunc(c.rpcs, (*request).hasGateway), "gateway",
		"no request has both grpc and http")
}

// rpc compiles the key "grpc" of a request.
func (c *compiler) rpc(r *request, s requestSpec) {
	r.rpc = strings.TrimPrefix(strings.TrimSpace(s.GRPC), "/")
	c.rpcs = append(c.rpcs, r)

	c.check(grpcMethod.MatchString(r.rpc), r.field+".grpc",
		"%.60q, want a service and a method, such as etcdserverpb.KV/Put", s.GRPC)
	c.check(s.HTTP == "" || c.spec.Gateway != "", r.field, "has both grpc and http, which needs the key gateway")
}

// hasGateway reports whether the request has both "grpc" and "http".
func (r *request) hasGateway() bool { return r.kind == kindGRPC && r.method != "" }

// kindOf returns how a request is sent.
func (b *binding) kindOf(r *request) string {
	if b.viaGateway && r.hasGateway() {
		return kindHTTP
	}
	return r.kind
}

// readsHeaders reports whether any condition or capture uses a header of a reply.
func (f *File) readsHeaders() bool {
	for name := range f.used {
		if strings.HasPrefix(strings.TrimPrefix(name, "leader."), "header.") {
			return true
		}
	}
	return false
}

// usesGateway evaluates the key "gateway". vars override the defaults of the file's variables.
func (f *File) usesGateway(vars map[string]string) (bool, error) {
	if f.gateway == nil {
		return false, nil
	}

	all, err := f.resolve(vars)
	if err != nil {
		return false, err
	}

	uses, err := f.gateway.True(f.sample(all))
	if err != nil {
		return false, fmt.Errorf("%s: %w", f.at("gateway"), err)
	}
	return uses, nil
}

// bindGRPC chooses between gRPC and the gateway, and looks up the methods.
func (b *binding) bindGRPC(vars map[string]string) (err error) {
	b.viaGateway, err = b.usesGateway(vars)
	if err != nil || len(b.rpcs) == 0 {
		return err
	}

	b.methods, err = b.loadMethods()
	return err
}

func (f *File) findMethods() (map[string]*protoset.Method, error) {
	set, err := f.readDescriptors()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.at("descriptors"), err)
	}

	methods := map[string]*protoset.Method{}
	for _, r := range f.rpcs {
		methods[r.rpc], err = set.Method(r.rpc)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.at(r.field+".grpc"), err)
		}
	}
	return methods, nil
}

func (f *File) readDescriptors() (*protoset.Set, error) {
	name := f.spec.Descriptors
	if strings.EqualFold(name, etcdDescriptorsName) {
		return protoset.ParseText(etcdDescriptors)
	}

	raw, err := readAtMost(f.path(name), descriptorsBytesMax)
	if err != nil {
		return nil, err
	}

	set, err := protoset.Parse(raw)
	if err != nil {
		return nil, fmt.Errorf("%.80q, want the output of protoc --include_imports --descriptor_set_out: %w", name, err)
	}
	return set, nil
}
