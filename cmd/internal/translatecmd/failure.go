package translatecmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// reportPlanFailure handles an error that prevented planning, such as an unreachable cluster. With -o json it still prints a plan that
// holds the error as a finding. That plan has no digest (checksum), so it cannot be applied.
func (o *translateOptions) reportPlanFailure(ctx context.Context, m *planning.Result, outs []output.Destination, err error) error {
	if ctx.Err() != nil || exit.CodeOf(err) == exit.Usage || !output.HasJSON(outs) {
		return err
	}
	t := operations.ToCodedError(err)
	p := &plan.Plan{
		SchemaVersion: plan.SchemaVersion,
		Tool:          cli.Tool(),
		Command:       "translate",
		CreatedAt:     o.Now().UTC().Format("2006-01-02T15:04:05Z"),
		Direction:     "forward",
	}
	if m != nil {
		p.Flow = m.FlowName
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
		f.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: t.FullAdvice()}}
	}
	p.Findings = []finding.Finding{f}
	if o.Apply {
		a := &applying.Run{CommonOptions: &o.CommonOptions, Flags: &o.Flags, Outputs: outs}
		return a.ReportNothingWritten(p, "apply", err)
	}
	if werr := output.Write(output.OnlyJSON(outs), o.Streams, func(w io.Writer, _ term.Screen, _ string) error {
		return render.WritePlanJSON(output.WithVerdict(w, output.VerdictOfExit(exit.CodeOf(err))), p)
	}); werr != nil {
		return werr
	}
	return err
}

// printReadStats warns if the read budget ran out before all offsets were verified and, with -v, prints how much was read.
func (o *translateOptions) printReadStats(m *planning.Result) {
	s := &m.Stats
	if s.ExhaustedLimit != "" && s.ComparedOffsets < s.RequestedOffsets && !o.Quiet {
		outcome := "are based on offset syncs alone, which is less exact"
		if m.Plan.Options.ByContent {
			outcome = "could not be translated"
		}
		o.Streams.Messagef("%s: %s of %s offsets %s; increase --read-budget",
			s.ExhaustedLimit, finding.FormatCount(s.RequestedOffsets-s.ComparedOffsets), finding.FormatCount(s.RequestedOffsets), outcome)
	}
	if !o.Verbose || s.RequestedOffsets == 0 {
		return
	}
	var parts []string
	for _, alias := range slices.Sorted(maps.Keys(s.UsageByCluster)) {
		u := s.UsageByCluster[alias]
		parts = append(parts, fmt.Sprintf("%s of records from %s (%s in %s fetches)",
			fetch.FormatBytes(u.Bytes), alias, finding.FormatCount(u.Records), finding.FormatCount(u.Fetches)))
	}
	if len(parts) == 0 {
		parts = []string{"no records"}
	}
	syncs := lists.Sum(s.Syncs, func(x fetch.SyncStats) int64 { return x.Records })
	round := func(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
	o.Streams.Messagef("read: %s, %s offset syncs; %s offsets in %s partitions, %s of them compared by "+
		"records; time: offset syncs %v, log end offsets %v, records %v",
		strings.Join(parts, ", "), finding.FormatCount(syncs), finding.FormatCount(s.RequestedOffsets), finding.FormatCount(s.Partitions),
		finding.FormatCount(s.ComparedOffsets), round(s.ReadSyncsDuration), round(s.ListOffsetsDuration), round(s.CompareDuration))
}
