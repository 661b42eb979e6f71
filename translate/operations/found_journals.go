package operations

import (
	"context"
	"io/fs"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// JournalDirectory supplies a diagnosis with the proofs in journals that nobody has named. An exact offset often lies
// above what offset syncs can confirm, so without its journal it would be reported as one that may skip records. For the
// same reason, a failover would rewind it.
type JournalDirectory struct {
	Path string

	parsed map[string]*foundJournal // by path, so that an unchanged one is parsed only once
}

// FoundJournals names the journals whose proofs were added to a snapshot, newest first, and those that could not be read.
type FoundJournals struct {
	Used     []string
	Unusable []UnusableJournal
}

// AddProofs adds proved and bounded offsets to a snapshot of live clusters, and changes nothing else. Call it after
// AddStoredProofs. It takes none from the given files, whose proofs the snapshot has already.
func (d *JournalDirectory) AddProofs(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, given []*ProofFile) FoundJournals {
	if !s.IsLive() {
		return FoundJournals{}
	}
	flows := flow.NewModel(snap).Flows
	search := searchJournals(d.Path, isOfAny(flows))
	journals := d.read(search)
	isUsed := map[string]bool{}
	for i, f := range flows {
		// One file stands for all, so that the logs are checked in one request.
		standing := standingTranslations(journals, f, func(j journalFile) bool { return j.isOf(f) }, given)
		standing = slices.DeleteFunc(standing, func(t storedTranslation) bool { return f.Src.Group(t.Group) == nil })
		all := ProofFile{storedEvidence: storedEvidence{translations: standing}}
		for _, t := range all.validTranslations(ctx, s, f) {
			snap.Flows[i].StoredProofs, isUsed[t.journal] = append(snap.Flows[i].StoredProofs, t.StoredProof), true
		}
	}
	found := FoundJournals{Unusable: search.unusable}
	for _, j := range journals {
		if isUsed[j.path] {
			found.Used = append(found.Used, j.path)
		}
	}
	return found
}

// offsetsOfLostSource returns the proved and bounded offsets that still hold as far as the target can tell, newest first.
// An unusable journal only leaves its offsets unproved.
func (d *JournalDirectory) offsetsOfLostSource(ctx context.Context, s *session.Session, f *flow.Flow) (offsets []planner.JournaledOffset) {
	isOfFlow := func(j journalFile) bool { return j.isOfLostSource(f) }
	standing := standingTranslations(d.read(searchJournals(d.Path, isOfFlow)), f, isOfFlow, nil)
	for _, t := range withIntactTarget(ctx, s, f, standing) {
		offsets = append(offsets, planner.JournaledOffset{
			StoredProof:   t.StoredProof,
			Grade:         t.grade,
			TopicID:       t.topicID,
			TargetTopicID: t.targetTopicID,
			ReadAt:        t.readAt,
			Journal:       t.journal,
		})
	}
	return offsets
}

// read parses the journals that a search has found, and rejects those that are damaged.
func (d *JournalDirectory) read(search *journalSearch) (journals []*foundJournal) {
	parsed := map[string]*foundJournal{}
	for _, file := range search.files {
		j := d.parsed[file.path]
		if j == nil || !isUnchanged(j.info, file.info) {
			var err error
			if j, err = readFoundJournal(file); err != nil {
				search.reject(file.path, err)
				continue
			}
		}
		journals, parsed[file.path] = append(journals, j), j
	}
	d.parsed = parsed
	return journals
}

func isUnchanged(before, now fs.FileInfo) bool {
	return before != nil && before.Size() == now.Size() && before.ModTime().Equal(now.ModTime())
}

// foundJournal is what a diagnosis needs of a journal.
type foundJournal struct {
	journalFile
	translations []storedTranslation
	// isUndone is set in a rollback: true for the offsets that it replaces, and false for those that it restores.
	isUndone map[targetCommit]bool
}

// targetCommit identifies a write by its content, which stays the same if a journal is renamed or copied.
type targetCommit struct {
	group, topicID string
	partition      int32
	offset         int64
}

func readFoundJournal(file journalFile) (*foundJournal, error) {
	f, err := os.Open(file.path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	contents, err := apply.ReadJournal(f)
	if err != nil {
		return nil, err
	}
	p := contents.Header.Plan
	if contents.IsRollback() {
		return &foundJournal{journalFile: file, isUndone: commitsOfRollback(p)}, nil
	}
	// The offsets of a renamed group were written for another group than the one that a diagnosis judges.
	p.Groups = slices.DeleteFunc(p.Groups, func(g plan.Group) bool { return g.TargetGroup != g.Group })
	return &foundJournal{journalFile: file, translations: translationsOfPlan(p, contents)}, nil
}

func commitsOfRollback(p *plan.Plan) (isUndone map[targetCommit]bool) {
	isUndone = map[targetCommit]bool{}
	for g, row := range p.Rows() {
		if row.CurrentCommit != nil {
			isUndone[targetCommit{g.TargetGroup, row.TargetTopicID, row.Partition, row.CurrentCommit.Offset}] = true
		}
		if row.TargetOffset != nil {
			isUndone[targetCommit{g.TargetGroup, row.TargetTopicID, row.Partition, *row.TargetOffset}] = false
		}
	}
	return isUndone
}

// standingTranslations returns a flow's translations that no later rollback has undone. journals are newest first, so
// the last rollback of an offset decides, and the rollback of a rollback restores it.
func standingTranslations(journals []*foundJournal, f *flow.Flow, isOfFlow func(journalFile) bool, given []*ProofFile) (standing []storedTranslation) {
	isUndone := map[targetCommit]bool{}
	for _, j := range journals {
		if !isOfFlow(j.journalFile) {
			continue
		}
		isGiven := slices.ContainsFunc(given, func(file *ProofFile) bool { return os.SameFile(file.read, j.info) })
		for commit, is := range j.isUndone {
			if _, isDecided := isUndone[commit]; !isDecided {
				isUndone[commit] = is
			}
		}
		for _, t := range j.translations {
			isRolledBack := isUndone[targetCommit{t.Group, t.targetTopicID, t.Partition, t.SafeOffset}]
			if !isGiven && !isRolledBack {
				t.flow, t.journal = f.Name(), j.path
				standing = append(standing, t)
			}
		}
	}
	return standing
}
