package planner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// inputs are what a plan is made from. They do not change once the selection is resolved.
type inputs struct {
	sel           Selection
	flow          *flow.Flow // in the direction of replication, even in a failback
	groupSyncFlow *flow.Flow // the flow whose group offset sync commits to the target; nil if none
	snap          *snapshot.Snapshot
	from, to      *flow.Cluster
	now           int64 // ms
}

// Draft holds the groups and offsets selected for a plan, before they are translated.
type Draft struct {
	*inputs
	capturedTo        *flow.Cluster // the target cluster in the saved snapshot; filled on first use
	intactLogs        IntactLogs
	groups            []*groupDraft
	positions         []TranslationRequest
	rowPositions      int // positions[:rowPositions] are group offsets; the rest are log end offsets
	scope             plan.Scope
	findings          []finding.Finding
	caveats           []plan.Caveat
	excluded          []*snapshot.Group
	partitionEnds     []partitionEnd
	emptyTopics       []string
	planRefusals      []*plan.Refusal
	storedByPartition map[kafka.TopicPartition][]*statefile.Entry // reliable translations from the state file, by source partition
	// checkpointsByPartition holds, by target partition, the checkpoints of the flow whose group offset sync commits to
	// the target.
	checkpointsByPartition map[kafka.TopicPartition][]*snapshot.Checkpoint
	unproved               []*rowDraft // accepted with --allow-skip although they may skip records
	overshoot              *overshoot  // cache for newestOvershoot

	topicPairs          []plan.TopicPair
	unmatchedReasons    map[string]string // by source topic: why no target topic's records match (only with --fallback)
	isDirectionUnproved bool

	// confirmedMaps holds the source topics for which a group's first unconsumed record was found in the topic that --topic-map names.
	confirmedMaps map[string]bool
}

// groupDraft is a group of the plan while its offsets are being translated.
type groupDraft struct {
	group         plan.Group
	refusals      []*plan.Refusal
	target        *snapshot.Group
	rows          []*rowDraft
	rowBuffer     []plan.Row
	isShare       bool
	isUnnamed     bool
	isStreams     bool
	repartitioned map[string]map[int32]*plan.CommittedOffset // source offsets by topic and partition, for addRepartitionedRows

	mayLiveOnTarget bool // the source is lost, and may have been only its standby
}

func (g *groupDraft) reserveRows(rows int) {
	g.rows, g.rowBuffer = make([]*rowDraft, 0, rows), make([]plan.Row, 0, rows)
}

func (g *groupDraft) storeRow(r plan.Row) *plan.Row {
	if len(g.rowBuffer) == cap(g.rowBuffer) {
		return new(r)
	}
	g.rowBuffer = append(g.rowBuffer, r)
	return &g.rowBuffer[len(g.rowBuffer)-1]
}

// finalRows returns the group's planned partitions in order. They take most of a large plan's memory, so rowBuffer is reused if possible.
func (g *groupDraft) finalRows() []plan.Row {
	inPlace := len(g.rows) > 0 && len(g.rows) == len(g.rowBuffer)
	for i, x := range g.rows {
		inPlace = inPlace && x.row == &g.rowBuffer[i]
	}
	if inPlace {
		return g.rowBuffer
	}
	rows := make([]plan.Row, len(g.rows))
	for i, x := range g.rows {
		rows[i] = *x.row
	}
	return rows
}

// rowDraft is one group's offset in one partition while it is being translated.
type rowDraft struct {
	// savedEntry is the state file's entry for this group and partition, or nil. wasDeleted is set if the source was seen
	// without the offset after it was recorded. Both are for a lost source.
	savedEntry *statefile.Entry
	wasDeleted bool

	*partitionMapping
	row           *plan.Row
	owner         *groupDraft
	lookupIndex   int // index in Draft.positions; -1 if there is no offset to translate
	refusal       *plan.Refusal
	override      *int64
	sourceBounds  *[2]int64                           // share groups: bounds of the source offset
	shareProgress *int64                              // share groups: the highest offset the target group may have reached; nil if not started
	counts        []plan.OffsetImpact                 // duplicates and skipped records at the current commit, the checkpoint, etc.
	topicOffsets  []int64                             // repartitioned topics: the source offsets of all partitions
	checkpoint    snapshot.Fact[*snapshot.Checkpoint] // the latest one for this group and target partition

	consumedOnTarget   int64 // in a move: the group has consumed the records below this offset on the target itself
	uncommittedRecords int64 // in a move: the offsets that the source holds, if the group has no commit there
	// isRaisedSinceStay is set in a move if the group has been on the target, and its offset there is not known to be a
	// consumer's. It may then be lowered to what the group is known to have consumed, at the cost of duplicates.
	isRaisedSinceStay bool

	predatesRewind    bool // the source is lost, and the group was rewound there after this offset was saved
	mayHaveStaleEpoch bool // the row was translated at ResumeAt, although the source log may be intact
	hasDoubtfulSyncs  bool // the translation relies on offset syncs that may describe an earlier target topic
	isMM2Outdated     bool // MirrorMaker 2's translation uses a sync from before the target topic was recreated
}

