package bugs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var versionMismatch = check.Check{
	Code:       codes.MixedMM2Generations,
	SkipReason: contradictionUnknownReason,
}.OnFlow(findVersionMismatch)

// findVersionMismatch reports evidence of more than one MirrorMaker 2 version. Releases translate offsets by different
// rules, so every other check depends on knowing which one runs.
func findVersionMismatch(f *flow.Flow) check.Problem {
	if p, ok := findContradictingRecords(f); ok {
		// Records from before the last task start prove nothing: MirrorMaker 2 may have been upgraded since.
		if start, known := lastTaskStart(f); known && p.newest.At > start {
			p.taskStart = start
			return p
		}
	}
	if p := findConflictingVersion(f); p != nil {
		return p
	}
	if f.PossibleReleases().RecordEvidence.Upgraded != nil {
		return upgradeAcross341{flow: f}
	}
	return nil
}

// findContradictingRecords looks for offset syncs or checkpoints that the reported version cannot have written.
func findContradictingRecords(f *flow.Flow) (contradictingRecords, bool) {
	stated, statedBy, isStated := f.BestReportedVersion()
	if !isStated {
		return contradictingRecords{}, false
	}
	generations := stated.Range.Generations()
	mayExtrapolate := generations&mm2.KeepsOnlyNewestSync != 0
	mayAddOne := generations&mm2.GenerationsOf(mm2.Gen341, mm2.Gen352, mm2.Gen371) != 0
	maySyncAtFlush := slices.ContainsFunc(append(stated.Range.Releases(), stated.Range.From), func(v mm2.Version) bool {
		return v.SyncEmissionRule() == mm2.Emission37
	})

	p := contradictingRecords{flow: f, stated: stated, statedBy: statedBy}
	switch seen := f.PossibleReleases().RecordEvidence; {
	case !mayExtrapolate && isConclusive(seen.Before341) && isNewer(seen.Before341, seen.Since341):
		p.newest, p.writtenBy = seen.Before341, "3.4.0 or older"
	case !mayAddOne && isConclusive(seen.Since341) && isNewer(seen.Since341, seen.Before341):
		p.newest, p.writtenBy = seen.Since341, "3.4.1 or newer"
	case !maySyncAtFlush && isConclusive(seen.Since370):
		p.newest, p.writtenBy = seen.Since370, "3.7.0 or newer"
	case !generations.Has(mm2.Gen371) && isConclusive(seen.Since371):
		p.newest, p.writtenBy = seen.Since371, "3.7.1 or newer"
	}
	return p, p.newest != nil
}

// isConclusive reports whether a sign of a MirrorMaker 2 version occurred too often to be a coincidence.
func isConclusive(e *flow.VersionEvidence) bool {
	return e != nil && e.Count >= flow.MinOccurrencesToInferRelease
}

func isNewer(e, other *flow.VersionEvidence) bool { return other == nil || e.At > other.At }

// lastTaskStart returns the latest start of a source or checkpoint task in Unix milliseconds, and whether both are known.
func lastTaskStart(f *flow.Flow) (int64, bool) {
	checkpointStart, hasCheckpointStart := f.LastCheckpointTaskStartTime()
	sourceStart, hasSourceStart := f.LastSourceTaskStartTime()
	return max(checkpointStart, sourceStart), hasCheckpointStart && hasSourceStart
}

func contradictionUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if _, ok := findContradictingRecords(s.Flow); !ok {
		return nil
	}
	if _, known := lastTaskStart(s.Flow); known {
		return nil
	}
	return cmp.Or(s.Flow.Tasks.Reason(), snapshot.NotAsked("the records contradict the stated version, and it is "+
		"unknown whether they were written before MirrorMaker 2 last started"))
}

// findConflictingVersion reports that the running MirrorMaker 2 reports a version that behaves differently from the
// version that the user specified.
func findConflictingVersion(f *flow.Flow) check.Problem {
	reported := f.ReportedVersions() // the first is the version that the user specified
	if f.Model.Snap.MM2Version == "" || len(reported) < 2 {
		return nil
	}
	given, err := mm2.ParseVendorBuild(reported[0].Text)
	if err != nil || len(given.Range.Releases()) == 0 {
		return nil
	}
	for _, r := range reported[1:] {
		if log, ok := f.Log.Value(); ok && r.Text == log.Version {
			continue // a log may predate an upgrade
		}
		if running, err := mm2.ParseVendorBuild(r.Text); err == nil && !mayBehaveAlike(given, running) {
			return conflictingVersion{flow: f, running: r.Text, origin: r.Origin}
		}
	}
	return nil
}

// mayBehaveAlike reports whether two builds may write offset syncs and translate offsets by the same rules.
func mayBehaveAlike(a, b mm2.VendorBuild) bool {
	return slices.ContainsFunc(a.Range.Releases(), func(v mm2.Version) bool {
		emitsAlike := func(w mm2.Version) bool { return w.SyncEmissionRule() == v.SyncEmissionRule() }
		return b.Range.Generations().Has(v.TranslationGeneration()) && slices.ContainsFunc(b.Range.Releases(), emitsAlike)
	})
}

// contradictingRecords are offset syncs or checkpoints that the stated version cannot have written.
type contradictingRecords struct {
	flow      *flow.Flow
	stated    mm2.VendorBuild
	statedBy  string
	newest    *flow.VersionEvidence
	writtenBy string // the versions that can have written them
	taskStart int64  // Unix ms
}

