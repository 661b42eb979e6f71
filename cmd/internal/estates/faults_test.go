package estates

import (
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var triesFaults = flag.Bool("faults", false, "whether TestDeliberateFaults builds and measures each faulty diagnosis, which takes minutes")

// fault is a change to one file that makes the diagnosis worse.
type fault struct {
	name, file      string
	correct, faulty string
}

// wrongConnector needs the long run. It keeps only two of the short run's estates from healing, which is within healingLeeway.
const wrongConnector = "a fix changes the wrong connector"

// If the code of one is gone, replace it with another fault of its kind.
var deliberateFaults = []fault{
	{
		"a cause is not found", "diagnose/internal/checks/commit/group_offset_sync_disabled.go",
		"if offsetbounds.KeepsUp(row) {", "if true {",
	},
	{
		"a deadline is too short", "internal/flow/settings.go",
		"return 2*f.CheckpointRound().Ms() + DeadlineMarginMs", "return f.CheckpointRound().Ms() / 4",
	},
	{
		"a cause marks groups that it does not harm", "diagnose/internal/causes/row_cause.go",
		"own[k] = append(own[k], x)",
		"for _, row := range f.GroupPartitions { k = check.KeyOfRow(row); own[k] = append(own[k], x) }",
	},
	{
		wrongConnector, "diagnose/repair/step_config.go",
		"return ConfigStep{Connectors: f.ConnectorsUsingKey(key),", "return ConfigStep{Connectors: []string{flow.SourceConnectorClass},",
	},
	{
		"an open question exits with 0", "cmd/internal/diagnosing/options.go",
		"case r.IsInconclusive():", "case false:",
	},
}

// TestDeliberateFaults shows that the measure can fail. Without -faults, it only checks that each fault still fits the code.
func TestDeliberateFaults(t *testing.T) {
	for _, f := range deliberateFaults {
		t.Run(f.name, func(t *testing.T) {
			overlay := f.writeOverlay(t)
			if !*triesFaults {
				return
			}
			measure := exec.Command("go", "test", "-overlay", overlay, "-vet=off", "-timeout", "0", "-run", "^TestScoreHasNotFallen$")
			if f.name == wrongConnector {
				measure.Env = append(os.Environ(), "MM2DOCTOR_TEST_LONG=1")
			}
			output, _ := measure.CombinedOutput()
			if !strings.Contains(string(output), hasFallen) {
				t.Fatalf("the score does not fall:\n%s", output)
			}
			t.Logf("%s", output[strings.Index(string(output), hasFallen):strings.Index(string(output), "Compare")])
		})
	}
}

// writeOverlay returns the file for go's -overlay, so that no file of the project changes.
func (f fault) writeOverlay(t *testing.T) string {
	original, err := filepath.Abs(filepath.Join("..", "..", "..", f.file))
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile(original)
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(source), f.correct); n != 1 {
		t.Fatalf("%s has %q %d times, want once", f.file, f.correct, n)
	}
	dir := t.TempDir()
	changed, overlay := filepath.Join(dir, "changed.go"), filepath.Join(dir, "overlay.json")
	replacements, err := json.Marshal(map[string]any{"Replace": map[string]string{original: changed}})
	text := strings.Replace(string(source), f.correct, f.faulty, 1)
	if err := errors.Join(err, os.WriteFile(changed, []byte(text), 0o600), os.WriteFile(overlay, replacements, 0o600)); err != nil {
		t.Fatal(err)
	}
	return overlay
}
