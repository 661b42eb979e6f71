package translatecmd

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Without --require-proof, the suggested command would commit the very offsets that the user refused.
func TestRetryOfRefusedGroupsKeepsThePlansOptions(t *testing.T) {
	p := &plan.Plan{
		Flow:    "a->b",
		Options: plan.Options{RequireProof: true, MaxDuplicates: 5},
		Groups:  []plan.Group{{Group: "billing", TargetGroup: "billing", Action: plan.ActionRefused}},
	}
	o := &applying.PlanFileOptions{}
	o.Files = []string{"mm2.properties"}
	want := "mm2doctor translate mm2.properties --flow a:b --require-proof --max-duplicates 5 --group billing --apply"
	if got := retryRefusedCommand(o, p); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
