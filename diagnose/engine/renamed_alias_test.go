package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// In both snapshots, the source's alias was changed from hq to main three minutes before. This one was taken with --source hq=.
func underEarlierAlias(t *testing.T, isCompacted bool) *snapshot.Snapshot {
	s := livedIn(t, "alias-renamed-old-name")
	for each := s; isCompacted && each != nil; each = each.Previous {
		partitions := each.Flows[0].Syncs.OrZero().Partitions
		for i := range partitions {
			partitions[i].LastRewind, partitions[i].Rewinds, partitions[i].DownstreamRewinds = nil, 0, 0
		}
	}
	return s
}

func TestEarlierAliasNamesTheLiveFlow(t *testing.T) {
	for _, isCompacted := range []bool{false, true} {
		r, _ := Run(underEarlierAlias(t, isCompacted), Options{})
		faults := slices.DeleteFunc(r.Findings, func(fd finding.Finding) bool { return fd.Severity == finding.Info })
		if len(faults) != 1 || r.Summary.Verdict != finding.VerdictBroken || r.Workaround != nil {
			t.Fatalf("compacted %t: %d faults, the workaround %v: %s", isCompacted, len(faults), r.Workaround, r.Summary.Text)
		}
		fd, fix := faults[0], faults[0].Fixes[0]
		if fd.Slug != slugs.EarlierAlias || !strings.Contains(fd.Cause, "from hq to main") || !strings.Contains(fd.Cause, "hq.cdrs, hq.invoices") {
			t.Errorf("compacted %t: %s: %s", isCompacted, fd.Slug, fd.Cause)
		}
		if len(fix.Steps) > 0 || fix.NextCommand != "mm2doctor diagnose --source main=127.0.0.1:24000 --target 127.0.0.1:24010" {
			t.Errorf("compacted %t: %+v", isCompacted, fix)
		}
	}
}

func TestOffsetSyncsOfTheLiveAliasAreNotDeleted(t *testing.T) {
	f := flow.NewModel(underEarlierAlias(t, false)).Flows[0]
	again := repair.ReplicateFromStartFix(f, repair.SourcePartitionsWhere(f, []string{"cdrs"}, repair.WasReplicated))
	fix := repair.RenderFixes(f, nil, []repair.Fix{again})[0]
	if len(fix.Steps) > 0 || !strings.Contains(fix.Text, "mm2-offset-syncs.vault.internal, which main->vault uses too") {
		t.Errorf("%d steps: %s", len(fix.Steps), fix.Text)
	}
}

func TestGroupsOfAnEarlierAliasAreInQuestion(t *testing.T) {
	s := livedIn(t, "alias-renamed")
	if alias := standing.LaterAliasOf(flow.NewModel(s).Flows[0]); alias != "" {
		t.Errorf("the live flow goes on as %s", alias)
	}
	r, _ := Run(s, Options{})
	if got := outcomeOfGroup(t, r, "invoicer").Outcome; r.Summary.Verdict != finding.VerdictUnknown || got != finding.OutcomeUnknown {
		t.Errorf("verdict %s, outcome %s", r.Summary.Verdict, got)
	}
	if fd := flows.FindingOf(r, "MM2D-106"); fd.Title != "The topics of the earlier alias hq get no more records" || fd.Kind != finding.KindQuestion {
		t.Errorf("%s: %s", fd.Kind, fd.Title)
	}
}
