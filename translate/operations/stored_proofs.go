package operations

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// The first fields of a plan and of a state file, which mm2doctor always writes in this order.
var (
	planStart  = lazy.MustCompile(`^\W*"schemaVersion": ?\d+,\s*"tool": ?\{[^}]*\},\s*"command": ?"translate"`)
	stateStart = lazy.MustCompile(`^\W*"schemaVersion": ?\d+,\s*"tool": ?"[^"]*",\s*"flows?":`)
)

// ProofFile is a plan, a journal of translate or a state file that a diagnosis takes as evidence.
type ProofFile struct {
	Path string
	Role ProofRole

	// ReportUnused, if not nil, is called when none of the file's proofs holds, and again only after one has.
	ReportUnused func(hasProofs bool)

	isUnused bool
	read     os.FileInfo // the file as it was last read
	storedEvidence
}

// storedEvidence is the content of a ProofFile. Only a state file has ledgers and obstacles.
type storedEvidence struct {
	translations []storedTranslation
	obstacles    []ledgerObstacles
	losses       []storedLoss
	ledgers      []statefile.Ledger
	states       map[string]stateSummary // by flow
}

type stateSummary struct {
	writtenAt int64 // Unix ms
	targetID  string
	groups    snapshot.SavedGroups
	release   string
	// ignoredTopics were translated with --ignore-target-only.
	ignoredTopics map[string]bool
}

// storedTranslation is a translation, with what identifies the logs for which it holds.
type storedTranslation struct {
	snapshot.StoredProof
	flow                   string
	topicID, targetTopicID string
	targetEpoch            *int32
	targetEnd              int64
	grade                  proof.Grade
	entry                  *statefile.Entry // nil unless it is from a state file
	journal                string           // its path, if it is from a JournalDirectory
	readAt                 int64            // when its plan was made, in Unix ms; 0 in a state file
}

// IsProofFile tells a ProofFile by its content. It leaves a pipe unread.
func IsProofFile(path string) bool {
	head := headOfRegularFile(path)
	return apply.IsJournal(head) || planStart.Match(head) || stateStart.Match(head)
}

// IsStateFile tells a state file by its content. It leaves a pipe unread.
func IsStateFile(path string) bool { return stateStart.Match(headOfRegularFile(path)) }

func headOfRegularFile(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	head, _ := limit.Peek(f)
	return textfile.Decode(head)
}

// AddStoredProofs gives each flow of snap the proofs, obstacles and saved offsets in the files that still hold.
func AddStoredProofs(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, files []*ProofFile) error {
	files, unread, err := readProofFiles(files)
	if err != nil {
		return err
	}
	// A snapshot that was taken without its state file stays in doubt until one is read.
	isState := func(file *ProofFile) bool { return len(file.states) > 0 }
	isUnreadable := unread != nil && unread.Exists
	keepsDoubt := snap.UnreadState() != nil && !s.IsLive() && !slices.ContainsFunc(files, isState)
	if isUnreadable || !keepsDoubt {
		snap.SetUnreadState(unread)
	}
	if len(files) == 0 {
		return nil // a stored snapshot keeps its own
	}
	isUsed, areTopicsRead := map[*ProofFile]bool{}, true
	for i, f := range flow.NewModel(snap).Flows {
		areTopicsRead = areTopicsRead && f.Src.Topics.Known() && f.Dst.Topics.Known()
		into := &snap.Flows[i]
		// A plan or journal knows no losses or obstacles, so only the flow's state file replaces what the snapshot has.
		if slices.ContainsFunc(files, func(file *ProofFile) bool { return file.hasStateOf(f) }) {
			into.StoredProofs, into.StoredObstacles, into.SavedOffsets, into.StateWrittenAt = nil, nil, nil, 0
			into.StoredLosses, into.SavedGroups = nil, snapshot.SavedGroups{}
		}
		for _, file := range files {
			if valid := file.validObstacles(ctx, s, f); len(valid) > 0 {
				into.StoredObstacles, isUsed[file] = append(into.StoredObstacles, valid...), true
			}
			if valid := file.validLosses(f); len(valid) > 0 {
				into.StoredLosses, isUsed[file] = append(into.StoredLosses, valid...), true
			}
			for _, t := range file.validTranslations(ctx, s, f) {
				if t.isProof() {
					into.StoredProofs, isUsed[file] = append(into.StoredProofs, t.StoredProof), true
				}
				if t.entry != nil && (f.IsReplicatedFromTarget(t.Topic) || mayBeFollowed(f, t.entry) && isOfIntactLogs(t.entry)) {
					into.SavedOffsets, isUsed[file] = append(into.SavedOffsets, savedOffset(f, t.entry)), true
				}
			}
			state := file.states[f.Name()]
			if state.writtenAt > into.StateWrittenAt && state.targetID == f.Dst.ID.OrZero() {
				into.SavedGroups, into.SavedRelease = state.groups, state.release
			}
			into.StateWrittenAt = max(into.StateWrittenAt, state.writtenAt)
		}
	}
	if !areTopicsRead {
		return nil // nothing is known against the files, which a failover may be about to need
	}
	for _, file := range files {
		if !isUsed[file] && !file.isUnused && file.ReportUnused != nil {
			file.ReportUnused(slices.ContainsFunc(file.translations, storedTranslation.isProof))
		}
		file.isUnused = !isUsed[file]
	}
	return nil
}

