package translate_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// TestPublicAPIExposesNoOtherPackageOfTheModule checks signatures, fields, aliases, constants and variables.
func TestPublicAPIExposesNoOtherPackageOfTheModule(t *testing.T) {
	for _, dir := range []string{".", "../formatters"} {
		names, _ := filepath.Glob(dir + "/*.go")
		if len(names) == 0 {
			t.Errorf("%s has no source", dir)
		}
		for _, name := range names {
			if found := leaks(t, name, nil); !strings.HasSuffix(name, "_test.go") && found != "" {
				t.Errorf("%s exports%s", name, found)
			}
		}
	}
	const leaky = `package p; import "github.com/mm2doctor/mm2doctor/internal/x"
		type A = x.A; type B struct{ F []x.B; f x.No }; func (B) M() x.C { x.No() }; func f(x.No)`
	if got := leaks(t, "", leaky); got != " x.A x.B x.C" {
		t.Errorf("the check finds%s", got)
	}
}

func leaks(t *testing.T, name string, source any) (found string) {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, 0)
	if err != nil {
		t.Fatal(err)
	}
	isOurs := map[string]bool{}
	for _, i := range file.Imports {
		local := path.Base(strings.Trim(i.Path.Value, `"`))
		if i.Name != nil {
			local = i.Name.Name
		}
		isOurs[local] = strings.Contains(i.Path.Value, "/mm2doctor/")
	}
	ast.FileExports(file)
	ast.Inspect(file, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := s.X.(*ast.Ident); ok && isOurs[x.Name] {
				found += " " + x.Name + "." + s.Sel.Name
			}
		}
		_, isBody := n.(*ast.BlockStmt)
		return !isBody
	})
	return found
}

// TestLibraryDocExample builds the program in docs/guides/migration.md outside the module directory, where internal packages cannot be imported.
func TestLibraryDocExample(t *testing.T) {
	if !pace.IsLongRun() {
		t.Skip("it links a program; set MM2DOCTOR_TEST_LONG=1")
	}
	page, err := os.ReadFile("../docs/guides/migration.md")
	if err != nil {
		t.Fatal(err)
	}
	_, program, _ := strings.Cut(string(page), "```go\n")
	program, _, _ = strings.Cut(program, "```")
	program = strings.NewReplacer("kafka-a:9092", sourceBrokers[0], "kafka-b:9092", targetBrokers[0]).Replace(program)
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(program), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "a.orders:0=200 exact: true"
	if out, err := exec.Command("go", "run", file).CombinedOutput(); string(out) != want+"\n" || !strings.Contains(string(page), want) {
		t.Errorf("%v\n%s", err, out)
	}
}
