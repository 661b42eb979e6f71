package worker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var checkpointsUnreadable = check.Check{Code: codes.CheckpointsUnreadable, Granularity: finding.PerFlow, Run: findCheckpointsUnreadable, Fixes: fixConverters}

// reencodingConverters lists, by simple class name, the converters known to alter raw bytes. Unknown converters are not reported.
var reencodingConverters = []string{"JsonConverter", "StringConverter", "AvroConverter", "ProtobufConverter", "JsonSchemaConverter", "SimpleHeaderConverter"}

// converterFault is a converter setting that makes a connector's records unreadable. missing is set if the connector has no such setting
// and inherits the worker's.
type converterFault struct {
	connector, key string
	entry          snapshot.ConfigEntry
	missing        bool
}

func (c converterFault) slug() finding.Slug {
	if c.missing {
		return slugs.ConverterMissing
	}
	return slugs.NonBytearrayConverter
}

func (c converterFault) describe(f *flow.Flow) string {
	if c.missing {
		return fmt.Sprintf("%s does not set %s, and the worker's is %s (%s)", f.ConnectorName(c.connector), c.key, mm2.ShortClass(c.entry.Value), flow.ConfigOrigin(c.entry))
	}
	return fmt.Sprintf("%s of %s is %s (%s)", c.key, f.ConnectorName(c.connector), mm2.ShortClass(c.entry.Value), flow.ConfigOrigin(c.entry))
}

// converterFaults returns at most one fault per connector, the checkpoint connector's first. It prefers the running settings to the file.
func converterFaults(f *flow.Flow) []converterFault {
	var out []converterFault
	for _, connector := range []string{flow.CheckpointConnectorClass, flow.SourceConnectorClass} {
		own := flow.ConnectorConfig(f.Settings().Running, connector)
		if f.Settings().Running == nil {
			own = flow.ConnectorConfig(f.Settings().Configured, connector)
		}
		if len(own) == 0 {
			continue
		}
		for _, key := range []string{repair.KeyConverterSetting, repair.ValueConverterSetting} {
			c := converterFault{connector: connector, key: key}
			e := flow.FindConfigEntry(own, key)
			if e == nil {
				e, c.missing = flow.FindConfigEntry(flow.ConnectorConfig(f.Settings().Configured, flow.WorkerComponent), key), true
			}
			if e == nil || !slices.Contains(reencodingConverters, mm2.ShortClass(e.Value)) {
				continue
			}
			c.entry = *e
			out = append(out, c)
			break
		}
	}
	return out
}

func fixConverters(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	faults := converterFaults(f)
	if len(faults) == 0 {
		return stopOtherProducer(f)
	}
	if repair.DeploymentMode(f) == mm2.ModeDedicated {
		step := repair.RenderSteps(f, repair.ConfigStep{Connectors: flow.SourceAndCheckpointConnectors, Values: repair.ByteArrayConverterSettings})[0]
		step.Text = "remove key.converter, value.converter and header.converter, or set them to this for the flow"
		return repair.MM2Fix("Remove the converters from the file: MirrorMaker 2 sets ByteArrayConverter itself. Then restart it.", repair.RestartToFirstCommitMs(f), repair.ManualStep(step), repair.RestartStep{flow.CheckpointConnectorClass})
	}
	var steps []repair.Step
	for _, c := range faults {
		steps = append(steps, repair.ConfigStep{Connectors: []string{c.connector}, Values: repair.ByteArrayConverterSettings})
	}
	return repair.MM2Fix("Set the three converters. Checkpoints are rewritten; records that were already replicated do not change.", repair.RestartToFirstCommitMs(f), steps...)
}

// stopOtherProducer returns the fixes for undecodable checkpoints when no bad converter setting was found.
func stopOtherProducer(f *flow.Flow) []repair.Fix {
	stop := repair.ManualStep{Text: "stop any other producer that writes to " + f.CheckpointsTopic + ": only the checkpoint connector may write to it", Interrupts: []string{"the other producer"}}
	fixes := repair.MM2Fix("Stop any other producer that writes to the topic, and rebuild its checkpoints.", repair.RestartToFirstCommitMs(f),
		append([]repair.Step{stop}, repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep(f))...)...)
	if !takesWorkersConverter(f) {
		return fixes
	}
	own := repair.MM2Fix("Set converters on the checkpoint connector: it inherits the worker's, which may write JSON.",
		repair.RestartToFirstCommitMs(f), repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}, Values: repair.ByteArrayConverterSettings})
	if len(f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest) > 0 { // valid checkpoints exist, so another producer is likelier than a wrong converter
		return append(fixes, own...)
	}
	return append(own, fixes...)
}

