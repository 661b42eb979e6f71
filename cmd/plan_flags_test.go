package cmd

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestEveryPlanFlagIsRepeatedAsGiven(t *testing.T) {
	o, c := &planningOptions{}, &cobra.Command{}
	o.planFlags().addTo(c)
	if got := o.planFlags().args(); len(got) > 0 {
		t.Errorf("the defaults are repeated as %q", got)
	}

	var given []string
	for _, f := range o.planFlags() {
		given = append(given, "--"+f.name)
		if c.Flags().Lookup(f.name).Value.Type() != "bool" {
			given = append(given, "7")
		}
	}
	if err := c.ParseFlags(given); err != nil {
		t.Fatal(err)
	}
	if got := o.planFlags().args(); !slices.Equal(got, given) {
		t.Errorf("got  %q\nwant %q", got, given)
	}
}

// Without --require-proof, the suggested command would commit the very offsets that the user refused.
func TestRetryOfRefusedGroupsKeepsThePlansOptions(t *testing.T) {
	p := &plan.Plan{
		Flow:    "a->b",
		Options: plan.Options{RequireProof: true, MaxDuplicates: 5},
		Groups:  []plan.Group{{Group: "billing", TargetGroup: "billing", Action: plan.ActionRefused}},
	}
	o := &planFileOptions{}
	o.Files = []string{"mm2.properties"}
	want := "mm2doctor translate mm2.properties --flow a:b --require-proof --max-duplicates 5 --group billing --apply"
	if got := retryRefusedCommand(o, p); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestWaveRepeatsItsReadBudget(t *testing.T) {
	o := &cutoverOptions{}
	o.ReadBudget = "10GB"
	if got, want := o.waveArgs(), []string{"--read-budget", "10GB"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
