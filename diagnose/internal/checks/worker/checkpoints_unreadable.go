package worker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var checkpointsUnreadable = check.Check{Code: codes.CheckpointsUnreadable}.OnFlow(findUnreadableCheckpoints)

// findUnreadableCheckpoints reports records in the checkpoints topic that are not checkpoints, and converters that
// would produce such records. MirrorMaker 2 hands raw bytes to Connect, so only ByteArrayConverter works.
func findUnreadableCheckpoints(f *flow.Flow) check.Problem {
	checkpoints := f.CheckpointSummary.OrZero()
	hasBadRecords := checkpoints.BadCount > 0
	faults := converterFaults(f)
	// In dedicated mode, a wrong converter in the file may be harmless: some releases ignore the setting if its key has
	// no prefix (KAFKA-17192).
	mayBeIgnored := f.Mode == mm2.ModeDedicated && f.Settings().Running == nil
	switch {
	case len(faults) > 0 && (hasBadRecords || !mayBeIgnored):
		return wrongConverters{flow: f, checkpoints: checkpoints, faults: faults}
	case hasBadRecords:
		return undecodableRecords{flow: f, checkpoints: checkpoints, areOld: badRecordsAreOld(checkpoints), isMended: runsWithByteArrays(f)}
	}
	return nil
}

// runsWithByteArrays reports whether every checkpoint connector is known to write readable checkpoints now.
func runsWithByteArrays(f *flow.Flow) bool {
	return !slices.ContainsFunc(f.PerConnector(flow.CheckpointConnectorClass), func(own *flow.Flow) bool {
		running := flow.ConnectorConfig(own.Settings().Running, flow.CheckpointConnectorClass)
		keepsBytes := func(key string) bool {
			entry := flow.FindConfigEntry(running, key)
			return entry != nil && mm2.EffectOfConverter(entry.Value) == mm2.KeepsBytes
		}
		return !keepsBytes(mm2.KeyKeyConverter) || !keepsBytes(mm2.KeyValueConverter)
	})
}

// converterFault is a converter setting that makes a connector's records unreadable.
type converterFault struct {
	of             *flow.Flow // one of PerConnector
	connector, key string
	entry          snapshot.ConfigEntry
	isInherited    bool // the connector has no such setting, and entry is the worker's
}

// converterFaults returns the converter settings that make records unreadable: at most one per connector, beginning
// with the checkpoint connector. It examines the running settings if they are known, and otherwise those in the file.
func converterFaults(f *flow.Flow) (out []converterFault) {
	for _, class := range []string{flow.CheckpointConnectorClass, flow.SourceConnectorClass} {
		for _, own := range f.PerConnector(class) {
			if fault := firstConverterFault(own, class); fault != nil {
				out = append(out, *fault)
			}
		}
	}
	return out
}

func firstConverterFault(f *flow.Flow, class string) *converterFault {
	own := flow.ConnectorConfig(cmp.Or(f.Settings().Running, f.Settings().Configured), class)
	if len(own) == 0 {
		return nil
	}
	for _, key := range []string{mm2.KeyKeyConverter, mm2.KeyValueConverter} {
		entry := flow.FindConfigEntry(own, key)
		isInherited := entry == nil
		if isInherited {
			entry = flow.FindConfigEntry(flow.ConnectorConfig(f.Settings().Configured, flow.WorkerComponent), key)
		}
		if entry != nil && mm2.EffectOfConverter(entry.Value) == mm2.ReencodesBytes {
			return &converterFault{f, class, key, *entry, isInherited}
		}
	}
	return nil
}

// badRecordsAreOld reports whether a valid checkpoint follows the last undecodable record in the checkpoints topic. It
// is false if any bad record is null, because consumers of the topic cannot skip a null record.
func badRecordsAreOld(c snapshot.CheckpointSummary) bool {
	if hasNullRecord(c.BadRecords) {
		return false
	}
	lastBad := c.End - 2 // if BadRecords is incomplete, assume that any record but the last may be bad
	if int64(len(c.BadRecords)) == c.BadCount {
		lastBad = c.BadRecords[len(c.BadRecords)-1].Offset
	}
	return slices.ContainsFunc(c.Newest, func(n snapshot.Checkpoint) bool { return n.Offset > lastBad })
}