// SavedFlows returns the names of the flows in a state file, sorted. It is nil if the file cannot be read.
func (p *ProofFile) SavedFlows() []string {
	if p.refresh() != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(p.states))
}

// topicsIgnoredIn returns the source topics in which the flow's state files say that no group needs the records of other producers.
func topicsIgnoredIn(files []*ProofFile, f *flow.Flow) (topics []string) {
	for _, file := range files {
		if state := file.states[f.Name()]; state.targetID == f.Dst.ID.OrZero() {
			topics = slices.AppendSeq(topics, maps.Keys(state.ignoredTopics))
		}
	}
	return topics
}

func (e storedEvidence) hasStateOf(f *flow.Flow) bool {
	_, has := e.states[f.Name()]
	return has
}

// FlowsAheadOfState takes a snapshot after AddStoredProofs. It returns the flows in which another process, such as follow,
// has committed a target offset that the state file is too old to confirm.
func FlowsAheadOfState(snap *snapshot.Snapshot) (names []string) {
	for _, f := range flow.NewModel(snap).Flows {
		isAhead := func(g snapshot.Group) bool {
			return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
				return offsetbounds.IsAheadOfSaved(f.ResolveGroupPartition(g.ID, o.Topic, o.Partition))
			})
		}
		if f.IsGroupOffsetSyncOn() == tristate.No && slices.ContainsFunc(f.Src.Groups().OrZero(), isAhead) {
			names = append(names, f.Name())
		}
	}
	return names
}

func (t storedTranslation) isProof() bool {
	return isProved(t.grade) && (t.entry == nil || t.entry.Harm.Doubt == "")
}

// mayBeFollowed reports whether an entry is the measure for the group's target offset. Beside group offset sync that is so
// only for a group that stands above its checkpoint, where MirrorMaker 2 cannot have put it, and whose entry is no proof of
// that offset: the bound of a busy group, or an assumed offset, as most are in a compacted topic. It is so too for a group
// of a type that MirrorMaker 2 does not list.
func mayBeFollowed(f *flow.Flow, e *statefile.Entry) bool {
	if group := f.Src.Group(e.Group); f.IsGroupOffsetSyncOn() == tristate.No || group != nil && group.IsShareOrStreams() {
		return true
	}
	if e.Verdict != exactness.AtOffsetSync && e.Level != proof.Assumed {
		return false
	}
	row := f.ResolveGroupPartition(e.Group, e.Topic, e.Partition)
	return !row.Checkpoint().Unknown() && row.TargetOffset().OrZero() > row.Checkpoint().OrZero().Downstream
}

// isOfIntactLogs is false if the source has lost the records at the entry's offset, or the entry may skip some. Records that
// the target lacks are reported for themselves, and do not make its offset wrong.
func isOfIntactLogs(e *statefile.Entry) bool { return e.TruncatedCommit == 0 && e.Harm.Doubt == "" }

func savedOffset(f *flow.Flow, e *statefile.Entry) snapshot.SavedOffset {
	assumptions, _ := e.Assumptions.MarshalText()
	return snapshot.SavedOffset{
		Group:         e.Group,
		Topic:         e.Topic,
		Partition:     e.Partition,
		SourceOffset:  e.Offset,
		TargetOffset:  e.Target,
		IsExact:       e.Verdict == exactness.Exact,
		EvidenceLevel: string(e.Level),
		Assumptions:   string(assumptions),
		Time:          e.Time,
		MaxDuplicates: e.MaxDuplicates,

		PreviousTargetOffset: offsetbounds.PreviousSavedTarget(f.ResolveGroupPartition(e.Group, e.Topic, e.Partition)),
	}
}

// validTranslations returns those for a flow, unless a topic was recreated or the target may have been truncated.
func (p *ProofFile) validTranslations(ctx context.Context, s *session.Session, f *flow.Flow) []storedTranslation {
	return withIntactTarget(ctx, s, f, lists.Filter(p.translations, func(t storedTranslation) bool { return t.isOfSource(f) }))
}

// isOfSource reports whether the translation is for a flow, and for the source topic as it is now.
func (t storedTranslation) isOfSource(f *flow.Flow) bool {
	return t.flow == f.Name() && t.topicID != "" && t.topicID == f.Src.TopicID(t.Topic)
}

// withIntactTarget returns the translations whose target topic was neither recreated nor truncated since.
func withIntactTarget(ctx context.Context, s *session.Session, f *flow.Flow, all []storedTranslation) (valid []storedTranslation) {
	seen, logs := make([]planner.SeenLog, len(all)), map[planner.SeenLog]statefile.LogVersion{}
	for i, t := range all {
		if t.targetEpoch == nil {
			continue
		}
		log := &seen[i]
		log.Topic, log.Partition = f.ResolveGroupPartition(t.Group, t.Topic, t.Partition).TargetTopicName, t.Partition
		log.TopicID, log.Epoch, log.End = t.targetTopicID, *t.targetEpoch, t.targetEnd
		logs[*log] = planner.LogVersionIn(f.Dst, log.TopicPartition)
	}
	intact := checkLogs(ctx, s, f.Target, logs)
	for i, t := range all {
		if intact.Holds(seen[i], t.SafeOffset) {
			valid = append(valid, t)
		}
	}
	return valid
}

