package apply

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// The plan sets the group full to 55, and its offset changes during the wait.
func TestGroupOffsetSyncIsNotTakenForAConsumer(t *testing.T) {
	for name, c := range map[string]struct {
		found    *plan.CommittedOffset
		isActive bool
		forecast string
		isOfSync bool
	}{
		"follows an active group":     {at(70, -1, ""), true, plan.StatusRaised, true},
		"has a leader epoch":          {at(70, 3, ""), true, plan.StatusRaised, false},
		"below the plan":              {at(50, -1, ""), true, plan.StatusRaised, false},
		"group is idle on the source": {at(70, -1, ""), false, plan.StatusRaised, false},
		"sync is off":                 {at(70, -1, ""), true, plan.StatusHolds, false},
		"checkpoint is wrong":         {at(70, -1, ""), true, plan.StatusOverwritten, false},
	} {
		w, p := newFixture()
		full := &p.Groups[1]
		full.IsActiveOnSource, full.Persistence.Status = c.isActive, c.forecast
		p.SetDigest()
		options := testOptions()
		options.Sleep = func(context.Context, time.Duration) error {
			w.put("full", "classic", PartitionCommit{TopicPartition: tp("a.t", 0), CommittedOffset: *c.found})
			return nil
		}
		out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, options)
		if err != nil {
			t.Fatal(err)
		}
		g := out.Groups[1]
		namesSync, offersResume := strings.Contains(g.Fix, "leave MirrorMaker 2 running"), len(out.ResumeCommands) > 0
		if g.State != StateRefused || g.Code != codes.CommitsWithoutMembers || namesSync != c.isOfSync || offersResume == c.isOfSync {
			t.Errorf("%s: %s %s: %s; %s; %v", name, g.State, g.Code, g.Reason, g.Fix, out.ResumeCommands)
		}
	}
}
