package bugs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var versionMismatchCheck = check.Check{Code: codes.MixedMM2Generations, Granularity: finding.PerFlow, OptionalFacts: finding.LogMessages, SkipReason: contradictionUnknown, Run: findVersionMismatch, Fixes: fixByIdentifyingVersion}

// contradiction is a record that cannot have been written by the MirrorMaker 2 version that the user or the worker stated.
type contradiction struct {
	proof    *flow.VersionEvidence
	versions string
}

// findContradiction looks for recent offset syncs or checkpoints that the reported MirrorMaker 2 version cannot have written. Callers must
// ignore the result if those records predate the last task start, because MirrorMaker 2 may have been upgraded since.
func findContradiction(f *flow.Flow) (c contradiction, b mm2.VendorBuild, who string, ok bool) {
	b, who, told := f.BestReportedVersion()
	if !told {
		return c, b, who, false
	}
	gens, emits, r := b.Range.Generations(), mm2.SyncEmissionRuleSet(0), f.PossibleReleases().RecordEvidence
	for _, v := range append(b.Range.Releases(), b.Range.From) {
		emits |= mm2.SyncEmissionRuleSetOf(v.SyncEmissionRule())
	}
	linear, onePast := mm2.GenerationsOf(mm2.Gen24, mm2.Gen33), mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371)
	switch {
	case r.Before341 != nil && r.Before341.Count >= flow.MinOccurrencesToInferRelease && gens&linear == 0 && (r.Since341 == nil || r.Before341.At > r.Since341.At):
		return contradiction{r.Before341, "3.4.0 or older"}, b, who, true
	case r.Since341 != nil && r.Since341.Count >= flow.MinOccurrencesToInferRelease && gens&onePast == 0 && (r.Before341 == nil || r.Since341.At > r.Before341.At):
		return contradiction{r.Since341, "3.4.1 or newer"}, b, who, true
	case r.Since370 != nil && r.Since370.Count >= flow.MinOccurrencesToInferRelease && !emits.Has(mm2.Emission37):
		return contradiction{r.Since370, "3.7.0 or newer"}, b, who, true
	case r.Since371 != nil && r.Since371.Count >= flow.MinOccurrencesToInferRelease && !gens.Has(mm2.Gen371):
		return contradiction{r.Since371, "3.7.1 or newer"}, b, who, true
	}
	return c, b, who, false
}

// lastTaskStart returns the latest start of a source or checkpoint task in Unix milliseconds, and whether both starts are known.
func lastTaskStart(f *flow.Flow) (int64, bool) {
	a, ok := f.LastCheckpointTaskStartTime()
	b, also := f.LastSourceTaskStartTime()
	return max(a, b), ok && also
}

func contradictionUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if _, _, _, ok := findContradiction(f); !ok {
		return nil
	}
	if _, known := lastTaskStart(f); !known {
		return cmp.Or(f.Tasks().Reason(), &snapshot.UnknownReason{Code: "not-asked", Why: "the records contradict the stated version, and it is unknown whether they were written before MirrorMaker 2 last started"})
	}
	return nil
}

func findVersionMismatch(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if c, b, who, ok := findContradiction(f); ok {
		if start, known := lastTaskStart(f); known && c.proof.At > start {
			return contradictionFinding(f, c, b, who, start)
		}
	}
	if live, other := conflictingVersion(f); other != "" {
		return &finding.Finding{Slug: slugs.ClaimedVersionContradicted, Severity: finding.Warning,
			Observed:        finding.NamedValues{{Name: f.VersionOrigin(), Value: f.Model.Snap.MM2Version}, {Name: "told by MirrorMaker 2", Value: live}},
			Cause:           fmt.Sprintf("%s specifies %s, but %s", f.VersionOrigin(), f.Model.Snap.MM2Version, other),
			Consequence:     "This report uses the rules of the stated version, which differ from those of the running version.",
			ConfirmCommands: []finding.SuggestedCommand{repair.CheckpointConnectorStatusCommand(f)}}
	}
	up := f.PossibleReleases().RecordEvidence.Upgraded
	if up == nil {
		return nil
	}
	sy := f.Syncs().ValueOr(snapshot.OffsetSyncSummary{})
	return &finding.Finding{Kind: check.KindHarmless,
		Observed: finding.NamedValues{{Name: "checkpoints of 3.4.0 or older", Value: sy.Extrapolated}, {Name: "newest of them", Value: fmt.Sprintf("%s, %d -> %d (offset %d)", flow.FormatTimestamp(up.Checkpoint.Time), up.Checkpoint.Upstream, up.Checkpoint.Downstream, up.Checkpoint.Offset)},
			{Name: "checkpoints of 3.4.1 or newer", Value: sy.SyncPlusOne}, {Name: "newest of those", Value: flow.FormatTimestamp(sy.SyncPlusOneLast)}},
		Cause:           fmt.Sprintf("MirrorMaker 2 was upgraded across 3.4.1: among the groups' newest checkpoints, %d are still extrapolated from their offset sync, as in 3.4.0 and older, and %d are one past their offset sync, as in later releases; the newest of the latter was written after the former", sy.Extrapolated, sy.SyncPlusOne),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f)},
	}
}

