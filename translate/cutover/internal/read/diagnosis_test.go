package read

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
)

// What diagnose calls normal must not change what stops a move. An obstacle in the golden file may get a cause, but not go.
func TestObstaclesOfRecordedFlows(t *testing.T) {
	root := os.DirFS("../../../..")
	livedIn, _ := fs.Glob(root, "fixtures/recorded/snapshots/lived-in/*")
	everyday, _ := fs.Glob(root, "fixtures/recorded/snapshots/everyday/*-configuration.tar.gz")
	ofCodes, _ := fs.Glob(root, "fixtures/expected/codes/MM2D-[2-4]*/bundle.json")
	r := &Reader{}
	r.diagnosing.LoadEngineOptions = func() (engine.Options, error) { return engine.Options{}, nil }
	options, err := r.diagnosisOptions(true).LoadEngineOptions()
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	for _, file := range slices.Concat(livedIn, everyday, ofCodes) {
		s := flows.ReadSnapshot(t, file)
		s.Scope.Groups = []string{"*"} // a wave names its groups
		report, _ := engine.Run(s, options)
		obstacles, _ := obstacle.OfDiagnosis(report, true)
		var ids []string
		for _, o := range obstacles {
			ids = append(ids, fmt.Sprint(o.ID, map[bool]string{true: "(failover only)"}[o.IsFailoverOnly]))
		}
		slices.Sort(ids)
		fmt.Fprintln(&got, strings.TrimPrefix(file, "fixtures/"), slices.Compact(ids))
	}
	golden.Check(t, "testdata/diagnosis_obstacles.txt", got.Bytes())
}
