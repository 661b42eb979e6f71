package confdoc

import (
	"strings"
	"testing"
)

func TestAddField(t *testing.T) {
	for _, c := range []struct {
		name, text, path string
		value            any
		want             string // empty if the edit is refused
	}{
		{"JSON", "{\n  \"a\": 1,\n  \"z\": 2\n}", "k", `x\.y`, "{\n  \"a\": 1,\n  \"k\": \"x\\\\.y\",\n  \"z\": 2\n}"},
		{"JSON with CRLF and tabs", "{\r\n\t\"z\": 2\r\n}\r\n", "k", "v", "{\r\n\t\"k\": \"v\",\r\n\t\"z\": 2\r\n}\r\n"},
		{"JSON on one line", `{"c": {"z": 2}}`, "c/k", "v", `{"c": {"k": "v", "z": 2}}`},
		{"YAML", "c:\n  a: 1\n  # why\n  z: 2\n", "c/k", "on", "c:\n  a: 1\n  k: \"on\"\n  # why\n  z: 2\n"},
		{"YAML's flow style", "kind: x\nc: {z: 2}\n", "c/k", true, "kind: x\nc: {k: true, z: 2}\n"},
		{"a map as the value", "c:\n  z: 2\n", "c/k", map[string]any{"n": 3}, "c:\n  k: {\"n\":3}\n  z: 2\n"},
		{"the key exists", `{"k": 1}`, "k", "v", ""},
		{"an empty map", `{"c": {}}`, "c/k", "v", ""},
		{"a map that an alias repeats", "c: &shared\n  z: 2\nd: *shared\n", "c/k", "v", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			edits, err := EditsToAddField("f", []byte(c.text), 0, strings.Split(c.path, "/"), c.value)
			if (err != nil) != (c.want == "") {
				t.Fatalf("got %v, %v", edits, err)
			}
			if got, _ := ApplyEdits([]byte(c.text), edits); err == nil && string(got) != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
