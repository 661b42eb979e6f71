package snapshotfile

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type object = map[string]any

// schemaOf returns the JSON schema of a type and adds the structs it references to defs.
func schemaOf(t reflect.Type, defs object) object {
	null := object{"type": "null"}
	switch {
	case strings.HasPrefix(t.Name(), "Fact["):
		get, _ := t.MethodByName("Get")
		return object{"anyOf": []any{schemaOf(get.Type.Out(0), defs), null, object{"$ref": "#/$defs/Unknown"}}}
	case t.Kind() == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return object{"type": "string"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return object{"anyOf": []any{schemaOf(t.Elem(), defs), null}}
	case reflect.Slice, reflect.Array:
		return object{"type": []string{"array", "null"}, "items": schemaOf(t.Elem(), defs)}
	case reflect.Map:
		return object{"type": []string{"object", "null"}, "additionalProperties": schemaOf(t.Elem(), defs)}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Interface:
		return object{}
	case reflect.Struct:
		if defs[t.Name()] == nil {
			fields := object{}
			defs[t.Name()] = object{"type": "object", "properties": fields}
			for _, f := range reflect.VisibleFields(t) {
				if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
					fields[name] = schemaOf(f.Type, defs)
				}
			}
		}
		return object{"$ref": "#/$defs/" + t.Name()}
	}
	return object{"type": "integer"}
}

func TestSchemaMatchesTypes(t *testing.T) {
	const file = "../../../docs/schema/snapshot.schema.json"
	defs := object{}
	schema := schemaOf(reflect.TypeFor[snapshot.Snapshot](), defs)
	defs["Unknown"] = object{"type": "object", "required": []string{"$unknown"},
		"properties": object{"$unknown": schemaOf(reflect.TypeFor[*snapshot.UnknownReason](), defs)}}
	maps.Copy(schema, object{"$schema": "https://json-schema.org/draft/2020-12/schema", "$defs": defs,
		"title": "The bundle of mm2doctor capture; docs/schema/README.md explains its fields", "required": []string{"schemaVersion", "taken", "clusters"}})
	want, err := json.MarshalIndent(schema, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, file, append(want, '\n'))
}

// The schema is made from the types, so only a validator shows that it describes their JSON.
func TestStoredSnapshotIsValid(t *testing.T) {
	schema, err := jsonschema.NewCompiler().Compile("../../../docs/schema/snapshot.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../../fixtures/expected/codes/MM2D-302/bundle.json")
	if err != nil {
		t.Fatal(err)
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err := cmp.Or(err, schema.Validate(document)); err != nil {
		t.Error(err)
	}
}
