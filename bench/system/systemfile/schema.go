package systemfile

import (
	_ "embed"
	"encoding/json"
	"maps"
	"reflect"
	"strings"
)

//go:embed starter.yaml
var starter string

// Starter returns a commented template for a new system file.
func Starter() []byte { return []byte(starter) }

type object = map[string]any

// Schema returns the JSON Schema of system files. It is derived from the types that the parser decodes into.
func Schema() ([]byte, error) {
	schema := schemaOf(reflect.TypeFor[spec]())
	schema["$schema"], schema["title"] = "https://json-schema.org/draft/2020-12/schema", "raftmark system file"
	schema["required"] = []string{"version", "name"}
	schema["oneOf"] = []object{{"required": []string{"write", "read"}}, {"required": []string{"client"}}}

	for key, bounds := range map[string]object{
		"version":     {"const": formatVersion},
		"name":        {"pattern": systemName.String()},
		"nodes":       {"minimum": 1, "maximum": nodesMax},
		"connections": {"minimum": 1, "maximum": connectionsMax},
		"ports":       {"minItems": 1, "maxItems": portsMax, "uniqueItems": true},
		"vars":        {"maxProperties": listMax, "propertyNames": object{"pattern": identifier.String()}},
	} {
		maps.Copy(schema["properties"].(object)[key].(object), bounds)
	}

	text, err := json.MarshalIndent(schema, "", "  ")
	return append(text, '\n'), err
}

func schemaOf(t reflect.Type) object {
	scalar := object{"type": []string{"string", "number", "boolean"}}
	list := object{"type": "array", "items": scalar}
	switch {
	case t == reflect.TypeFor[commandSpec]():
		return object{"anyOf": []object{{"type": "string"}, list}}
	case t == reflect.TypeFor[variable]():
		return object{"anyOf": []object{scalar, {
			"type":                 "object",
			"additionalProperties": false,
			"properties":           object{"default": scalar, "one_of": list},
		}}}
	}

	switch t.Kind() {
	case reflect.Pointer:
		return schemaOf(t.Elem())
	case reflect.Int:
		return object{"type": "integer"}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Slice:
		return object{"type": "array", "items": schemaOf(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": schemaOf(t.Elem())}
	case reflect.Struct:
		properties := object{}
		for _, f := range reflect.VisibleFields(t) {
			if key, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); key != "" {
				property := schemaOf(f.Type)
				property["description"], properties[key] = f.Tag.Get("doc"), property
			}
		}
		return object{"type": "object", "additionalProperties": false, "properties": properties}
	default:
		return scalar
	}
}
