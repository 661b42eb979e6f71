package outcome_test

import (
	"io/fs"
	"os"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

func decideAll(t *testing.T, file string) (decisions []outcome.Decision) {
	t.Helper()
	model := flow.NewModel(flows.ReadSnapshot(t, file))
	standing.SelectGroups(model)
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			decisions = append(decisions, outcome.Decide(row))
		}
	}
	return decisions
}

func TestDecideNeedsNoCheck(t *testing.T) {
	for file, want := range map[string]finding.FailoverOutcome{
		"recorded/snapshots/outcomes/far-syncs.json":           finding.OutcomeResumes,
		"recorded/snapshots/outcomes/reads-another-topic.json": finding.OutcomeWrongTopic,
		"recorded/snapshots/outcomes/empty-copy.json":          finding.OutcomeRecordsMissing,
		"recorded/snapshots/outcomes/consumed-on-target.json":  finding.OutcomeSkipsRecords,
		"expected/codes/MM2D-205/bundle.json":                  finding.OutcomePending, // the group awaits its discovery
	} {
		worst := slices.MaxFunc(decideAll(t, "fixtures/"+file), func(a, b outcome.Decision) int {
			return outcome.Rank(a.Outcome) - outcome.Rank(b.Outcome)
		})
		if worst.Outcome != want {
			t.Errorf("%s: the worst outcome is %s, want %s", file, worst.Outcome, want)
		}
	}
}

func TestNoObjectionImprovesAnOutcome(t *testing.T) {
	files, _ := fs.Glob(os.DirFS("../.."), "fixtures/expected/codes/*/bundle.json")
	if len(files) == 0 {
		t.Fatal("no snapshots were found")
	}
	for _, file := range files {
		for _, before := range decideAll(t, file) {
			for objection := outcome.NoObjection; objection <= outcome.NoStreamsState; objection++ {
				after := before.Worsen(objection)
				isFault := after.Outcome == finding.OutcomeDuplicates || after.Resume.Stalled
				settlesDoubt := before.Outcome == finding.OutcomeUnknown && isFault
				endsStall := after.Outcome == finding.OutcomePending && before.Resume.Stalled && !after.Resume.Stalled
				if endsStall || outcome.Rank(after.Outcome) < outcome.Rank(before.Outcome) && !settlesDoubt {
					t.Errorf("%s: objection %d turns %s into %s", file, objection, before.Outcome, after.Outcome)
				}
			}
		}
	}
}
