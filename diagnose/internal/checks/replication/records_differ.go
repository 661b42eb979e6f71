package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var recordsDiffer = check.Check{
	Code:        codes.RecordsDiffer,
	Granularity: finding.PerPartition,
	SplitBy:     finding.PerTopic,
	Applies:     func(_ *flow.Model, s flow.CheckSubject) bool { return offsetbounds.ContentSample(s.Row) != nil },
	SkipReason:  unreadSampleReason,
}.OnRow(findDifferingRecords)

// difference is the way in which replicas differ from their source records.
type difference string

const (
	differenceMissing    difference = "missing"
	differenceChanged    difference = "changed"
	differenceAborted    difference = "aborted"
	differenceDuplicated difference = "duplicated"
)

// recentOffsets is how close to the end of a sample a difference must be to count as still going on.
const recentOffsets = 100

func unreadSampleReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if why := offsetbounds.ContentSample(s.Row).Unread; why != "" {
		return snapshot.Undetermined("the content of the newest records was not compared: " + why)
	}
	return nil
}

// findDifferingRecords reports the worst difference that --records found among a partition's newest records, unless it
// has ended and every group has consumed past it.
func findDifferingRecords(row flow.GroupPartition) check.Problem {
	sample := offsetbounds.ContentSample(row)
	for _, p := range []differingRecords{
		{row, differenceMissing, sample.Missing},
		{row, differenceChanged, sample.Changed},
		{row, differenceAborted, sample.Aborted},
		{row, differenceDuplicated, sample.Duplicated},
	} {
		waitingGroups, _ := row.GroupsCommittedBelow(p.records.LastOffset + 1)
		isGoingOn := sample.Compared.LastOffset-p.records.LastOffset < recentOffsets
		if p.records.Count > 0 && (isGoingOn || len(waitingGroups) > 0) && !p.wereLeftBehind() {
			return p
		}
	}
	return nil
}

type differingRecords struct {
	row     flow.GroupPartition
	kind    difference
	records snapshot.SampledRecords
}

// wereLeftBehind reports whether a failover explains all the records. MM2D-123 then names the groups that lack them.
func (p differingRecords) wereLeftBehind() bool {
	missing := p.records.Count
	latestStart := p.records.LastOffset - missing + 1
	return p.kind == differenceMissing && offsetbounds.HolesOf(p.row).LeftBehind.Explain(loss.Exactly(missing), latestStart) == missing
}

// severity is Error if consumers lose records or their content, and no transform asks for that.
func (p differingRecords) severity() finding.Severity {
	fields := offsetbounds.ContentSample(p.row).ChangedFields
	losesContent := p.kind == differenceMissing || p.kind == differenceChanged && (fields.Key || fields.Value)
	switch {
	case losesContent && !p.row.SourceConnector().HasTransforms():
		return finding.Error
	case p.kind == differenceDuplicated && p.records.Count <= p.row.Flow.Model.MaxDuplicates():
		return finding.Info
	}
	return finding.Warning
}

// changedField is a field of a record, and the setting of the converter that writes it.
type changedField struct{ name, converterKey string }

func (p differingRecords) changedFields() (out []changedField) {
	add := func(isChanged bool, name, converterKey string) {
		if isChanged && p.kind == differenceChanged {
			out = append(out, changedField{name, converterKey})
		}
	}
	fields := offsetbounds.ContentSample(p.row).ChangedFields
	add(fields.Key, "key", "key.converter")
	add(fields.Value, "value", "value.converter")
	add(fields.Headers, "headers", "header.converter")
	add(fields.Timestamp, "timestamp", "")
	return out
}

// suspects returns the settings that can cause the difference, with their values where those are known.
func (p differingRecords) suspects() (out []string) {
	f := p.row.Flow
	describe := func(key string) string {
		if value := p.row.SourceConnector().Setting(flow.SourceConnectorClass, key).OrZero().Value; value != "" {
			return key + "=" + mm2.ShortClass(value)
		}
		return key
	}
	switch p.kind {
	case differenceAborted:
		return []string{"the source consumer's isolation.level, which must be read_committed"}
	case differenceDuplicated:
		return []string{"a restart, a producer retry, or a second MirrorMaker 2"}
	}
	if p.row.SourceConnector().HasTransforms() {
		out = append(out, describe(mm2.KeyTransforms))
	}
	if p.kind == differenceMissing {
		if p.row.SourceConnector().ToleratesErrors() {
			out = append(out, describe(mm2.KeyErrorsTolerance))
		}
		for _, d := range clues.CompareTopic(f, p.row.Topic).DifferencesWith(clues.RefusesRecords, clues.CompactsSooner) {
			out = append(out, "the target topic's "+d.Key+"="+d.OnTarget)
		}
		return append(out, "earlier compaction on the target", "the producer's acks and max.request.size")
	}
	for _, field := range p.changedFields() {
		if field.converterKey == "" {
			out = append(out, "the target topic's message.timestamp.type")
		} else if !p.hasByteArrayConverter(field.converterKey) {
			out = append(out, describe(field.converterKey))
		}
	}
	return append(out, "interceptor.classes")
}

func (p differingRecords) hasByteArrayConverter(key string) bool {
	return p.row.SourceConnector().Setting(flow.SourceConnectorClass, key).OrZero().Value == mm2.ByteArrayConverterClass
}

func (p differingRecords) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{Severity: p.severity(), Kind: string(p.kind)}
	var what string
	switch p.kind {
	case differenceMissing:
		what, fd.Title = "are not on "+f.Target+", although later ones are", "Records are missing on the target"
		fd.Consequence = "After a failover, consumers never receive the missing records."
	case differenceChanged:
		names := lists.Map(p.changedFields(), func(field changedField) string { return field.name })
		what, fd.Title = "arrived with a changed "+strings.Join(names, " and "),
			"Records are changed on their way to the target"
		fd.Consequence = "After a failover, consumers receive records that differ from those on " + f.Source + "."
	case differenceAborted:
		what, fd.Title = "were aborted, and are visible on "+f.Target, "Aborted records are visible on the target"
		fd.Consequence = "After a failover, read_committed consumers receive records of aborted transactions."
	case differenceDuplicated:
		what, fd.Title = "were replicated again", "Records were replicated twice"
		fd.Consequence = "Consumers on " + f.Target + " receive some records twice."
		fd.Notice = "records were replicated twice"
	}
	fd.Cause = fmt.Sprintf("in a sample of the %s newest records of %s-%d, %s %s. Check these possible causes: %s",
		finding.FormatCount(offsetbounds.ContentSample(row).Compared.Count), row.Topic, row.Part, finding.FormatCount(p.records.Count), what,
		strings.Join(p.suspects(), ", "))
	fd.AddEvidence("last source offset", p.records.LastOffset)
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "every record that differs"))
	return fd
}

func (p differingRecords) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	compare := repair.ManualStep{
		Text:    "list the records that differ",
		Command: repair.CompareTopicCommand(f, p.row.Topic, "").Command,
	}
	return repair.KafkaFix("Correct the setting that changes the records. The records on "+f.Target+" are not "+
		"repaired, so let the groups consume past the affected records on "+f.Source+". If the difference is "+
		"intended, list this finding under `ignore` in .mm2doctor.yaml, with the reason.", 0, compare)
}