func (p contradictingRecords) Finding() *finding.Finding {
	f := p.flow
	statement, mistake := p.statedBy, "version information from another time or worker"
	if f.Model.Snap.MM2Version != "" {
		statement, mistake = p.statedBy+" reports "+p.stated.Text, "a wrong "+f.VersionOrigin()
	}
	writtenAt, startedAt := flow.FormatTimestamp(p.newest.At), flow.FormatTimestamp(p.taskStart)
	fd := &finding.Finding{
		Slug:     slugs.ClaimedVersionContradicted,
		Severity: finding.Warning,
		Cause: fmt.Sprintf("%s, but the newest records were written by %s: %s, written at %s, after the tasks "+
			"started at %s", statement, p.writtenBy, p.newest.Description, writtenAt, startedAt),
		Consequence: "A different MirrorMaker 2 than the expected one is writing this flow. Possible causes: an old " +
			"process that is still running, a node that was not upgraded, or " + mistake + ". This report assumes " +
			"the stated version.",
	}
	fd.AddEvidence("told", p.stated.Text)
	fd.AddEvidence("by", statement)
	fd.AddEvidence("records are of", p.writtenBy)
	fd.AddEvidence("newest such record", writtenAt)
	fd.AddEvidence("tasks started", startedAt)
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.ConsumeOffsetSyncsCommand(f))
	return fd
}

func (p contradictingRecords) Fixes(check.MergedFinding) []repair.Fix {
	return identifyVersionFix(p.flow)
}

// conflictingVersion is a version that the running MirrorMaker 2 reports and that differs from the one the user
// specified.
type conflictingVersion struct {
	flow    *flow.Flow
	running string
	origin  string // a phrase that says where it was read
}

func (p conflictingVersion) Finding() *finding.Finding {
	f, given := p.flow, p.flow.Model.Snap.MM2Version
	fd := &finding.Finding{
		Slug:        slugs.ClaimedVersionContradicted,
		Severity:    finding.Warning,
		Cause:       fmt.Sprintf("%s specifies %s, but %s", f.VersionOrigin(), given, p.origin),
		Consequence: "This report uses the rules of the stated version, which differ from those of the running version.",
	}
	fd.AddEvidence(f.VersionOrigin(), given)
	fd.AddEvidence("told by MirrorMaker 2", p.running)
	fd.Confirm(repair.CheckpointConnectorStatusCommand(f))
	return fd
}

func (p conflictingVersion) Fixes(check.MergedFinding) []repair.Fix {
	return identifyVersionFix(p.flow)
}

// upgradeAcross341 is a flow that was upgraded from 3.4.0 or older to 3.4.1 or newer. This shows in its checkpoints:
// the older ones are extrapolated from an offset sync, and the newer ones are not.
type upgradeAcross341 struct {
	check.NoFixes
	flow *flow.Flow
}

func (p upgradeAcross341) Finding() *finding.Finding {
	syncs, old := p.flow.Syncs.OrZero(), p.flow.PossibleReleases().RecordEvidence.Upgraded.Checkpoint
	fd := &finding.Finding{
		Kind: check.KindHarmless,
		Cause: fmt.Sprintf("MirrorMaker 2 was upgraded to version 3.4.1 or later. Of the groups' newest checkpoints, "+
			"%d are still extrapolated, as in 3.4.0 and older. Another %d follow the rule of later versions, and the "+
			"newest of these was written after the extrapolated ones",
			syncs.Extrapolated, syncs.SyncPlusOne),
	}
	fd.AddEvidence("checkpoints of 3.4.0 or older", syncs.Extrapolated)
	fd.AddEvidence("newest of them",
		fmt.Sprintf("%s, %d -> %d (offset %d)", flow.FormatTimestamp(old.Time), old.Upstream, old.Downstream, old.Offset))
	fd.AddEvidence("checkpoints of 3.4.1 or newer", syncs.SyncPlusOne)
	fd.AddEvidence("newest of those", flow.FormatTimestamp(syncs.SyncPlusOneLast))
	fd.Confirm(repair.ConsumeCheckpointsCommand(p.flow))
	return fd
}

func identifyVersionFix(f *flow.Flow) []repair.Fix {
	var step repair.ManualStep
	switch f.Mode {
	case mm2.ModeConnect:
		step.Text = "query every worker"
		step.Command = repair.CurlWorkerCommand(f, "", "/")
	case mm2.ModeStrimzi:
		labels := "strimzi.io/cluster=" + f.StrimziResource().Name + ",strimzi.io/kind=KafkaMirrorMaker2"
		step.Text = "check which image each pod runs: the tag shows the version"
		step.Command = "kubectl get pods" + repair.NamespaceFlag(f) + " -l " + finding.ShellQuote(labels) +
			" -o jsonpath='{.items[*].spec.containers[*].image}'"
	case mm2.ModeMSKConnect:
		step.Text = "query the connector's version"
		step.Command = repair.MSKConnectorCommand(f, "describe-connector", flow.CheckpointConnectorClass) +
			" --query kafkaConnectVersion"
	default:
		step.Text = "find the version on each node"
		step.Command = "ls libs/connect-mirror-*.jar"
	}
	text := "Check every node that may run this flow: the name of libs/connect-mirror-VERSION.jar, or the `Kafka " +
		"version:` line in its log, shows its version. Stop any process that should not be running; otherwise " +
		"diagnose again with the version you found, or without --mm2-version."
	return []repair.Fix{{Text: text, Steps: []repair.Step{step}, Effects: repair.OnFlow(gate.Stop, f)}}
}
