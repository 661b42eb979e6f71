package confdoc

import (
	"bytes"
	"strings"
	"testing"
)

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
	root := mustParseTerraform(t, text)
	config := root.AtPath("resource", "connector_configuration")
	for key, want := range map[string]string{"topics": `a\.b`, "groups": "${expression}", "policy": "${var.p}-x"} {
		if got := config.AtPath(key).ScalarText(); got != want {
			t.Errorf("%s = %q", key, got)
		}
	}
	if f := config.Field("topics"); f.Line != 7 || f.Column != 5 || len(config.Fields) != 5 {
		t.Errorf("%d:%d, %d fields", f.Line, f.Column, len(config.Fields))
	}
	if root.AtPath("resource", "name").ScalarText() != "x" {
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
  copied = { for k, v in var.m : k => v }
  text   = <<-EOT
    a:
      b
  EOT
  last   = true
}`
	block := mustParseTerraform(t, text).AtPath("resource")
	for key, want := range map[string]string{"quoted": `${join(",", var.l)}#1`, "ref": "${var.a.b}", "choice": TerraformExpression,
		"copied": TerraformExpression, "text": "a:\n  b\n", "last": "true"} {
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
	if loop := block.AtPath("loop"); loop.AtPath("n").ScalarText() != "${v}" || loop.Field(TerraformExpression) == nil {
		t.Errorf("loop = %v", loop)
	}
	for i := 1; i < len(text); i++ {
		if _, err := ParseTerraform("f", []byte(text[:i])); err == nil {
			t.Errorf("no error when cut at %d", i)
		}
	}
}

func mustParseTerraform(t *testing.T, text string) *Node {
	t.Helper()
	root, err := ParseTerraform("f", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestTerraformErrorsQuoteNothing(t *testing.T) {
	_, err := ParseTerraform("f", []byte("locals {\n  password = \"hun\nter2 = 1\nter2 = 2\n}\n"))
	if err == nil || !strings.HasPrefix(err.Error(), "f:2:") || strings.Contains(err.Error(), "ter2") {
		t.Errorf("got %v", err)
	}
}

func TestDeepTerraformIsRefused(t *testing.T) {
	for _, opening := range []string{"[", "{a=", "f(", `"${`, "-", "!", "a?b:"} {
		_, err := ParseTerraform("f", []byte("a = "+strings.Repeat(opening, 30_000)))
		if err == nil || !strings.Contains(err.Error(), "nest too deeply") {
			t.Errorf("%s: got %v", opening, err)
		}
	}
}

func TestYAMLIsNoTerraform(t *testing.T) {
	for _, text := range []string{"kind: ConfigMap\ndata: {}\n", "provider: {{ .Values.provider }}\n"} {
		if IsTerraform([]byte(text)) {
			t.Errorf("%q is taken for Terraform", text)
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
		StripMarkdownFence(b)
		_, _ = ParseTerraform("f", b)
	})
}
