package cmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

func hasJSONOutput(outs []output) bool {
	return slices.ContainsFunc(outs, func(o output) bool { return o.format == "json" })
}

func jsonOutputs(outs []output) []output {
	return slices.DeleteFunc(slices.Clone(outs), func(o output) bool { return o.format != "json" })
}

// reportPlanFailure handles an error that prevented planning, such as an unreachable cluster. With -o json it still prints a plan that
// holds the error as a finding. That plan has no digest (checksum), so it cannot be applied.
func (o *translateOptions) reportPlanFailure(ctx context.Context, m *planResult, outs []output, err error) error {
	if ctx.Err() != nil || exitCodeOf(err) == exitUsage || !hasJSONOutput(outs) {
		return err
	}
	t := operations.ToCodedError(err)
	p := &plan.Plan{
		SchemaVersion: plan.SchemaVersion,
		Tool:          tool(),
		Command:       "translate",
		CreatedAt:     o.now().UTC().Format("2006-01-02T15:04:05Z"),
		Direction:     "forward",
	}
	if m != nil {
		p.Flow = m.flowName
	}
	direction := mm2.ParseFlowID(p.Flow)
	if o.Reverse {
		p.Direction, direction = "reverse", direction.Reversed()
	}
	p.From, p.To = plan.Cluster{Alias: direction.Source, Lost: o.SourceLost}, plan.Cluster{Alias: direction.Target}
	f := finding.Finding{
		Code:         t.Code,
		ID:           t.Code.String(),
		CodeText:     t.Code.String(),
		Severity:     finding.Error,
		Stage:        finding.StageNone,
		Flow:         p.Flow,
		Cause:        t.Cause.Error(),
		Docs:         "docs/codes/" + t.Code.String() + ".md",
		SubjectCount: 1,
	}
	if e := finding.LookupCode(t.Code); e != nil {
		f.Slug = e.Slug
	}
	if t.Advice != "" {
		f.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: t.Advice}}
	}
	p.Findings = []finding.Finding{f}
	if o.Apply {
		a := &applyRun{commonOptions: &o.commonOptions, applyFlags: &o.applyFlags, outs: outs}
		return a.reportNothingWritten(p, "apply", err)
	}
	if werr := writeOutputs(jsonOutputs(outs), o.streams, func(w io.Writer, _ term.Screen, _ string) error { return render.WritePlanJSON(w, p) }); werr != nil {
		return werr
	}
	return err
}

// reportNothingWritten handles an error that occurred before any offset was written. It reports the error to the -o json outputs and
// returns it.
func (a *applyRun) reportNothingWritten(p *plan.Plan, command string, err error) error {
	if exitCodeOf(err) == exitUsage || !hasJSONOutput(a.outs) {
		return err
	}
	t := operations.ToCodedError(err)
	out := apply.OutcomeWithoutWrites(p, command, &apply.Refusal{Code: t.Code, Reason: t.Cause.Error(), Fix: t.Advice}, apply.Options{Tool: tool(), DryRun: a.DryRun, Now: a.now})
	if werr := writeOutputs(jsonOutputs(a.outs), a.streams, func(to io.Writer, _ term.Screen, _ string) error { return render.WriteOutcomeJSON(to, out) }); werr != nil {
		return werr
	}
	return err
}

// printReadStats warns if the read budget ran out before all offsets were verified and, with -v, prints how much was read.
func (o *translateOptions) printReadStats(m *planResult) {
	s := &m.stats
	if s.ExhaustedLimit != "" && s.ComparedOffsets < s.RequestedOffsets && !o.Quiet {
		outcome := "are based on offset syncs alone, which is safe but less exact"
		if m.plan.Options.ByContent {
			outcome = "could not be translated"
		}
		fmt.Fprintf(o.streams.Err, "%s: %d of %d offsets %s; increase --read-budget\n", s.ExhaustedLimit, s.RequestedOffsets-s.ComparedOffsets, s.RequestedOffsets, outcome)
	}
	if !o.Verbose || s.RequestedOffsets == 0 {
		return
	}
	var parts []string
	for _, alias := range slices.Sorted(maps.Keys(s.UsageByCluster)) {
		u := s.UsageByCluster[alias]
		parts = append(parts, fmt.Sprintf("%s of records from %s (%d in %d fetches)", fetch.FormatBytes(u.Bytes), alias, u.Records, u.Fetches))
	}
	if len(parts) == 0 {
		parts = []string{"no records"}
	}
	syncs := int64(0)
	for _, x := range s.Syncs {
		syncs += x.Records
	}
	round := func(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
	fmt.Fprintf(o.streams.Err, "read: %s, %d offset syncs; %d offsets in %d partitions, %d of them compared by records; time: offset syncs %v, log end offsets %v, records %v\n",
		strings.Join(parts, ", "), syncs, s.RequestedOffsets, s.Partitions, s.ComparedOffsets, round(s.ReadSyncsDuration), round(s.ListOffsetsDuration), round(s.CompareDuration))
}
