package confdoc

import (
	"bytes"
	"testing"
)

func TestDecode(t *testing.T) {
	for _, c := range []struct {
		name, text, want string
		wide             bool
	}{
		{"PowerShell", "\xFF\xFEa\x00=\x00\xE4\x00", "a=ä", true},
		{"the other order", "\xFE\xFF\x00a\x00=\x20\x1C", "a=\u201C", true},
		{"without a mark", "a\x00=\x00b\x00\n\x00", "a=b\n", true},
		{"a letter of two units", "\xFF\xFE\x3D\xD8\x00\xDE", "\U0001F600", true},
		{"UTF-8", "a=ä", "a=ä", false},
		{"a stray NUL", "a=b\x00c=d", "a=b\x00c=d", false},
	} {
		if got, wide := DecodeUTF16([]byte(c.text)); string(got) != c.want || wide != c.wide {
			t.Errorf("%s: %q, %v", c.name, got, wide)
		}
	}
}

func TestWithoutComments(t *testing.T) {
	for _, c := range []struct {
		text, want   string
		line, column int
	}{
		{`{"a": "http://x#y"}`, `{"a": "http://x#y"}`, 0, 0},
		{"/*/ a */{}", "        {}", 1, 1},
		{"/**/{}", "    {}", 1, 1},
		{"{}/*/", "{}   ", 1, 3},
		{"// one\n{}", "      \n{}", 1, 1},
		{"{\n \"a\": \"\\\"//\", /* b\n c */ \"d\": 1 # e\n}", "{\n \"a\": \"\\\"//\",     \n      \"d\": 1    \n}", 2, 15},
	} {
		if got, line, column := StripJSONComments([]byte(c.text)); string(got) != c.want || line != c.line || column != c.column {
			t.Errorf("%q: %q, %d:%d", c.text, got, line, column)
		}
	}
}

func TestTerraform(t *testing.T) {
	const text = `# two connectors
locals { x = 1 }
resource "aws_mskconnect_connector" "c" {
  name = "x"
  connector_configuration = {
    "tasks.max" = 2, // why
    "topics"    = "a\\.b"
    groups      = join(",", var.groups)
    "policy"    = "${var.p}-x"
    text = <<-EOT
      "topics" = "no"
    EOT
  }
}
`
	docs := ParseTerraform("f", []byte(text))
	config := docs[0].Root.AtPath("resource", "connector_configuration")
	for key, want := range map[string]string{"topics": `a\.b`, "groups": "${expression}", "policy": "${var.p}-x"} {
		if got := config.AtPath(key).ScalarText(); got != want {
			t.Errorf("%s = %q", key, got)
		}
	}
	if f := config.Field("topics"); f.Line != 7 || f.Column != 5 || len(config.Fields) != 5 {
		t.Errorf("%d:%d, %d fields", f.Line, f.Column, len(config.Fields))
	}
	if docs[0].Root.AtPath("resource", "name").ScalarText() != "x" {
		t.Error("the name is not read")
	}
}

func TestTerraformExpressions(t *testing.T) {
	const text = `resource "a" "b" {
  list   = ["x", /* y */ { n = -1 }] # why
  quoted = "${join(",", var.l)}#1"
  ref    = var.a.b
  choice = var.on ? "x" : "y"
  loop   = { for k, v in var.m : k => { n = v } }
  merged = merge(var.m, { n = 2 })
  text   = <<-EOT
    a:
      b
  EOT
  last   = true
}`
	block := ParseTerraform("f", []byte(text))[0].Root.AtPath("resource")
	for key, want := range map[string]string{"quoted": `${join(",", var.l)}#1`, "ref": "${var.a.b}", "choice": TerraformExpression,
		"loop": TerraformExpression, "text": "a:\n  b\n", "last": "true"} {
		if got := block.AtPath(key).ScalarText(); got != want {
			t.Errorf("%s = %q, want %q", key, got, want)
		}
	}
	if list := block.AtPath("list").ListItems(); len(list) != 2 || list[1].AtPath("n").ScalarText() != "-1" {
		t.Errorf("list = %v", list)
	}
	if merged := block.AtPath("merged"); merged.AtPath("n").ScalarText() != "2" || merged.Field(TerraformExpression) == nil {
		t.Errorf("merged = %v", merged)
	}
	for i := range len(text) { // a file that is cut anywhere still gives one document
		if len(ParseTerraform("f", []byte(text[:i])))+len(ParseTerraform("f", []byte(text[i:]))) != 2 {
			t.Errorf("no document when cut at %d", i)
		}
	}
}

func FuzzAsKept(f *testing.F) {
	for _, s := range []string{"\xFF\xFEa\x00", "// a\n{\"b\": /* c */ 1}", "resource \"a\" \"b\" {\n c = {\n d = <<E\n E\n }\n}", "\"\\", "", "a = [f({)]}", "```json\n{\"a\": 1}```"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if clean, _, _ := StripJSONComments(b); len(clean) != len(b) || bytes.Count(clean, []byte("\n")) != bytes.Count(b, []byte("\n")) {
			t.Error("places have moved")
		}
		DecodeUTF16(b)
		StripMarkdownFence(b)
		ParseTerraform("f", b)
	})
}
