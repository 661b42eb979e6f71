package cutover

import (
	"os"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// recordWrite records in the move that a plan was applied, with the log end offsets of the last observation.
// It also marks this run as the writer (r.isWriter, r.writtenAt), and rebuilds r.history, in which the groups have now
// moved. It does not save the wave.
func (r *runner) recordWrite(p *plan.Plan, o *observation) {
	m := r.move
	r.writtenAt = r.Now()
	m.LateSync = history.LateSync{} // of an earlier write
	m.Times.Written = r.history.NextTime(r.writtenAt)
	m.PlanDigest = p.Digest
	m.Offsets = totalOffsets(p)
	r.isWriter = true
	if r.Confirm == nil {
		m.AddNotes("nobody was asked to confirm the write (--yes)")
	}
	m.MayMissEarlyWrites = r.isSourceLost() || r.isAccepted(AcceptTargetWrites)
	r.recordSkippedWaits(p)

	for i := range m.Topics {
		t := &m.Topics[i]
		t.SourceEnds, t.TargetEnds = o.from.ends[t.Topic], o.to.ends[t.TargetTopic]
	}
	r.recordGroupOffsets(p)
	r.history = history.New(r.Store, r.waves, r.direction())
}

// recordGroupOffsets records the offset counts and the topics of each group. Offsets that an interrupted attempt has
// written count as written, both for the group and in the move's totals.
func (r *runner) recordGroupOffsets(p *plan.Plan) {
	topics := topicsToRead(p)
	missing := missingTopicsOf(p)
	writtenEarlier := r.writtenByEarlierAttempts(p)
	for _, g := range p.Groups {
		moved := r.move.Group(g.Group)
		if moved == nil {
			continue
		}
		moved.Offsets = sumOffsets(p, g)
		moved.Topics = topics[g.Group]
		moved.MissingTopics = missing[g.Group]
		moved.Offsets.Written += writtenEarlier[g.Group]
		r.move.Offsets.Written += writtenEarlier[g.Group]
	}
}

// recordSkippedWaits records the risks that the operator accepted instead of waiting: records that were not yet
// replicated, and records that may still arrive on the target. Each is stored as an accepted obstacle, a problem that
// would otherwise have blocked the move.
func (r *runner) recordSkippedWaits(p *plan.Plan) {
	if lag := replicationLagWait(p); lag.Records > 0 {
		r.move.Accept(history.Obstacle{
			ID:           AcceptLag,
			Title:        "Records were not replicated",
			Cause:        finding.CountWithNoun(int(lag.Records), "record") + " had not reached the target",
			Topics:       lag.Names,
			IsAcceptable: true,
		})
	}
	if !r.isSourceLost() && r.move.MayMissEarlyWrites {
		r.move.Accept(history.Obstacle{
			ID:           AcceptTargetWrites,
			Title:        "Records may still arrive on the target",
			Cause:        "the target topics were not watched for new records",
			IsAcceptable: true,
		})
	}
}

// discountUnwritten subtracts from the Written counts the planned commits that proved unnecessary, because group offset
// sync had brought the group to those offsets since the plan was made. A rollback has nothing to restore for such a
// group, and relies on a count of 0 to record it as rolled back with the others.
func discountUnwritten(m *history.Move, p *plan.Plan, out *apply.Outcome) {
	wasCorrect := map[string]bool{}
	for _, g := range out.Groups {
		wasCorrect[g.Group] = g.State == apply.StateAlreadyCorrect
	}
	for g, row := range p.Rows() {
		if moved := m.Group(g.Group); moved != nil && wasCorrect[g.Group] && row.Action == plan.ActionCommit {
			moved.Offsets.Written--
			m.Offsets.Written--
		}
	}
}

// writtenByEarlierAttempts counts, by group, the offsets that the plan finds already correct because an interrupted
// attempt has written them. A journal that cannot be read adds nothing.
func (r *runner) writtenByEarlierAttempts(p *plan.Plan) map[string]int {
	type key struct {
		group, topic string
		partition    int32
	}
	wasToCommit := map[key]bool{}
	for _, name := range r.earlierJournals(p) {
		journal, err := readJournal(r.Store.Path(name))
		if err != nil || journal.BelongsToPlan(p) {
			continue
		}
		for g, row := range journal.Header.Plan.Rows() {
			if row.Action == plan.ActionCommit {
				wasToCommit[key{g.Group, row.TargetTopic, row.Partition}] = true
			}
		}
	}

	counts := map[string]int{}
	for g, row := range p.Rows() {
		if row.Action == plan.ActionAlreadyCorrect && wasToCommit[key{g.Group, row.TargetTopic, row.Partition}] {
			counts[g.Group]++
		}
	}
	return counts
}

// earlierJournals returns the names of the move's journals, without that of the plan which was just applied.
func (r *runner) earlierJournals(p *plan.Plan) []string {
	journals := r.move.Journals
	hasOwnJournal := p.Summary.ToCommit > 0 && len(journals) > 0
	if hasOwnJournal {
		return journals[:len(journals)-1]
	}
	return journals
}

func readJournal(path string) (*apply.JournalContents, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return apply.ReadJournal(f)
}