// drafter selects the groups and offsets of a Draft, and holds what is needed only for that.
type drafter struct {
	*inputs
	draft             *Draft
	reverseFlow       *flow.Flow // the flow in the opposite direction; nil if none
	isGroupNamed      func(string) bool
	isTopicNamed      func(string) bool
	ignoresTargetOnly func(targetTopic string) bool
	routes            map[string]route
	mappings          map[mappingKey]*partitionMapping
	exclusions        map[string][]string
	dropped           map[string][]string // groups by source topic, for topics that are not replicated
	inboundFlows      []*flow.Flow        // flows from third clusters into the source

	// With --by-content, unpaired lists the source topics without a target topic, unsearched the target topics that
	// could not be read, and ahead the target topics with newer records than their source topic.
	unpaired, unsearched, ahead []string

	// first and earlier are older reads of the target cluster, and may be nil. first has its groups as read before the
	// checkpoints, and earlier comes from the previous snapshot.
	first, earlier *flow.Cluster
}

type rowKey struct {
	group, topic string
	part         int32
}

// NewDraft picks the groups and offsets to translate from a snapshot. It fails if the selection is invalid or groups could not be listed; an
// offset that cannot be translated becomes a refusal in the plan instead.
func NewDraft(s *snapshot.Snapshot, sel Selection) (*Draft, error) {
	in := &inputs{sel: sel, snap: s, now: s.TakenAt}
	p := &drafter{
		inputs:     in,
		draft:      &Draft{inputs: in, unmatchedReasons: map[string]string{}},
		exclusions: map[string][]string{},
		dropped:    map[string][]string{},
		routes:     map[string]route{},
		mappings:   map[mappingKey]*partitionMapping{},
	}
	if err := p.resolveSelection(s); err != nil {
		return nil, err
	}
	if p.to.Groups().Unknown() && !sel.HasOffsetsWithoutGroup() {
		return nil, ClusterReadError{fmt.Errorf("the groups on %s could not be listed (%s), so no plan can be made for it; connect to it, or grant the user Describe on the groups", p.to.Alias, p.to.Groups().Reason())}
	}
	if err := p.validateMaps(); err != nil {
		return nil, err
	}
	var err error
	switch {
	case sel.Move != nil && sel.Move.IsProducersOnly:
	case len(sel.GrouplessOffsets) > 0:
		err = p.addGrouplessOffsets()
	case len(sel.Overrides) > 0:
		err = p.addOverrides()
	case sel.SourceLost:
		p.addLastKnownOffsets()
	default:
		err = p.addCommittedOffsets()
	}
	if err != nil {
		return nil, err
	}
	p.completeMove()
	p.refuseCollisions()
	p.reportNoSuchTopics()
	p.reportMatchesOutsidePlan()
	p.reportUnusedMaps()
	p.checkClusters()
	slices.SortFunc(p.draft.groups, func(a, b *groupDraft) int { return cmp.Compare(a.group.Group, b.group.Group) })
	for _, g := range p.draft.groups {
		slices.SortFunc(g.rows, func(a, b *rowDraft) int {
			return cmp.Or(cmp.Compare(a.row.Topic, b.row.Topic), cmp.Compare(a.row.TargetTopic, b.row.TargetTopic), cmp.Compare(a.row.Partition, b.row.Partition))
		})
	}
	p.indexLookups()
	p.addPartitionEnds()
	p.reportGroupsAway()
	p.reportResidents()
	p.reportExcluded()
	p.reportUncommitted()
	p.reportProducerTopics()
	p.reportStreamsState()
	p.summariseExclusions()
	return p.draft, nil
}

