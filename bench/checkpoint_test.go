package bench

import (
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/capacity"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/inproc"
	"github.com/raftmark/raftmark/bench/internal/operational"
	"github.com/raftmark/raftmark/bench/internal/saturation"
	"github.com/raftmark/raftmark/bench/internal/transports"
	"github.com/raftmark/raftmark/bench/internal/trials"
)

// A checkpoint cannot hold an error, a connection or the like. A field that is not a measurement needs the tag
// `memento:"-"`.
func TestEveryKindWithABudgetAccumulatesOnlyData(t *testing.T) {
	seen := map[reflect.Type]bool{
		reflect.TypeFor[experiment.Experiment](): true,
		reflect.TypeFor[experiment.Progress]():   true,
		reflect.TypeFor[hostwatch.Meter]():       true,
		reflect.TypeFor[any]():                   true,
	}

	var walk func(path string, of reflect.Type)
	walk = func(path string, of reflect.Type) {
		if seen[of] {
			return
		}
		seen[of] = true
		switch of.Kind() {
		case reflect.Interface, reflect.UnsafePointer:
			t.Errorf("%s is a %s", path, of)
		case reflect.Map:
			walk(path, of.Key())
			walk(path, of.Elem())
		case reflect.Pointer, reflect.Slice, reflect.Array:
			walk(path, of.Elem())
		case reflect.Struct:
			for i := range of.NumField() {
				if f := of.Field(i); f.Tag.Get("memento") != "-" {
					walk(path+"."+f.Name, f.Type)
				}
			}
		default:
		}
	}

	for _, k := range []kind{
		&trials.Kind{}, &inproc.Kind{}, &transports.Kind{}, &saturation.Kind{}, &operational.Kind{}, &capacity.Kind{},
	} {
		walk(reflect.TypeOf(k).String(), reflect.TypeOf(k))
	}
}
