package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

func TestRemediesPassTheGate(t *testing.T) {
	const file = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b1:9092, b2:9092\na->b.enabled = true\n" +
		"a->b.transforms = t\na->b.transforms.t.type = org.apache.kafka.connect.transforms.InsertHeader\n"
	for _, tc := range []struct {
		key, value, wantText string
		wantSteps            int
	}{
		{"a->b.replication.factor", "2", "Do it.", 1},
		{"a->b.replication.factor", "3", "This applies only if b has at least 3 brokers. Do it.", 1},
		{"b.offset.storage.replication.factor", "5", "This applies only if b has at least 5 brokers. Do it.", 1},
		{"a->b.header.converter", mm2.ByteArrayConverterClass, "This fix is withheld: ByteArrayConverter as header.converter fails", 0},
		{"sync.group.offsets.enabled", "true", "This fix is withheld: it would set sync.group.offsets.enabled, but a->b is declared", 0},
	} {
		r := parseFiles(asFiles(file), Options{Purposes: mm2.DeclaredPurposes{"a->b": mm2.RecordsOnly}}).runRules()
		s := r.files.setups[0]
		advice := s.fixBy(newLine(s.file, tc.key, tc.value), "Do it.")[0]
		advice.isInert = true // so that only the gate can object
		fix := r.trial.fixOf(r.trial.permittedRemedy(advice, r.files.indexFlows(), "a->b"))
		if !strings.HasPrefix(fix.Text, tc.wantText) || len(fix.Steps) != tc.wantSteps {
			t.Fatalf("%s = %s: %q with %d steps", tc.key, tc.value, fix.Text, len(fix.Steps))
		}
		setsValue := func(e gate.Effect) bool { return strings.HasSuffix(tc.key, "."+e.Field) && e.Value == tc.value }
		if tc.wantSteps > 0 && !slices.ContainsFunc(fix.Steps[0].Effects, setsValue) {
			t.Errorf("%s: the effects are %v", tc.key, fix.Steps[0].Effects)
		}
	}
}