func contradictionFinding(f *flow.Flow, c contradiction, b mm2.VendorBuild, who string, start int64) *finding.Finding {
	wrong := "a wrong " + f.VersionOrigin()
	if f.Model.Snap.MM2Version == "" {
		wrong = "version information from another time or worker"
	} else {
		who += " reports " + b.Text
	}
	return &finding.Finding{Slug: slugs.ClaimedVersionContradicted, Severity: finding.Warning,
		Observed: finding.NamedValues{{Name: "told", Value: b.Text}, {Name: "by", Value: who}, {Name: "records are of", Value: c.versions}, {Name: "newest such record", Value: flow.FormatTimestamp(c.proof.At)}, {Name: "tasks started", Value: flow.FormatTimestamp(start)}},
		Cause:    fmt.Sprintf("%s, but the newest records were written by %s: %s, written at %s, after the tasks started at %s", who, c.versions, c.proof.Description, flow.FormatTimestamp(c.proof.At), flow.FormatTimestamp(start)),
		Consequence: "A different MirrorMaker 2 than the expected one is writing this flow. Possible causes: an old process that is still running, a node that was not upgraded, or " + wrong + ". " +
			"This report assumes the stated version.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.ConsumeOffsetSyncsCommand(f)},
	}
}

func fixByIdentifyingVersion(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	step := repair.ManualStep{Text: "find the version on each node", Command: "ls libs/connect-mirror-*.jar"}
	switch f.Mode {
	case mm2.ModeConnect:
		step = repair.ManualStep{Text: "query every worker", Command: "curl -fsS " + finding.ShellQuote(cmp.Or(f.ConnectURL, "http://CONNECT:8083")+"/")}
	case mm2.ModeStrimzi:
		step = repair.ManualStep{Text: "check which image each pod runs: the tag shows the version", Command: "kubectl get pods" + repair.NamespaceFlag(f) + " -l " + finding.ShellQuote("strimzi.io/cluster="+f.StrimziResource().Name+",strimzi.io/kind=KafkaMirrorMaker2") + " -o jsonpath='{.items[*].spec.containers[*].image}'"}
	case mm2.ModeMSKConnect:
		step = repair.ManualStep{Text: "query the connector's version", Command: "aws kafkaconnect describe-connector " + repair.MSKConnectorARNFlag(f, flow.CheckpointConnectorClass) + " --query kafkaConnectVersion"}
	}
	return repair.MM2Fix("Check every node that may run this flow: the name of libs/connect-mirror-VERSION.jar, or the `Kafka version:` line in its log, shows its version. Stop any process that should not be running; otherwise diagnose again with the version you found, or without --mm2-version.", 0, step)
}

// conflictingVersion returns the version that the running MirrorMaker 2 reports, and where it was read. Both are empty unless that version
// behaves differently from the one that the user gave.
func conflictingVersion(f *flow.Flow) (live, words string) {
	names := f.ReportedVersions()
	if f.Model.Snap.MM2Version == "" || len(names) < 2 {
		return "", ""
	}
	given, err := mm2.ParseVendorBuild(names[0].Text)
	if err != nil {
		return "", ""
	}
	for _, n := range names[1:] {
		b, err := mm2.ParseVendorBuild(n.Text)
		fromLog := f.Log().Known() && n.Text == f.Log().ValueOr(snapshot.LogSummary{}).Version
		if err != nil || fromLog {
			continue // a log may predate an upgrade
		}
		if len(given.Range.Releases()) > 0 && !slices.ContainsFunc(given.Range.Releases(), func(v mm2.Version) bool {
			return b.Range.Generations().Has(v.TranslationGeneration()) && slices.ContainsFunc(b.Range.Releases(), func(w mm2.Version) bool { return w.SyncEmissionRule() == v.SyncEmissionRule() })
		}) {
			return n.Text, n.Origin
		}
	}
	return "", ""
}
