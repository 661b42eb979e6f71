package estates

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// breach is a way in which plain diagnose falls short of diagnose --records. Finding one takes no truth. An estate is far smaller than
// the default budget, so plain diagnose could read whatever --records does.
type breach string

const (
	passesLoss breach = "exit code 0, where --records finds lost or skipped records"
	// passesLossAmongGaps breaks no law, since markers and compaction leave the same gaps, which are read last.
	passesLossAmongGaps breach = "the same, but only in transactional or compacted topics"
	asksForRecords      breach = "advises --records, although it may read the records"
)

var allBreaches = []breach{passesLoss, passesLossAmongGaps, asksForRecords}

// codesOfLoss are those that say that records are lost or would be skipped.
var codesOfLoss = []finding.Code{
	codes.OffsetSyncRewound, codes.ReplicatedFromTheMiddle, codes.TargetLacksRecords, codes.RecordsDropped, codes.TargetAheadOfCheckpoint,
	codes.OffsetCopiedUntranslated, codes.WouldSkipRecords, codes.SyncTooOldToExtrapolate, codes.OffsetFromEarlierTopic,
}

// breachOf returns "" if a plain screen keeps both laws. It runs withRecords only where that can matter.
func breachOf(s *flows.Scenario, plain screen, withRecords func() screen) breach {
	switch {
	case s.HidesRecords:
		return ""
	case plain.exitCode == 0:
		if found := lossIn(s, withRecords()); found != "" {
			return found
		}
	}
	if shows(plain.beside(term.LabelCause, term.LabelFix, term.LabelOr, term.LabelVerify), `--records([^=]|$)`) {
		return asksForRecords
	}
	return ""
}

func lossIn(s *flows.Scenario, withRecords screen) (found breach) {
	if withRecords.report == nil {
		return ""
	}
	for _, f := range withRecords.report.Findings {
		if f.Severity != finding.Error || !slices.Contains(codesOfLoss, f.Code) {
			continue
		}
		if found = passesLossAmongGaps; !isOnlyInTopicsWithGaps(s, f) {
			return passesLoss
		}
	}
	return found
}

func isOnlyInTopicsWithGaps(s *flows.Scenario, f finding.Finding) bool {
	kinds := map[flows.TopicKind]bool{}
	for _, subject := range append(slices.Clone(f.Subjects), f.Subject) {
		for _, t := range s.Topics {
			if subject.Topic == t.Name || subject.Topic == s.Remote(t.Name) {
				kinds[t.Kind] = true
			}
		}
	}
	return len(kinds) > 0 && !kinds[flows.PlainTopic]
}

// breaches has the seeds of the estates in which a look shows each.
type breaches map[breach][]uint64

func breachesOf(results []result) breaches {
	all := breaches{}
	for _, r := range results {
		for _, b := range allBreaches {
			if slices.ContainsFunc(r.looks, func(l look) bool { return l.breach == b }) {
				all[b] = append(all[b], r.scenario.Seed)
			}
		}
	}
	return all
}

func (all breaches) String() string {
	var text strings.Builder
	fmt.Fprintln(&text, "estates  plain diagnose, against --records (seeds)")
	for _, b := range allBreaches {
		fmt.Fprintf(&text, "%7d  %s %v\n", len(all[b]), b, all[b])
	}
	return text.String()
}

// drawHiddenLoss returns a young estate with one of the causes that the offsets hardly show. Few estates of a mix have one.
func drawHiddenLoss(seed uint64) *flows.Scenario {
	causes := []string{
		"records are dropped among transactions", "records are dropped, and the offset syncs compacted",
		"the source topic is recreated, and the offset syncs compacted", "another producer has written to the target topic",
	}
	return flows.DrawWith(flows.CauseNamed(causes[seed%uint64(len(causes))]), seed)
}

// To be quick, it looks once at each estate, with MirrorMaker 2's settings. TestMeasure with -laws takes every look.
func TestPlainDiagnoseKeepsUpWithRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes minutes under the race detector")
	}
	isWanted := func(v view, m moment) bool {
		return v.input != flows.TwoAddresses && !v.isForGroup && m == moment{delay: 3 * time.Minute}
	}
	for _, c := range []struct {
		name    string
		draw    func(seed uint64) *flows.Scenario
		estates uint64
	}{
		{"the first mix", flows.Draw, 8},
		{"the second mix", flows.DrawWithPast, 10},
		{"hidden losses", drawHiddenLoss, 8},
	} {
		got := breachesOf(measure{draw: c.draw, first: 1, estates: c.estates, looking: looking{isWanted, true}}.playAll(t))
		if len(got) > 0 {
			t.Errorf("%s:\n%s", c.name, got)
		}
	}
}

func TestBreachOf(t *testing.T) {
	lossOf := func(code finding.Code, topics ...string) screen {
		s := screenOf(1, "BROKEN", nil, code)
		for _, topic := range topics {
			s.report.Findings[0].Subjects = append(s.report.Findings[0].Subjects, finding.Subject{Topic: topic})
		}
		return s
	}
	healthy := screenOf(0, "HEALTHY\nNote Not checked: the records themselves (--records)", nil)
	asking := screenOf(3, "UNKNOWN\nVerify mm2doctor diagnose mm2.properties --records", nil)
	for _, c := range []struct {
		name               string
		plain, withRecords screen
		hidesRecords       bool
		want               breach
	}{
		{"both are healthy", healthy, healthy, false, ""},
		{"a loss in a plain topic", healthy, lossOf(123, "payments", "orders"), false, passesLoss},
		{"a skip without a topic", healthy, lossOf(404), false, passesLoss},
		{"a loss among markers and compaction", healthy, lossOf(123, "payments", "profiles"), false, passesLossAmongGaps},
		{"an error that is no loss", healthy, lossOf(301, "orders"), false, ""},
		{"both find the loss", lossOf(123, "orders"), lossOf(123, "orders"), false, ""},
		{"advice to read", asking, healthy, false, asksForRecords},
		{"advice to read what is denied", asking, healthy, true, ""},
	} {
		s := flows.DrawWith(nil, 1)
		s.HidesRecords = c.hidesRecords
		if got := breachOf(s, c.plain, func() screen { return c.withRecords }); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
