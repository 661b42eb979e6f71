package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// waitCommand returns the mm2doctor command to rerun if the verdict is unknown or pending because MirrorMaker 2 is
// still catching up, or "". The command waits until the last pending offset is due to be committed. If no such time is
// known, as with replication lag, it waits for defaultWaitMinutes.
func (p *printer) waitCommand() string {
	s := p.report.Summary
	isOpen := s.Verdict == finding.VerdictUnknown || p.answer.IsPending(p.report)
	if p.opts.RerunCommand == "" || !isOpen || s.Outcome != finding.OutcomePending && !s.IsOnlyPending && !p.report.AwaitsOnlyCheckpoints() {
		return ""
	}
	if overdue := slices.ContainsFunc(p.report.Partitions, func(r finding.PartitionResult) bool { return r.Disposition == finding.DispositionUnknown }); overdue {
		return p.opts.RerunCommand + " --observe 5m"
	}
	return p.opts.RerunCommand + p.waitFlag()
}

func (p *printer) waitFlag() string {
	return fmt.Sprintf(" --wait %dm", cmp.Or((p.report.Summary.DueSeconds+59)/60, defaultWaitMinutes))
}

// defaultWaitMinutes exceeds the ten minutes in which MirrorMaker 2 discovers new groups and topics by default.
const defaultWaitMinutes = 12

// recordsCommand returns the mm2doctor command to run if only a comparison of records can confirm the target offsets, or "".
func (p *printer) recordsCommand() string {
	if s := p.report.Summary; !s.NeedsRecords || s.Outcome != finding.OutcomeUnknown || p.opts.RerunCommand == "" {
		return ""
	}
	return strings.Replace(p.opts.RerunCommand, " --records=false", "", 1) + " --records"
}

// verifyCommand returns the command with which the user checks that the fixes have worked, or "". It looks at everything that
// this run has looked at, since a narrower one would call the rest healthy.
func (p *printer) verifyCommand(fixes []*finding.Fix) string {
	command := p.opts.RerunCommand
	if command == "" || len(fixes) == 0 {
		return ""
	}
	var inputs []string
	for _, fix := range fixes {
		command, inputs = cmp.Or(fix.NextCommand, command), appendUnique(inputs, fix.NewInput)
	}
	for _, input := range inputs {
		command += " " + finding.ShellQuote(input)
	}
	if p.report.Summary.IsOnlyPending || slices.ContainsFunc(p.answer.Rows, awaitsOffset) { // no fix shortens that wait
		command += p.waitFlag()
	}
	return command + withPrefix("   # after ", longestWait(fixes))
}

func awaitsOffset(row answer.Row) bool {
	return row.State == answer.Pending && row.Effect == answer.NoOffsetYet
}

// longestWait returns "" if all fixes take effect at once.
func longestWait(fixes []*finding.Fix) string {
	seconds := lists.Max(fixes, func(fix *finding.Fix) int { return fix.WaitSeconds })
	if seconds == 0 {
		return ""
	}
	return finding.FormatAge(int64(seconds) * 1000)
}

// readAdvice is for offsets that only records can confirm, if a fetch was denied.
const readAdvice = "Grant mm2doctor Read on the replicated topics of both clusters, so that it can check the offsets in doubt. " +
	"mm2doctor acls prints the commands."
