package diagnosing

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

func TestOnlyAnExplicitFalseForbidsTheFetchAtGaps(t *testing.T) {
	for _, c := range []struct {
		args        []string
		isForbidden bool
	}{{nil, false}, {[]string{"--records"}, false}, {[]string{"--records=false"}, true}} {
		o, command := &Options{}, &cobra.Command{}
		o.AddRecordFlags(command)
		if err := command.ParseFlags(c.args); err != nil {
			t.Fatal(err)
		}
		isRepeated := slices.Contains(o.repeatArgs(), "--records=false")
		if o.forbidsRecords() != c.isForbidden || isRepeated != c.isForbidden || o.DiagnoseOptions(0).SettleDoubts == nil {
			t.Errorf("%q: forbidden %v, in the command that verifies %v", c.args, o.forbidsRecords(), isRepeated)
		}
	}
}
