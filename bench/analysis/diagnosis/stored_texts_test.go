package diagnosis

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A site gets the telemetry, and result.Redact cleans only its field "error". If a new field can quote another program,
// it must clean that too.
func TestEveryTextOfTheTelemetryIsKnown(t *testing.T) {
	texts := map[string]bool{}
	seen := map[reflect.Type]bool{}
	var visit func(typ reflect.Type, field string)
	visit = func(typ reflect.Type, field string) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(typ.Elem(), field)
		case reflect.Struct:
			if seen[typ] {
				return
			}
			seen[typ] = true
			for f := range typ.Fields() {
				if f.IsExported() {
					visit(f.Type, typ.Name()+"."+f.Name)
				}
			}
		default:
			if typ == reflect.TypeFor[string]() || typ.Kind() == reflect.Interface {
				texts[field] = true
			}
		}
	}
	visit(reflect.TypeFor[Recording](), "")

	// Only explain reads the lists that have an Item, and publish takes no file of explain.
	const want = "Guidance.Advice Item.Name Limit.Source Member.Address Member.Problem Recording.Arm Scrape.Error"
	if got := strings.Join(slices.Sorted(maps.Keys(texts)), " "); got != want {
		t.Errorf("got the text fields %s, want %s", got, want)
	}
}
