package residence

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Describe takes a group with an assigned home, and says where that is and whether it runs there. All commands use these words.
func (r Residence) Describe(f *flow.Flow) string {
	basis := "as declared"
	switch r.Assigned.By {
	case History:
		basis = "where cutover has moved it"
	case Drill:
		basis = "as in its last drill"
	}
	const both = "both clusters"
	home := fmt.Sprintf("its home is %s, %s", cmp.Or(r.Assigned.Home.Alias(f), both), basis)
	if r.IsAway() {
		return fmt.Sprintf("it runs on %s, but %s: this may be a drill", cmp.Or(r.Runs.Alias(f), both), home)
	}
	return home
}

// HowToAssign says how the operator settles where the group lives. A declaration does not override the history.
func (r Residence) HowToAssign() string {
	if r.Assigned.By == History {
		return "mm2doctor cutover status shows what to do"
	}
	return "declare its home under homes: in .mm2doctor.yaml"
}
