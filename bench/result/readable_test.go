package result

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Every type in a result that has a pointer field needs a String method, or fmt would print an address.
func TestResultTypesDoNotPrintPointerAddresses(t *testing.T) {
	seen := map[reflect.Type]bool{reflect.TypeFor[hdrhistogram.PackedHistogram](): true}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		if seen[typ] {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			visit(typ.Elem())
		case reflect.Struct:
			for field := range typ.Fields() {
				if field.Type.Kind() == reflect.Pointer && !typ.Implements(reflect.TypeFor[fmt.Stringer]()) {
					t.Errorf("%v.%s prints as an address: add a String method to the type (see package readable)", typ, field.Name)
				}
				visit(field.Type)
			}
		}
	}

	for _, typ := range []reflect.Type{
		reflect.TypeFor[Summary](), reflect.TypeFor[Calibration](), reflect.TypeFor[Elections](),
	} {
		visit(typ)
	}
	if len(seen) < 40 {
		t.Errorf("visited %d types, want at least 40", len(seen))
	}
}

func TestQuantilesPrintAsJSONAndSupportLookup(t *testing.T) {
	minimum := 3.0
	p50 := 4.5
	maximum := 9.0
	q := Quantiles{N: 7, Min: &minimum, P50: &p50, Max: &maximum}
	if got, want := fmt.Sprint(Steady{ResponseUs: q}), `{"n":7,"min":3,"p50":4.5,"p90":null,"p95":null,"p99":null,`+
		`"p999":null,"max":9}`; !strings.Contains(got, want) {
		t.Errorf("got %s, want it to contain %s", got, want)
	}
	for _, c := range []struct {
		quantile, want float64
		ok             bool
	}{{0, 3, true}, {.5, 4.5, true}, {1, 9, true}, {.99, 0, false}, {.75, 0, false}} {
		if got, ok := q.At(c.quantile); got != c.want || ok != c.ok {
			t.Errorf("At(%v): got %v, %v, want %v, %v", c.quantile, got, ok, c.want, c.ok)
		}
	}
}