// refresh reads the file if it has changed, as a state file does while follow runs.
func (p *ProofFile) refresh() error {
	info, err := os.Stat(p.Path)
	if err != nil || isUnchanged(p.read, info) {
		return err
	}
	if !info.Mode().IsRegular() {
		return errNotRegular // a pipe would block
	}
	if p.storedEvidence, err = p.readEvidence(); err == nil {
		p.read = info
	}
	return err
}

func (p *ProofFile) readEvidence() (none storedEvidence, _ error) {
	if p.Role.isState() || IsStateFile(p.Path) {
		flows, err := ReadStateFile(p.Path)
		if p.Role == WaveProof { // a copy that nobody keeps current, so it is no state file for a failover
			return storedEvidence{translations: evidenceOfState(flows).translations}, err
		}
		return evidenceOfState(flows), err
	}
	file, err := os.Open(p.Path)
	if err != nil {
		return none, err
	}
	defer file.Close()
	return readPlanOrJournal(file)
}

func readPlanOrJournal(file io.Reader) (none storedEvidence, _ error) {
	encoded, r := limit.Peek(file)
	switch head := textfile.Decode(encoded); {
	case apply.IsJournal(head):
		if textfile.EncodingOf(encoded) == textfile.UTF16 {
			return none, errors.New("the journal was converted to UTF-16; convert it back to UTF-8")
		}
		journal, err := apply.ReadJournal(r)
		if err != nil {
			return none, err
		}
		return storedEvidence{translations: translationsOfPlan(journal.Header.Plan, journal)}, nil
	default:
		p, err := plan.Read(r)
		if err != nil {
			return none, err
		}
		return storedEvidence{translations: translationsOfPlan(p, nil)}, nil
	}
}

func evidenceOfState(flows statefile.Flows) storedEvidence {
	e := storedEvidence{states: map[string]stateSummary{}}
	for _, s := range flows {
		e.translations = append(e.translations, translationsOfState(s)...)
		e.obstacles = append(e.obstacles, obstaclesOfState(s)...)
		e.losses = append(e.losses, lossesOfState(s)...)
		e.ledgers = append(e.ledgers, s.Ledgers...)
		summary := stateSummary{writtenAt: s.WrittenAt, targetID: s.TargetID, ignoredTopics: ignoredTopicsOf(s)}
		summary.groups, summary.release = s.SavedGroups(), s.Deployment.Release()
		e.states[s.Flow] = summary
	}
	return e
}

func isProved(g proof.Grade) bool { return g.Level == proof.Proved || g.Level == proof.Bounded }

// translationsOfPlan takes the journal of the plan, or nil.
func translationsOfPlan(p *plan.Plan, journal *apply.JournalContents) (out []storedTranslation) {
	if !p.IsCertified {
		return nil
	}
	made, _ := time.Parse(time.RFC3339, p.CreatedAt) // without a time, everything else counts as newer
	for _, g := range p.Groups {
		for _, row := range g.Rows {
			if !isProved(row.Grade) || row.SourceCommit == nil || row.TargetOffset == nil {
				continue
			}
			out = append(out, storedTranslation{
				StoredProof: snapshot.StoredProof{
					Group:        g.Group,
					Topic:        row.Topic,
					Partition:    row.Partition,
					SourceOffset: row.SourceCommit.Offset,
					SafeOffset:   *row.TargetOffset,
					WasCommitted: journal != nil && journal.HasCommitted(&g, &row),
				},
				flow:          p.From.Alias + "->" + p.To.Alias,
				topicID:       row.TopicID,
				targetTopicID: row.TargetTopicID,
				targetEpoch:   row.TargetLeaderEpoch,
				targetEnd:     row.TargetLogEnd,
				grade:         row.Grade,
				readAt:        made.UnixMilli(),
			})
		}
	}
	return out
}

func translationsOfState(s *statefile.State) (out []storedTranslation) {
	for i, e := range s.Positions {
		if !e.IsCertified || !isProved(e.Grade) && e.Level != proof.Assumed || e.Target < 0 {
			continue
		}
		ends := s.Index().Ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}]
		out = append(out, storedTranslation{
			StoredProof: snapshot.StoredProof{
				Group:        e.Group,
				Topic:        e.Topic,
				Partition:    e.Partition,
				SourceOffset: e.Offset,
				SafeOffset:   e.Target,
			},
			flow:          s.Flow,
			topicID:       e.TopicID,
			targetTopicID: e.TargetTopicID,
			targetEpoch:   ends.TargetEpoch,
			targetEnd:     ends.Target,
			grade:         e.Grade,
			entry:         &s.Positions[i],
		})
	}
	return out
}
