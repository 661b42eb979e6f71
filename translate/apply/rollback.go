package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Rollback undoes the writes in a journal. It restores offset, leader epoch and metadata, and deletes offsets and groups that did not exist
// before. Offsets that have changed since are reported and left alone. The rollback writes its own journal, so it can be resumed and rolled
// back too. For share groups only the start offset is restored, not the acknowledgements.
func Rollback(ctx context.Context, l *JournalContents, t Target, j Journal, o Options) (*Outcome, error) {
	o.setDefaults()
	p, gone := rollbackPlan(l, findUnjournaledWrites(cmp.Or(o.ReadContext, ctx), l, t), o)
	e := &engine{
		plan:       p,
		target:     t,
		journal:    j,
		opts:       o,
		isRollback: true,
		header: JournalHeader{
			SchemaVersion: JournalVersion,
			Command:       rollbackCommand,
			Tool:          o.Tool,
			PlanDigest:    p.Digest,
			UndoesJournal: l.Path,
			DeleteGroups:  gone,
		},
	}
	return e.run(ctx, rollbackCommand)
}

// rollbackPlan returns the plan that undoes a journal, and the groups to delete. The doubts map holds, by target group ID, the groups whose
// offsets mm2doctor may have written without a journal entry. They are reported but not rolled back.
func rollbackPlan(j *JournalContents, doubts map[string]suspectGroup, o Options) (*plan.Plan, []string) {
	was := j.Header.Plan
	p := &plan.Plan{
		SchemaVersion: plan.SchemaVersion, Tool: o.Tool, Command: rollbackCommand, CreatedAt: o.Now().UTC().Format(time.RFC3339),
		Flow: was.Flow, Direction: was.Direction, From: was.From, To: was.To,
		Scope: plan.Scope{Rule: "what " + j.Path + " wrote"},
	}
	var gone []string
	for _, g := range was.Groups {
		id := cmp.Or(g.TargetGroup, g.Group)
		tr := j.history[id]
		d, isInDoubt := doubts[id]
		if isInDoubt {
			tr = d.planned
		}
		if tr == nil {
			continue
		}
		rows := map[kafka.TopicPartition]plan.Row{}
		for _, r := range g.Rows {
			rows[r.TargetPartition()] = r
		}
		b := plan.Group{Group: g.Group, TargetGroup: id, Type: g.Type, Action: plan.ActionCommit}
		if isInDoubt {
			b.Action, b.RefusalCode, b.Reason, b.Fix = plan.ActionRefused, d.Code, d.Reason, d.Fix
		}
		if kafka.GroupType(g.Type) == kafka.TypeShare {
			b.Remarks = append(b.Remarks, "only start offsets are rolled back: earlier acknowledgements and delivery counts are lost")
		}
		if was.Options.RetentionMs > 0 && slices.ContainsFunc(g.Rows, func(r plan.Row) bool { return r.CurrentCommit != nil }) {
			b.Remarks = append(b.Remarks, "the broker's offset retention applies to the restored offsets again")
		}
		for _, tp := range tr.order {
			t, r := tr.rows[tp], rows[tp]
			n := plan.Row{
				Topic:         r.Topic,
				TargetTopic:   tp.Topic,
				Partition:     tp.Partition,
				TopicID:       r.TopicID,
				TargetTopicID: r.TargetTopicID,
				Action:        plan.ActionCommit,
				SourceCommit:  t.before,
				SourceOrigin:  "journal",
				CurrentCommit: t.to,
				CommitEpoch:   kafka.NoLeaderEpoch,
				Basis:         plan.ByJournal,
				SourceEnd:     -1,
			}
			if t.before == nil {
				n.Action = ActionDeleteOffset
			} else {
				n.SetOffset(proof.Unchecked(t.before.Offset))
				n.CommitEpoch = t.before.LeaderEpoch
			}
			b.Rows = append(b.Rows, n)
		}
		p.Groups = append(p.Groups, b)
		p.Scope.Groups++
		if !tr.existed {
			gone = append(gone, id)
		}
	}
	p.Scope.TotalGroups = len(was.Groups)
	p.Summary = plan.Summary{Groups: len(p.Groups)}
	if len(p.Groups) == 0 {
		p.Scope.Rule = fmt.Sprintf("%s contains no intents: nothing was written", j.Path)
	}
	p.SetDigest()
	return p, gone
}