// unreadableCheckpointsFinding returns a finding about undecodable records in the checkpoints topic. The caller adds
// the cause.
func unreadableCheckpointsFinding(f *flow.Flow, c snapshot.CheckpointSummary) *finding.Finding {
	fd := &finding.Finding{Consequence: "Since version 3.7.1, MirrorMaker 2 skips unreadable checkpoints on startup."}
	if hasNullRecord(c.BadRecords) {
		fd.Consequence = "Since version 3.7.1, a record with a null value makes MirrorMaker 2 start without its earlier checkpoints."
	}
	if c.BadCount > 0 {
		addBadRecordEvidence(fd, c.Topic, c.BadRecords, c.BadCount)
	}
	fd.Confirm(badRecordsCommand(f, f.Dst, "checkpoints", c.Topic, c.BadRecords))
	return fd
}

// wrongConverters lists the connectors whose converters re-encode their records.
type wrongConverters struct {
	flow        *flow.Flow
	checkpoints snapshot.CheckpointSummary // zero if the topic was not read
	faults      []converterFault
}

func (p wrongConverters) Finding() *finding.Finding {
	f, first := p.flow, p.faults[0]
	fd := unreadableCheckpointsFinding(f, p.checkpoints)
	fd.Slug = slugs.NonBytearrayConverter
	if first.isInherited {
		fd.Slug = slugs.ConverterMissing
	}
	fd.Subject = finding.Subject{
		Connector: first.of.ConnectorName(first.connector),
		File:      first.entry.File,
		Line:      first.entry.Line,
		Key:       first.key,
	}
	var causes []string
	for _, fault := range p.faults {
		causes = append(causes, fault.describe())
		fd.AddEvidence(fault.of.ConnectorName(fault.connector)+" "+fault.key, fault.entry.Value)
	}
	fd.Cause = strings.Join(causes, "; ") +
		". MirrorMaker 2 writes raw bytes, and only ByteArrayConverter leaves them unchanged"
	if c := p.checkpoints; c.BadCount > 0 {
		fd.Cause += fmt.Sprintf("; %s records of %s on %s cannot be read. Offset syncs stay readable, because the "+
			"task writes them with its own producer", finding.FormatCount(c.BadCount), c.Topic, f.Target)
	}
	if first.connector == flow.CheckpointConnectorClass {
		fd.Kind = KindFreezesAllGroups
	}
	if p.faults[len(p.faults)-1].connector == flow.SourceConnectorClass {
		fd.Severity = finding.Error
		fd.Consequence = "Keys and values of replicated records are re-encoded: consumers that fail over to " +
			f.Target + " cannot read them as they do on " + f.Source + ". " + fd.Consequence
	}
	if f.RunsOnConnect() {
		fd.Confirm(repair.ShowConnectorConfigCommand(first.of, first.connector, "key.converter and value.converter"))
	}
	return fd
}

func (c converterFault) describe() string {
	connector, class, origin := c.of.ConnectorName(c.connector), mm2.ShortClass(c.entry.Value), flow.ConfigOrigin(c.entry)
	if c.isInherited {
		return fmt.Sprintf("%s does not set %s, and the worker's is %s (%s)", connector, c.key, class, origin)
	}
	return fmt.Sprintf("%s of %s is %s (%s)", c.key, connector, class, origin)
}

func (p wrongConverters) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	wait := repair.RestartToFirstCommitMs(f)
	if repair.DeploymentMode(f) == mm2.ModeDedicated {
		text := "Remove key.converter and value.converter from the file, since MirrorMaker 2 sets ByteArrayConverter itself, or " +
			"override them for the flow. Then restart MirrorMaker 2."
		return repair.MM2Fix(text, wait, byteArrayConvertersStep(f, flow.SourceAndCheckpointConnectors...))
	}
	var steps []repair.Step
	for _, fault := range p.faults {
		steps = append(steps, repair.OnConnector(f, fault.of, byteArrayConvertersStep(fault.of, fault.connector)))
	}
	text := "Set the converters. Checkpoints are rewritten; records that were already replicated do not change."
	return repair.MM2Fix(text, wait, steps...)
}

// byteArrayConvertersStep leaves the header converter alone beside a transform. A snapshot lacks the transform's class,
// and InsertHeader fails with ByteArrayConverter. In dedicated mode, one line sets it for all connectors of the flow.
func byteArrayConvertersStep(f *flow.Flow, connectors ...string) repair.ConfigStep {
	step := repair.ConfigStep{Connectors: connectors, Values: slices.Clone(repair.ByteArrayConverterSettings)}
	reachesSource := slices.Contains(connectors, flow.SourceConnectorClass) || repair.DeploymentMode(f) == mm2.ModeDedicated
	if reachesSource && f.HasTransforms() {
		step.Values = slices.DeleteFunc(step.Values, func(v snapshot.NameValue) bool { return v.Name == mm2.KeyHeaderConverter })
	}
	return step
}

