package operations

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Executor applies, resumes, rolls back and verifies plans on the clusters of a session. Only Session is required. Apply, Resume and
// Rollback return a nil Result if they did not start, for example because the user did not confirm.
type Executor struct {
	apply.Options // AreQuiet, ExplainMM2Commit and ReadContext are set by the Executor
	Session       *session.Session
	JournalPath   string // path of a new journal; empty for a generated name
	JournalDir    string // where a journal goes without JournalPath; "" for the working directory

	// Confirm, if not nil, is called before anything is written. If it returns an error, nothing is.
	Confirm func(ctx context.Context, question string, to plan.Cluster) error
	// BeforeWrite, if not nil, is called after Confirm, once the client for the target cluster is open.
	BeforeWrite func()
	// DiscoverFlows, if not nil, opens a session that finds MirrorMaker 2 on the clusters. It is called if Session has no
	// flow, and the result depends on whether MirrorMaker 2 is running.
	DiscoverFlows func(context.Context) (*session.Session, error)
	// IsDrill is set if the offsets are for test consumers, beside which MirrorMaker 2 is meant to go on.
	IsDrill bool
	// Ignored has the shortfalls that the operator accepts now, which may be more than when the plan was made.
	Ignored plan.IgnoreList
}

// Result describes what an apply, resume or rollback wrote. It can accompany an error, since some writes may precede a failure.
type Result struct {
	Outcome     *apply.Outcome // nil if an error occurred during the checks before the first write
	JournalPath string         // empty if there is no journal
}

func (e *Executor) Apply(ctx context.Context, p *plan.Plan) (*Result, error) {
	if p.Summary.ToCommit == 0 {
		var why *apply.Refusal
		if fs := errorsWithoutGroup(p); len(fs) > 0 {
			why = &apply.Refusal{Code: fs[0].Code, Reason: fs[0].Cause}
			if len(fs[0].Fixes) > 0 {
				why.Fix = fs[0].Fixes[0].Text
			}
		}
		out := apply.OutcomeWithoutWrites(p, "apply", why, e.Options)
		e.judgeOverwrite(ctx, p, out)
		e.judgeShortfalls(p, out)
		return &Result{Outcome: out}, nil
	}
	if err := checkRetention(ctx, e.Session, p.To.Alias, p.Options); err != nil {
		return nil, err
	}
	t, err := e.confirmedTarget(ctx, p, "This writes the offsets of "+finding.CountWithNoun(countGroupsToCommit(p), "group"))
	if err != nil {
		return nil, err
	}
	src, err := e.source(p.From)
	if err != nil {
		return nil, err
	}
	j, err := e.createJournal(p, "", e.now())
	if err != nil {
		return nil, err
	}
	defer j.Close()
	opts, cancel := e.writeOptions(ctx)
	defer cancel()
	if isSourceUp := src != nil; isSourceUp && opts.IdleCheckDuration == 0 {
		opts.AreQuiet = func(ctx context.Context, groups []string) bool { return e.areGroupsQuiet(ctx, p, groups) }
	}
	t = e.recognizeMM2Commits(ctx, p, t, &opts)
	out, err := apply.Run(ctx, p, t, src, j, opts)
	if out != nil {
		e.judgeOverwrite(ctx, p, out)
		if out.ChangesOffsets() {
			remarks := overwriteRemarks(p, out)
			if out.Remarks = append(out.Remarks, remarks...); len(remarks) > 0 {
				out.Caveat = mayOverwriteCaveat
			}
			if isSourceUp := !p.From.Lost && !e.SourceLost; isSourceUp {
				remarkOnReplicationLag(out, p)
			}
		}
		judgePlanErrors(p, out)
		e.judgeShortfalls(p, out)
	}
	return &Result{out, j.Path()}, err
}