// takesWorkersConverter reports whether the checkpoint connector inherits a converter from a general-purpose Connect worker.
func takesWorkersConverter(f *flow.Flow) bool {
	has := func(key string) bool {
		return f.Setting(flow.CheckpointConnectorClass, key).ValueOr(snapshot.ConfigEntry{}).Value != ""
	}
	return (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect) && !(has(repair.KeyConverterSetting) && has(repair.ValueConverterSetting))
}

// badRecordsAreOld reports whether a valid checkpoint follows the last undecodable record in the checkpoints topic. It is false if any bad
// record is null, because consumers of the topic cannot skip a null record.
func badRecordsAreOld(c snapshot.CheckpointSummary) bool {
	if slices.ContainsFunc(c.BadRecords, func(b snapshot.BadRecord) bool { return b.Null }) {
		return false
	}
	lastBad := c.End - 2 // if BadRecords is incomplete, assume that any record but the last may be bad
	if int64(len(c.BadRecords)) == c.BadCount {
		lastBad = c.BadRecords[len(c.BadRecords)-1].Offset
	}
	return slices.ContainsFunc(c.Newest, func(n snapshot.Checkpoint) bool { return n.Offset > lastBad })
}

func findCheckpointsUnreadable(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	c, st := f.CheckpointTopicSummary().Get()
	bad := st == snapshot.Known && c.BadCount > 0
	faults := converterFaults(f)
	if len(faults) == 0 && !bad || !bad && f.Mode == mm2.ModeDedicated && f.Settings().Running == nil {
		return nil // in dedicated mode, a bad converter in the file may be harmless: some releases ignore it if unprefixed (KAFKA-17192)
	}
	fd := &finding.Finding{
		Consequence:     "MirrorMaker 2 3.7.1 and newer skips such records on startup; a record with a null value makes it start without its checkpoint history.",
		ConfirmCommands: []finding.SuggestedCommand{badRecordsCommand(f, f.Dst, "checkpoints", c.Topic, c.BadRecords)},
	}
	if bad {
		fd.Observed = badRecordFacts(c.Topic, c.BadRecords, c.BadCount)
		fd.Cause = fmt.Sprintf("%s on %s contains records that are not checkpoints (%d): they come from another producer, or from a converter other than ByteArrayConverter", c.Topic, f.Target, c.BadCount)
	}
	if len(faults) == 0 {
		if badRecordsAreOld(c) {
			fd.Severity, fd.Kind = finding.Info, check.KindHarmless
			fd.Cause = fmt.Sprintf("%s on %s contains older records that are not checkpoints (%d); later records are readable", c.Topic, f.Target, c.BadCount)
			fd.Consequence = "MirrorMaker 2 and Kafka's MirrorClient skip them."
		}
		return fd
	}
	first := faults[0]
	fd.Slug, fd.Subject = first.slug(), finding.Subject{Connector: f.ConnectorName(first.connector), File: first.entry.File, Line: first.entry.Line, Key: first.key}
	var why []string
	for _, x := range faults {
		why = append(why, x.describe(f))
		fd.AddEvidence(f.ConnectorName(x.connector)+" "+x.key, x.entry.Value)
	}
	fd.Cause = strings.Join(why, "; ") + ": MirrorMaker 2 writes raw bytes, and only ByteArrayConverter leaves them unchanged"
	if bad {
		fd.Cause += fmt.Sprintf("; %d records of %s on %s cannot be read. Offset syncs stay readable, because the task writes them with its own producer", c.BadCount, c.Topic, f.Target)
	}
	if faults[len(faults)-1].connector == flow.SourceConnectorClass {
		fd.Severity = finding.Error
		fd.Consequence = "Keys and values of replicated records are re-encoded: consumers that fail over to " + f.Target + " cannot read them as they do on " + f.Source + ". " + fd.Consequence
	}

	if f.RunsOnConnect() {
		fd.ConfirmCommands = append(fd.ConfirmCommands, repair.ShowConnectorConfigCommand(f, first.connector, "key.converter and value.converter"))
	}
	return fd
}
