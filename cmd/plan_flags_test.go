package cmd

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
)

func TestEveryPlanFlagIsRepeatedAsGiven(t *testing.T) {
	o, c := &planning.Options{}, &cobra.Command{}
	o.PlanFlags().AddTo(c)
	if got := o.PlanFlags().Args(); len(got) > 0 {
		t.Errorf("the defaults are repeated as %q", got)
	}

	var given []string
	for _, f := range o.PlanFlags() {
		given = append(given, "--"+f.Name)
		if c.Flags().Lookup(f.Name).Value.Type() != "bool" {
			given = append(given, "7000")
		}
	}
	if err := c.ParseFlags(given); err != nil {
		t.Fatal(err)
	}
	if got := o.PlanFlags().Args(); !slices.Equal(got, given) {
		t.Errorf("got  %q\nwant %q", got, given)
	}
}