// undecodableRecords are undecodable records in the checkpoints topic that no known converter setting explains.
type undecodableRecords struct {
	flow        *flow.Flow
	checkpoints snapshot.CheckpointSummary
	areOld      bool
	isMended    bool // no converter can write more of them
}

// endsWithNextCheckpoint is false with a null record, which readers of the topic cannot skip.
func (p undecodableRecords) endsWithNextCheckpoint() bool {
	return p.isMended && !hasNullRecord(p.checkpoints.BadRecords)
}

func (p undecodableRecords) Finding() *finding.Finding {
	f, c := p.flow, p.checkpoints
	fd := unreadableCheckpointsFinding(f, c)
	if p.areOld {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause = fmt.Sprintf("%s on %s contains older records that are not checkpoints (%d); later records are "+
			"readable", c.Topic, f.Target, c.BadCount)
		fd.Consequence = "MirrorMaker 2 and Kafka's MirrorClient skip them."
		return fd
	}
	if p.endsWithNextCheckpoint() {
		fd.Cause = fmt.Sprintf("%s on %s ends with %s that cannot be read as a checkpoint. The connector's converters are right, "+
			"so they come from earlier settings or from another producer", c.Topic, f.Target, finding.CountWithNoun(int(c.BadCount), "record"))
		fd.Consequence = "MirrorMaker 2 and Kafka's MirrorClient skip them."
		if standing.JobsOf(f).Checkpoints.IsStarting { // with the new settings
			fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		}
		return fd
	}
	if inheritsConverter(f) {
		fd.Kind = KindFreezesAllGroups
	}
	fd.Cause = fmt.Sprintf("%s on %s contains %s that cannot be read as a checkpoint. Such records come from "+
		"another producer, or from a converter other than ByteArrayConverter",
		c.Topic, f.Target, finding.CountWithNoun(int(c.BadCount), "record"))
	return fd
}

func (p undecodableRecords) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	wait := repair.RestartToFirstCommitMs(f)
	if p.endsWithNextCheckpoint() {
		return repair.MM2Fix("Wait for the next checkpoint, which comes once a group has consumed further. "+
			"If more of these records come, another producer writes to the topic.", wait)
	}
	var fixes []repair.Fix
	if inheritsConverter(f) {
		text := "Set converters on the checkpoint connector. Without them it uses the worker's converters, which may write JSON."
		fixes = repair.MM2Fix(text, wait, byteArrayConvertersStep(f, flow.CheckpointConnectorClass))
	} else if f.Settings().IsUnknown() {
		text := "Set key.converter and value.converter of the checkpoint connector to " + mm2.ByteArrayConverterClass +
			", unless it has that. With the configuration or --connect-url, diagnose shows the command."
		fixes = repair.MM2Fix(text, wait)
	}
	return append(fixes, p.stopOtherProducerFix(wait)...)
}

// stopOtherProducerFix deletes the topic only for a null record. Readers skip any other, and the checkpoints in it are still of use.
func (p undecodableRecords) stopOtherProducerFix(waitMs int64) []repair.Fix {
	const text = "Stop any other producer that writes to the topic."
	stop := repair.ManualStep{
		Text:       "stop any other producer that writes to " + p.flow.CheckpointsTopic + ": only the checkpoint connector may write to it",
		Interrupts: []string{"the other producer"},
	}
	if !hasNullRecord(p.checkpoints.BadRecords) {
		return repair.MM2Fix(text+" This warning ends with the next checkpoint, once a group has consumed further.", waitMs, stop)
	}
	deleteTopic := repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep())
	return repair.MM2Fix(text+" Then delete the topic, so that MirrorMaker 2 writes new checkpoints.", waitMs, append([]repair.Step{stop}, deleteTopic...)...)
}

// inheritsConverter reports whether the checkpoint connector takes a converter from a general-purpose Connect worker.
func inheritsConverter(f *flow.Flow) bool {
	if f.Mode != mm2.ModeConnect && f.Mode != mm2.ModeMSKConnect {
		return false
	}
	isUnset := func(key string) bool { return f.Setting(flow.CheckpointConnectorClass, key).OrZero().Value == "" }
	return isUnset(mm2.KeyKeyConverter) || isUnset(mm2.KeyValueConverter)
}
