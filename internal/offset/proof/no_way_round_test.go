package proof_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The compiler keeps other packages from making a proof.Offset. This test guards the three exported ways past the checker:
// a row's offset, an earlier result made from parts, and a level written by hand.
func TestOnlyTheseFunctionsGetPastTheChecker(t *testing.T) {
	want := []string{
		"operations/doubt_offset_memory.go harmAt sets TargetOffset", // of a snapshot, which is never committed
		"plan/row.go SetOffset sets TargetOffset",
		"plan/safety.go Safeties writes a level",                     // it reads a count of that name
		"planner/actions.go refuse sets TargetOffset",                // to nil
		"planner/from_journal.go keptByJournal makes a proof.Stored", // from the row of a certified plan
		"planner/snapshot_comparisons.go setMatch sets TargetOffset", // of a snapshot, which is never committed
		"render/positions.go positionsOf sets TargetOffset",          // copied from a row
		"statefile/state.go Proof makes a proof.Stored",
	}
	var got []string
	const root = "../../../"
	visit := func(path string, _ fs.DirEntry, err error) error {
		name := strings.TrimPrefix(filepath.ToSlash(path), root+"translate/")
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/proof/") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			return err
		}
		for _, declaration := range file.Decls {
			if function, isFunction := declaration.(*ast.FuncDecl); isFunction {
				for _, way := range waysPast(function) {
					got = append(got, name+" "+function.Name.Name+" "+way)
				}
			}
		}
		return nil
	}
	if err := errors.Join(filepath.WalkDir(root+"translate", visit), filepath.WalkDir(root+"internal/offset", visit)); err != nil {
		t.Fatal(err)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func waysPast(function *ast.FuncDecl) (ways []string) {
	for node := range ast.Preorder(function) {
		switch n := node.(type) {
		case *ast.AssignStmt:
			if slices.ContainsFunc(n.Lhs, selects("TargetOffset")) {
				ways = append(ways, "sets TargetOffset")
			}
			if slices.ContainsFunc(n.Rhs, selects("Proved", "Bounded")) {
				ways = append(ways, "writes a level")
			}
		case *ast.KeyValueExpr:
			if selects("Proved", "Bounded")(n.Value) {
				ways = append(ways, "writes a level")
			}
		case *ast.CompositeLit:
			if selects("Stored")(n.Type) && len(n.Elts) > 0 {
				ways = append(ways, "makes a proof.Stored")
			}
		}
	}
	return ways
}

// selects returns a test for x.Name or *x.Name.
func selects(names ...string) func(ast.Expr) bool {
	return func(e ast.Expr) bool {
		if star, isStar := e.(*ast.StarExpr); isStar {
			e = star.X
		}
		selector, isSelector := e.(*ast.SelectorExpr)
		return isSelector && slices.Contains(names, selector.Sel.Name)
	}
}