// Resume continues an interrupted apply or rollback. j and l are the results of apply.OpenJournal. The caller closes j.
func (e *Executor) Resume(ctx context.Context, j *apply.FileJournal, l *apply.JournalContents) (*Result, error) {
	p := l.Header.Plan
	t, err := e.confirmedTarget(ctx, p, "This writes the remaining offsets")
	if err != nil {
		return nil, err
	}
	src, err := e.source(p.From)
	if err != nil {
		return nil, err
	}
	opts, cancel := e.writeOptions(ctx)
	defer cancel()
	t = e.recognizeMM2Commits(ctx, p, t, &opts)
	out, err := apply.Resume(ctx, l, t, src, j, opts)
	if isRollback := l.Header.Command == "rollback"; !isRollback {
		e.judgeOverwrite(ctx, p, out)
		judgePlanErrors(p, out)
		e.judgeShortfalls(p, out)
	}
	return &Result{out, j.Path()}, err
}

// Rollback undoes the writes in l, with its own journal. question is the prompt for Confirm; remarks are reported if any offset changes.
func (e *Executor) Rollback(ctx context.Context, l *apply.JournalContents, question string, remarks ...string) (*Result, error) {
	p := l.Header.Plan
	t, err := e.confirmedTarget(ctx, p, question)
	if err != nil {
		return nil, err
	}
	j, err := e.createJournal(p, "rollback-", e.now())
	if err != nil {
		return nil, err
	}
	defer j.Close()
	opts, cancel := e.writeOptions(ctx)
	defer cancel()
	out, err := apply.Rollback(ctx, l, t, j, opts)
	if out != nil && out.ChangesOffsets() {
		out.Remarks = append(out.Remarks, remarks...)
	}
	return &Result{out, j.Path()}, err
}

// Verify compares the offsets committed on the target with a plan, and writes nothing. If the argument after is
// positive, it first waits that long, so that a running MirrorMaker 2 has time to overwrite them.
func (e *Executor) Verify(ctx context.Context, p *plan.Plan, after time.Duration) (*apply.Verification, error) {
	s, opts := e.Session, e.Options
	if !s.IsLive() {
		return nil, problem.Usagef("verify needs a live cluster, but the input is a snapshot; pass the configuration that the plan was created with, or omit the input: the plan contains the addresses")
	}
	c, err := s.OpenClient(p.To.Alias, "which the plan applies to", "--target", wire.ReadOnlyGuard())
	if err != nil {
		return nil, err
	}
	if after > 0 {
		why := fmt.Sprintf("waiting %s to see whether MirrorMaker 2 overwrites the offsets", after)
		if err := e.wait(ctx, s.CapToDeadline(after), why); err != nil {
			return nil, err
		}
	}
	t := e.recognizeMM2Commits(ctx, p, apply.NewTarget(c), &opts)
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	v, err := apply.Verify(reading, p, t, opts)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, problem.Wrap(problem.Incomplete, err)
	}
	return v, nil
}

// wait shows why, unless that is empty, and sleeps.
func (e *Executor) wait(ctx context.Context, d time.Duration, why string) error {
	if e.Progress != nil && why != "" {
		e.Progress(why)
	}
	if e.Sleep == nil {
		return session.Sleep(ctx, d)
	}
	return e.Sleep(ctx, d)
}

func (e *Executor) now() time.Time {
	if e.Now == nil {
		return time.Now()
	}
	return e.Now()
}

// confirmedTarget asks for confirmation and opens the client that writes. The client of a dry run refuses to write.
func (e *Executor) confirmedTarget(ctx context.Context, p *plan.Plan, question string) (apply.Target, error) {
	if e.Confirm != nil {
		if err := e.Confirm(ctx, question, p.To); err != nil {
			return nil, err
		}
	}
	if err := e.Session.DeadlineErr(); err != nil {
		return nil, problem.Errorf(problem.WriteRefused, "nothing was written: %w; allow more time, or omit --deadline", err)
	}
	guard := wire.AllowOffsetWritesGuard()
	if e.DryRun {
		guard = wire.ReadOnlyGuard()
	}
	t, err := guardedTarget(e.Session, p.To.Alias, guard)
	if err == nil && e.BeforeWrite != nil {
		e.BeforeWrite()
	}
	return t, err
}

