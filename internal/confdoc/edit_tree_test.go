package confdoc

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestSetField(t *testing.T) {
	for _, tc := range []struct {
		name, text, path string
		value            string
		want             string
	}{
		{"JSON in place", `{"a": "1", "b": 2}`, "a", "x\"y", `{"a": "x\"y", "b": 2}`},
		{"JSON list", `[{"name":"x"},{"name":"y"}]`, "[1]/name", "z", `[{"name":"x"},{"name":"z"}]`},
		{"JSON null", `{"a": null}`, "a", "z", `{"a": "z"}`},
		{"YAML in place", "spec:\n  a: 1 # why\n  b: 'x'\n", "spec/a", "z", "spec:\n  a: z # why\n  b: 'x'\n"},
		{"YAML keeps quotes", "spec:\n  b: 'x'\n", "spec/b", "it's", "spec:\n  b: 'it''s'\n"},
		{"YAML string that looks like a number", "spec:\n  b: x\n", "spec/b", "10", "spec:\n  b: \"10\"\n"},
		{"YAML flow", "spec: {a: 1}\n", "spec/a", "x", "spec: {a: x}\n"},
		{"YAML beside a shared map", "x: &x\n  p: 1\nspec:\n  <<: *x\n  q: 2\n", "spec/q", "z", "x: &x\n  p: 1\nspec:\n  <<: *x\n  q: z\n"},
		{"YAML, no line end", "spec:\n  a: 1", "spec/a", "x", "spec:\n  a: x"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			path := strings.Split(tc.path, "/")
			edits, err := EditsToSetField("f", []byte(tc.text), 0, path, tc.value)
			if err != nil {
				t.Fatal(err)
			}
			out, err := ApplyEdits([]byte(tc.text), edits)
			if err != nil || string(out) != tc.want {
				t.Errorf("%q, %v, want %q", out, err, tc.want)
			}
			if again, err := EditsToSetField("f", out, 0, path, tc.value); err != nil || len(again) > 0 {
				t.Errorf("a second time: %v, %v", again, err)
			}
		})
	}
}

// TestSetFieldRejectsUnsafeTargets covers aliased values, blocks and paths that do not exist.
func TestSetFieldRejectsUnsafeTargets(t *testing.T) {
	for _, tc := range []struct{ text, path string }{
		{"x: &x {p: 1}\nspec: *x\n", "spec/p"},
		{"spec:\n  p: |\n    1\n", "spec/p"},
		{"spec:\n  p: 1\n", "spec/q/r"},
		{"spec:\n  p: [1]\n", "spec/p"},
	} {
		if edits, err := EditsToSetField("f", []byte(tc.text), 0, strings.Split(tc.path, "/"), "z"); err == nil {
			t.Errorf("%q: %v", tc.text, edits)
		}
	}
}

func TestRenameField(t *testing.T) {
	for _, tc := range []struct{ text, path, want string }{
		{`{"a": 1, "b": 2, "c": 3}`, "a", `{"new": 1, "b": 2, "c": 3}`},
		{`{"a": 1, "b": 2, "c": 3}`, "c", `{"a": 1, "b": 2, "new": 3}`},
		{`{"a": 1}`, "a", `{"new": 1}`},
		{"{\n  \"a\": 1,\n  \"b\": {}\n}", "a", "{\n  \"new\": 1,\n  \"b\": {}\n}"},
		{"spec:\n  a: 1 # why\n  b: 2\n", "spec/a", "spec:\n  new: 1 # why\n  b: 2\n"},
		{"spec:\n  a: 1\n  'b': 2", "spec/b", "spec:\n  a: 1\n  'new': 2"},
		{"spec:\n- a: 1\n  b: 2\n", "spec/[0]/a", "spec:\n- new: 1\n  b: 2\n"},
		{"spec: {a: 1, b: 2}\n", "spec/b", "spec: {a: 1, new: 2}\n"},
	} {
		edits, err := EditsToRenameField("f", []byte(tc.text), 0, strings.Split(tc.path, "/"), "new")
		if err != nil {
			t.Errorf("%q: %v", tc.text, err)
			continue
		}
		if out, err := ApplyEdits([]byte(tc.text), edits); err != nil || string(out) != tc.want {
			t.Errorf("%q, %v, want %q", out, err, tc.want)
		}
	}
}

// generatedDoc is a document in one of several styles, with the paths of its maps.
type generatedDoc struct {
	text string
	maps [][]string
}

