package snapshotfile

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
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
func (d descriptions) schemaOf(t reflect.Type, defs object) object {
	null := object{"type": "null"}
	switch {
	case strings.HasPrefix(t.Name(), "Fact["):
		get, _ := t.MethodByName("Get")
		return object{"anyOf": []any{d.schemaOf(get.Type.Out(0), defs), null, object{"$ref": "#/$defs/Unknown"}}}
	case t.Kind() == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return withDescription(object{"type": "string"}, d.ofType(t))
	}
	switch t.Kind() {
	case reflect.Pointer:
		return object{"anyOf": []any{d.schemaOf(t.Elem(), defs), null}}
	case reflect.Slice, reflect.Array:
		return object{"type": []string{"array", "null"}, "items": d.schemaOf(t.Elem(), defs)}
	case reflect.Map:
		return object{"type": []string{"object", "null"}, "additionalProperties": d.schemaOf(t.Elem(), defs)}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Interface:
		return object{}
	case reflect.Struct:
		if defs[t.Name()] == nil {
			fields := object{}
			defs[t.Name()] = withDescription(object{"type": "object", "properties": fields}, d.ofType(t))
			for _, f := range reflect.VisibleFields(t) {
				if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
					schema := d.schemaOf(f.Type, defs)
					ofType, _ := schema["description"].(string)
					fields[name] = withDescription(schema, strings.TrimSpace(d.ofField(t, f)+" "+ofType))
				}
			}
		}
		return object{"$ref": "#/$defs/" + t.Name()}
	}
	return object{"type": "integer"}
}

const rulesForEveryValue = "This describes schemaVersion %d. Times are milliseconds since 1970, UTC. A field that may be an Unknown is a fact: " +
	"a value is known, null is known to be absent, an Unknown has the reason why it is not known, and an omitted fact was not requested. " +
	"An unknown fact never counts as absent."

func TestSchemaMatchesTypes(t *testing.T) {
	const file = "../../../docs/schema/snapshot.schema.json"
	d, defs := readDescriptions(t, "../*.go", "../../offset/loss/*.go"), object{}
	schema := d.schemaOf(reflect.TypeFor[snapshot.Snapshot](), defs)
	defs["Unknown"] = object{"type": "object", "required": []string{"$unknown"},
		"properties": object{"$unknown": d.schemaOf(reflect.TypeFor[*snapshot.UnknownReason](), defs)}}
	maps.Copy(schema, object{"$schema": "https://json-schema.org/draft/2020-12/schema", "$defs": defs,
		"title": "The snapshot of mm2doctor capture", "description": fmt.Sprintf(rulesForEveryValue, snapshot.SchemaVersion),
		"required": []string{"schemaVersion", "taken", "clusters"}})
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