func (p *drafter) resolveSelection(s *snapshot.Snapshot) error {
	rules := flow.NewModel(s).Flows
	name := strings.Replace(p.sel.Flow, ":", "->", 1)
	if name == "" && len(rules) == 1 {
		name = rules[0].Name()
	}
	var names []string
	found := false
	for _, r := range rules {
		names = append(names, r.Name())
		if r.Name() == name {
			p.flow, found = r, true
		}
	}
	switch {
	case name == "":
		return fmt.Errorf("there are %d flows (%s): select one with --flow", len(names), strings.Join(names, ", "))
	case !found:
		return fmt.Errorf("there is no flow %s; the flows are: %s", name, cmp.Or(strings.Join(names, ", "), "none"))
	}
	f := p.flow
	from, to := f.Source, f.Target
	if p.sel.Reverse {
		from, to = to, from
	}
	for _, r := range rules {
		if r.Source == f.Target && r.Target == f.Source {
			p.reverseFlow = r
		}
		if r.Target == from && r.Source != to {
			p.inboundFlows = append(p.inboundFlows, r)
		}
	}
	p.groupSyncFlow = p.flow
	if p.sel.Reverse {
		p.groupSyncFlow = p.reverseFlow
	}
	if p.sel.NoMirrorMaker {
		p.groupSyncFlow = nil
	}
	p.from, p.to = flow.ClusterByAlias(s, from), flow.ClusterByAlias(s, to)
	if gs, st := p.to.GroupsBeforeCheckpoints.Get(); st == snapshot.Known {
		p.first = flow.ClusterByAlias(&snapshot.Snapshot{Clusters: []snapshot.Cluster{{Alias: to, Groups: snapshot.KnownFact(gs)}}}, to)
	}
	if e := s.Previous; e != nil {
		p.earlier = flow.ClusterByAlias(e, to)
	}
	if p.sel.Now != "" {
		at, err := time.Parse(time.RFC3339, p.sel.Now)
		if err != nil {
			return fmt.Errorf("invalid time %q: %w", p.sel.Now, err)
		}
		p.now = at.UnixMilli()
	}
	if _, err := plan.ParseFallback(string(p.sel.Options.Fallback)); err != nil {
		return err
	}
	if p.sel.SourceLost && p.sel.Reverse && len(p.sel.Overrides) == 0 && p.sel.State == nil && p.sel.SavedSnapshot == nil {
		return errors.New("--reverse with --source-lost has no offsets to work from: provide a state file or a snapshot of the groups on " + from)
	}
	var err error
	if p.isGroupNamed, err = flow.CompileNameMatcher(p.sel.Groups); err != nil {
		return fmt.Errorf("--group: %w", err)
	}
	if p.isTopicNamed, err = flow.CompileNameMatcher(p.sel.Topics); err != nil {
		return fmt.Errorf("--topic: %w", err)
	}
	if p.ignoresTargetOnly, err = flow.CompileNameMatcher(p.sel.Options.IgnoreTargetOnly); err != nil {
		return fmt.Errorf("--ignore-target-only: %w", err)
	}
	return nil
}

func (p *drafter) exclude(reason, id string) { p.exclusions[reason] = append(p.exclusions[reason], id) }

func (p *drafter) summariseExclusions() {
	for reason, ids := range p.exclusions {
		slices.Sort(ids)
		ids = slices.Compact(ids)
		p.draft.scope.Exclusions = append(p.draft.scope.Exclusions, plan.Exclusion{Reason: reason, Count: len(ids), Examples: ids[:min(len(ids), 10)]})
	}
	slices.SortFunc(p.draft.scope.Exclusions, func(a, b plan.Exclusion) int { return cmp.Compare(a.Reason, b.Reason) })
	p.draft.scope.Groups = len(p.draft.groups)
}

// indexLookups creates the translation request of each offset, and stores its index in rowDraft.lookupIndex.
func (p *drafter) indexLookups() {
	rows := 0
	for _, g := range p.draft.groups {
		rows += len(g.rows)
	}
	p.draft.positions = slices.Grow(p.draft.positions, rows)
	for _, g := range p.draft.groups {
		for _, w := range g.rows {
			if w.lookupIndex < 0 {
				continue
			}
			w.lookupIndex = len(p.draft.positions)
			p.draft.positions = append(p.draft.positions, p.translationRequestFor(g, w))
		}
	}
	p.draft.rowPositions = len(p.draft.positions)
}

// OffsetsToTranslate returns the offsets to translate. Build expects the results in the same order.
func (d *Draft) OffsetsToTranslate() []TranslationRequest { return d.positions }
