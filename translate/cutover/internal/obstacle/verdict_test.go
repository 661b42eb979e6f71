package obstacle

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

func TestVerdict(t *testing.T) {
	var (
		shared    = cutover.Obstacle{ID: cutover.SharedTopics, IsAcceptable: true}
		unchecked = cutover.Obstacle{ID: cutover.UnknownReplication, IsAcceptable: true, IsUnknown: true}
		missing   = cutover.Obstacle{ID: cutover.MissingRecords, IsAcceptable: true}
		overwrite = cutover.Obstacle{ID: "MM2D-710", IsAcceptable: true}
		refusal   = cutover.Obstacle{ID: "MM2D-704"}
	)
	type obstacles = []cutover.Obstacle
	for name, c := range map[string]struct {
		found  obstacles
		accept string
		isLost bool
		drill  cutover.DrillStep
		want   string // the verdict, and the remaining, accepted and unavoidable obstacles
	}{
		"none":                 {want: "ready [] [] []"},
		"only unknown":         {found: obstacles{unchecked}, want: "unknown [unknown-replication] [] []"},
		"proven comes first":   {found: obstacles{unchecked, shared}, want: "not-ready [shared-topics unknown-replication] [] []"},
		"accepted":             {found: obstacles{shared}, accept: "shared-topics", want: "ready [] [shared-topics] []"},
		"not acceptable":       {found: obstacles{refusal}, accept: "MM2D-704", want: "not-ready [MM2D-704] [] []"},
		"loss in a cutover":    {found: obstacles{missing}, want: "not-ready [missing-records] [] []"},
		"loss in a failover":   {found: obstacles{missing}, isLost: true, want: "ready [] [] [missing-records]"},
		"the start of a drill": {found: obstacles{overwrite, shared}, drill: cutover.StartDrill, want: "not-ready [shared-topics] [] []"},
		"the end of a drill":   {found: obstacles{shared, refusal}, drill: cutover.EndDrill, want: "not-ready [MM2D-704] [] []"},
	} {
		s := aToB()
		s.Accept, s.From.Lost, s.Drill = words(c.accept), c.isLost, c.drill
		ready := s.NewReadiness(testwaves.Now())
		SetVerdict(s, ready, c.found)
		ids := func(all obstacles) []string { return lists.Map(all, func(o cutover.Obstacle) string { return o.ID }) }
		if got := fmt.Sprint(ready.Verdict, " ", ids(ready.Obstacles), ids(ready.Accepted), ids(ready.Unavoidable)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
