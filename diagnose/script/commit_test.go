package script

import (
	"os"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func writeWithCommit(t *testing.T, fix *finding.Fix, commit finding.Commit) (string, finding.Commit) {
	t.Helper()
	path, err := WriteInto(".", "fix", fix.Text, fix, &commit)
	if err != nil {
		t.Fatal(err)
	}
	return path, commit
}

func TestScriptEndsWithWhatToCommit(t *testing.T) {
	path, commit := writeWithCommit(t, writeFix(t, stepOf("set", logLine("1"), logLine("-1"))), finding.Commit{
		Diff:    "a diff\n",
		Created: []finding.ConnectorFile{{Connector: "b->a.source", JSON: "{}", Secrets: []string{"ssl.key.password"}}},
		ByHand: []finding.ManualSetting{
			{Of: "source", File: "main.tf", Setting: "topics", Value: "orders"}, {Of: "checkpoint", Setting: "groups", Value: "billing"},
		},
		Removed: []finding.RemovedConnector{{Connector: "old", File: "all.json", IsFileNeeded: true}, {Connector: "older", File: "older.json"}},
	})
	out := strings.Join(strings.Fields(run(t, path, "", "DONE", "1\n")), " ")
	for _, want := range []string{"apply fix.diff", "add b-a-source.json", "placeholders: ssl.key.password", `set topics to "orders" in main.tf (source)`,
		`set groups to "billing" in whatever deploys checkpoint`, "remove old from all.json - remove older.json"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in: %s", want, out)
		}
	}
	if out := run(t, UndoPath(path), "", "DONE", "1\n-1\n"); !strings.Contains(out, "revert that commit") {
		t.Error(out)
	}
	const want = "After the script: git apply --unidiff-zero fix.diff; add b-a-source.json, with placeholders for secrets; " +
		"make the changes above in main.tf (source) and whatever deploys checkpoint; remove old from all.json; remove older.json."
	if got := CommitSummary(commit); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestDiffOfAReplacedScriptIsRemoved(t *testing.T) {
	fix := writeFix(t, stepOf("set", logLine("1"), nil))
	writeWithCommit(t, fix, finding.Commit{Diff: "a diff\n"})
	if path, _ := writeWithCommit(t, fix, finding.Commit{}); path != "fix.sh" {
		t.Fatal(path)
	}
	if _, err := os.Stat("fix.diff"); err == nil {
		t.Error("fix.diff has outlived its script")
	}
}

func TestFilesOfTheUserAreNotReplaced(t *testing.T) {
	fix := writeFix(t, stepOf("set", logLine("1"), nil))
	touch(t, "fix.diff")
	touch(t, "source.json")
	for range 2 {
		path, commit := writeWithCommit(t, fix, finding.Commit{Diff: "a diff\n", Created: []finding.ConnectorFile{{Connector: "source", JSON: "{}"}}})
		if path != "fix-2.sh" || commit.DiffPath != "fix-2.diff" || commit.Created[0].Path != "source-2.json" {
			t.Fatalf("%s: %+v", path, commit)
		}
	}
	for name, want := range map[string]string{"fix.diff": "", "source.json": "", "source-2.json": "{}", "fix-2.diff": diffHeader + "a diff\n"} {
		if got, err := os.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}
