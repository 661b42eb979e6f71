package obstacle

import (
	"errors"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

func TestUnreadableCluster(t *testing.T) {
	cause := &problem.Error{Code: codes.ClusterUnreachable, Cause: errors.New("connection refused"), Advice: "Check the address."}
	id := codes.ClusterUnreachable.String()
	for name, c := range map[string]struct {
		failover string
		want     outcome
		steps    int
	}{
		"the target": {"", outcome{id + "[][]?!", "connection refused"}, 0},
		"the source": {"run --source-lost", outcome{id + "[][]?!", "run --source-lost"}, 1},
	} {
		got := UnreadableCluster(aToB(), cause, c.failover)
		if c.want.check(t, name, got); len(got[0].Fix.Steps) != c.steps {
			t.Errorf("%s: steps %v", name, got[0].Fix.Steps)
		}
	}
}