func drawTree(t *rapid.T, asJSON bool) generatedDoc {
	d := generatedDoc{}
	eol := rapid.SampledFrom([]string{"\n", "\r\n"}).Draw(t, "eol")
	var value func(depth int, path []string, indent string) (string, bool)
	fields := func(depth int, path []string, indent string, flow bool) []string {
		d.maps = append(d.maps, path)
		var out []string
		for _, k := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a", "b", "sync.group.offsets.enabled", "a->b.enabled", "é"}), 1, 3, rapid.ID[string]).Draw(t, "keys") {
			v, nested := value(depth+1, append(path[:len(path):len(path)], k), indent+"  ")
			key := k
			if asJSON {
				key = quote(k)
			}
			if nested && !flow {
				out = append(out, key+":"+v)
			} else {
				out = append(out, key+": "+v)
			}
		}
		return out
	}
	value = func(depth int, path []string, indent string) (string, bool) {
		kind := rapid.IntRange(0, 9).Draw(t, "kind")
		if depth > 2 {
			kind = kind % 6
		}
		switch {
		case asJSON && kind < 6:
			return rapid.SampledFrom([]string{`"x"`, `"a\\b"`, "1", "true", "null", `"é,}"`}).Draw(t, "scalar"), false
		case kind < 6:
			return rapid.SampledFrom([]string{"x", "'it''s'", `"a\\b"`, "1", "true # why", "", "a b#c", "|" + eol + indent + "text", "[1, 2]"}).Draw(t, "scalar"), false
		case asJSON || kind < 7 && depth > 0:
			sep := rapid.SampledFrom([]string{"", " "}).Draw(t, "blank")
			if asJSON && kind == 9 {
				sep = eol + indent
			}
			return "{" + sep + strings.Join(fieldsFlow(t, asJSON, fields(depth, path, indent, true)), ","+sepOr(sep)) + "}", false
		}
		return eol + indent + strings.Join(fields(depth, path, indent, false), eol+indent), true
	}
	if asJSON {
		d.text = "{" + strings.Join(fields(0, nil, "", true), ", ") + "}" + eol
		return d
	}
	d.text = "spec:" + eol + "  " + strings.Join(fields(0, []string{"spec"}, "  ", false), eol+"  ") + rapid.SampledFrom([]string{"", eol, eol + "# tail" + eol}).Draw(t, "tail")
	return d
}

func sepOr(s string) string {
	if s == "" {
		return " "
	}
	return s
}

// fieldsFlow removes syntax that is invalid in a YAML flow map.
func fieldsFlow(t *rapid.T, asJSON bool, in []string) []string {
	if asJSON {
		return in
	}
	out := in[:0]
	for _, f := range in {
		if strings.ContainsAny(f, "|#\n") {
			f, _, _ = strings.Cut(f, ":")
			f += ": 1"
		}
		out = append(out, f)
	}
	return out
}

func TestSetFieldIsIdempotent(t *testing.T) {
	for _, asJSON := range []bool{true, false} {
		t.Run(fmt.Sprintf("json=%v", asJSON), func(t *testing.T) {
			refused, done := 0, 0
			rapid.Check(t, func(t *rapid.T) {
				d := drawTree(t, asJSON)
				before, err := ParseJSONOrYAML("f", []byte(d.text))
				if err != nil || DetectFormat([]byte(d.text)) == FormatProperties {
					t.Skip("no document")
				}
				var paths [][]string
				before[0].Root.Walk(func(p []string, f Field) {
					if f.Value.IsScalar() {
						paths = append(paths, p)
					}
				})
				if len(paths) == 0 {
					t.Skip("no value")
				}
				path := rapid.SampledFrom(paths).Draw(t, "path")
				v := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"42", "true", "", "a: b # c"})).Draw(t, "value")
				v = strings.ToValidUTF8(v, "?")
				edits, err := EditsToSetField("f", []byte(d.text), 0, path, v)
				if err != nil {
					refused++
					return
				}
				done++
				out, err := ApplyEdits([]byte(d.text), edits)
				if err != nil {
					t.Fatal(err)
				}
				after, err := ParseJSONOrYAML("f", out)
				if err != nil {
					t.Fatalf("%v\n%s", err, out)
				}
				n := nodeAt(after[0].Root, path)
				if n == nil || n.Kind != StringNode || n.Value != v {
					t.Fatalf("%+v instead of %+v\n%s", n, v, out)
				}
				if asJSON && !json.Valid(out) {
					t.Fatalf("not JSON: %s", out)
				}
				if strings.Count(string(out), "# tail") != strings.Count(d.text, "# tail")+strings.Count(v, "# tail") {
					t.Fatalf("the comment is gone: %s", out)
				}
				before[0].Root.Walk(func(p []string, f Field) {
					if f.Value.IsScalar() && strings.Join(p, "/") != strings.Join(path, "/") {
						if g := nodeAt(after[0].Root, p); g == nil || g.Value != f.Value.Value || g.Comment != f.Value.Comment {
							t.Fatalf("%v changed: %+v\n%s", p, g, out)
						}
					}
				})
				if again, err := EditsToSetField("f", out, 0, path, v); err != nil || len(again) != 0 {
					t.Fatalf("a second time: %v %v", again, err)
				}
			})
			if done < refused {
				t.Errorf("%d made, %d refused", done, refused)
			}
		})
	}
}
