package apply

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestLaterDeletionOfAGroupDependsOnItsHome(t *testing.T) {
	const want = "it has no offsets and is harmless; only if billing does not live on b: delete it once the cause is fixed"
	if got := adviseLaterDeletion(&plan.Plan{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}}, "billing"); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
