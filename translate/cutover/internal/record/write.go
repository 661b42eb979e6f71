package record

import (
	"os"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// AddWrite records in the move that a plan was applied, with the log end offsets of the last observation.
// It also marks this run as the writer (r.IsWriter, r.WrittenAt), and rebuilds s.History, in which the groups have now
// moved. It does not save the wave.
func (r *Recorder) AddWrite(s *situation.Situation, opts request.RunOptions, p *plan.Plan, o *sighting.Observation) {
	m := r.Move
	r.WrittenAt = r.Now()
	m.LateSync = history.LateSync{} // of an earlier write
	m.Times.Written = s.History.NextTime(r.WrittenAt)
	m.PlanDigest = p.Digest
	m.Offsets = ofplan.TotalOffsets(p)
	r.IsWriter = true
	if opts.Confirm == nil {
		m.AddNotes("nobody was asked to confirm the write (--yes)")
	}
	m.MayMissEarlyWrites = s.IsSourceLost() || s.IsAccepted(cutover.AcceptTargetWrites)
	r.addSkippedWaits(s, p)

	for i := range m.Topics {
		t := &m.Topics[i]
		t.SourceEnds, t.TargetEnds = o.From.Ends[t.Topic], o.To.Ends[t.TargetTopic]
	}
	r.addGroupOffsets(p)
	s.History = history.New(r.Store, s.Waves, s.Direction())
}

// addGroupOffsets records the offset counts and the topics of each group. Offsets that an interrupted attempt has
// written count as written, both for the group and in the move's totals.
func (r *Recorder) addGroupOffsets(p *plan.Plan) {
	topics := ofplan.TopicsToRead(p)
	missing := ofplan.MissingTopics(p)
	writtenEarlier := r.writtenByEarlierAttempts(p)
	for _, g := range p.Groups {
		moved := r.Move.Group(g.Group)
		if moved == nil {
			continue
		}
		moved.Offsets = ofplan.SumOffsets(p, g)
		moved.Topics = topics[g.Group]
		moved.MissingTopics = missing[g.Group]
		moved.Offsets.Written += writtenEarlier[g.Group]
		r.Move.Offsets.Written += writtenEarlier[g.Group]
	}
}

// addSkippedWaits records the risks that the operator accepted instead of waiting: records that were not yet
// replicated, and records that may still arrive on the target. Each is stored as an accepted obstacle, a problem that
// would otherwise have blocked the move.
func (r *Recorder) addSkippedWaits(s *situation.Situation, p *plan.Plan) {
	if lag := ofplan.LagWait(p); lag.Records > 0 {
		r.Move.Accept(history.Obstacle{
			ID:           cutover.AcceptLag,
			Title:        "Records were not replicated",
			Cause:        finding.CountWithNoun(int(lag.Records), "record") + " had not reached the target",
			Topics:       lag.Names,
			IsAcceptable: true,
		})
	}
	if !s.IsSourceLost() && r.Move.MayMissEarlyWrites {
		r.Move.Accept(history.Obstacle{
			ID:           cutover.AcceptTargetWrites,
			Title:        "Records may still arrive on the target",
			Cause:        "the target topics were not watched for new records",
			IsAcceptable: true,
		})
	}
}

// writtenByEarlierAttempts counts, by group, the offsets that the plan finds already correct because an interrupted
// attempt has written them. A journal that cannot be read adds nothing.
func (r *Recorder) writtenByEarlierAttempts(p *plan.Plan) map[string]int {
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
func (r *Recorder) earlierJournals(p *plan.Plan) []string {
	journals := r.Move.Journals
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