// OpenWritableTarget opens a client that may commit offsets on a cluster; the session's own clients refuse to write.
func OpenWritableTarget(s *session.Session, alias string) (apply.Target, error) {
	return guardedTarget(s, alias, wire.AllowOffsetWritesGuard())
}

func guardedTarget(s *session.Session, alias string, guard wire.RequestGuard) (apply.Target, error) {
	if !s.IsLive() {
		return nil, problem.Usagef("writing needs a live cluster, but the input is a snapshot; pass the configuration that the plan was created with, or omit the input: the plan contains the addresses")
	}
	c, err := s.OpenClient(alias, "which the plan writes to", "--target", guard)
	if err != nil {
		return nil, err
	}
	return apply.NewTarget(c), nil
}

// source opens the cluster that the plan's offsets were translated from; it returns nil if that cluster is lost.
func (e *Executor) source(c plan.Cluster) (apply.Source, error) {
	if c.Lost || e.SourceLost {
		return nil, nil
	}
	cl, err := e.Session.OpenClient(c.Alias, "where the plan's source offsets come from", "--source", wire.ReadOnlyGuard())
	if err != nil {
		return nil, err
	}
	return apply.NewSource(cl), nil
}

// writeOptions applies the session's deadline only to the reads before the first write, so that the deadline never interrupts writing.
func (e *Executor) writeOptions(ctx context.Context) (apply.Options, context.CancelFunc) {
	reading, cancel := e.Session.ContextWithDeadline(ctx)
	e.Session.ClearDeadline()
	o := e.Options
	o.ReadContext = reading
	return o, cancel
}

// judgePlanErrors makes an outcome partial if the plan has an error such as a requested group that does not exist, even if
// every offset of the other groups is as planned.
func judgePlanErrors(p *plan.Plan, out *apply.Outcome) {
	if out == nil {
		return
	}
	for _, f := range errorsWithoutGroup(p) {
		out.Remarks = append(out.Remarks, f.CodeText+": "+f.Cause)
		if out.Result == apply.ResultDone {
			out.Result, out.Partial = apply.ResultPartial, true
		}
	}
}

// errorsWithoutGroup returns the errors of a plan that belong to none of its groups, such as a requested group that does not exist.
func errorsWithoutGroup(p *plan.Plan) []finding.Finding {
	return slices.DeleteFunc(slices.Clone(p.Findings), func(f finding.Finding) bool {
		return f.Severity < finding.Error || plan.ReportsShortfall(&f) || slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
			return f.Subject.Group != "" && (f.Subject.Group == g.Group || f.Subject.Group == g.TargetGroup)
		})
	})
}

// overwriteRemarks returns warnings about offsets that MirrorMaker 2 may overwrite, whether or not that does harm.
func overwriteRemarks(p *plan.Plan, out *apply.Outcome) []string {
	advice := ". Unless you have stopped MirrorMaker 2, follow the steps that translate prints without --apply; " +
		"check with translate verify --after 2m"
	if out.WillNotLast() { // the outcome has the steps
		advice = ""
	}
	at, reasons := map[string][]string{}, []string(nil)
	for _, g := range p.Groups {
		if g.Action != plan.ActionCommit || g.Persistence.Status != "overwritten" && g.Persistence.Status != "unknown" {
			continue
		}
		if at[g.Persistence.Reason] == nil {
			reasons = append(reasons, g.Persistence.Reason)
		}
		at[g.Persistence.Reason] = append(at[g.Persistence.Reason], g.TargetGroup)
	}
	for i, r := range reasons {
		reasons[i] = fmt.Sprintf("%s: %s: %s%s", codes.WillBeOverwritten, strings.Join(at[r], ", "), r, advice)
	}
	return reasons
}

func countGroupsToCommit(p *plan.Plan) int {
	return lists.Count(p.Groups, func(g plan.Group) bool { return g.Action == plan.ActionCommit })
}
