package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/uncommitted"
)

// KindMayHaveExpired is the Kind of a finding on a target offset whose commit on the source may have expired.
const KindMayHaveExpired = "commit may have expired"

var offsetOfExpiredCommit = check.Check{Code: codes.WouldSkipRecords}.OnGroup(findOffsetsOfExpiredCommits)

// findOffsetsOfExpiredCommits reports the target offsets that skip records unless the group's commit on the source has expired.
func findOffsetsOfExpiredCommits(f *flow.Flow, group string) check.Problem {
	p := staleOffsetsWhere(f, group, func(u outcome.Uncommitted) bool { return u.Effect == uncommitted.SkipsUnlessExpired })
	if len(p.rows) == 0 {
		return nil
	}
	return offsetsOfExpiredCommits(p)
}

type offsetsOfExpiredCommits offsetsWithoutCommit

func (p offsetsOfExpiredCommits) Finding() *finding.Finding {
	row, f := p.rows[0], p.rows[0].Flow
	fd := offsetsWithoutCommit(p).Finding()
	fd.Title, fd.Kind, fd.Severity = "A group may skip records, unless its commit has expired", KindMayHaveExpired, finding.Warning
	fd.Cause = fmt.Sprintf("the group has no commit in %s-%d on %s, but still has offset %d on %s. Either the commit has expired "+
		"(offsets.retention.minutes), or it was deleted to replay the topic", row.Topic, row.Part, f.Source, row.TargetOffset().OrZero(), f.Target)
	fd.Consequence = fmt.Sprintf("If it has expired, the offset on %s is right. Otherwise a consumer that fails over skips %s.",
		f.Target, finding.CountOf(p.skipped).WithNoun("record"))
	return fd
}

// Fixes has no steps, since only the group's owners know whether it has consumed the records.
func (offsetsOfExpiredCommits) Fixes(m check.MergedFinding) []repair.Fix {
	text := fmt.Sprintf("Ask the group's owners whether it has consumed these records. If so, keep the offset on %s, and have the "+
		"application commit in all its partitions on %s, also in quiet ones. If it has yet to consume them, "+
		"mm2doctor explain MM2D-404 shows how to start it at the beginning.", m.Flow.Target, m.Flow.Source)
	return repair.KafkaFix(text, 0)
}
