package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// drafter selects the groups and offsets of a Draft, and holds what is needed only for that.
type drafter struct {
	*inputs
	draft             *Draft
	isGroupNamed      func(string) bool
	isTopicNamed      func(string) bool
	ignoresTargetOnly func(targetTopic string) bool
	routes            map[string]route
	mappings          map[mappingKey]*partitionMapping
	exclusions        map[exclusion][]string
	dropped           map[string][]string           // groups by source topic, for topics that are not replicated
	isLacked          map[groupTopic]bool           // those of dropped that are shortfalls
	unknownFilter     *flow.ExplainedFilterDecision // set if the group filter was needed, and is unknown
	parallelReplicas  map[topology.Place]string     // target topics by stream; filled on first use

	// With --by-content, unpaired lists the source topics without a target topic, unsearched the target topics that
	// could not be read, and ahead the target topics with newer records than their source topic.
	unpaired, unsearched, ahead []string

	// first and earlier are older reads of the target cluster, and may be nil. first has its groups as read before the
	// checkpoints, and earlier comes from the previous snapshot.
	first, earlier *flow.Cluster
}

// rowKey identifies a row of the plan: one group's offset in one partition.
type rowKey struct {
	group, topic string
	part         int32
}

// NewDraft picks the groups and offsets to translate from a snapshot. It fails if the selection is invalid or groups could
// not be listed; an offset that cannot be translated becomes a refusal in the plan instead.
func NewDraft(s *snapshot.Snapshot, sel Selection) (*Draft, error) {
	in := &inputs{sel: sel, snap: s, now: s.TakenAt}
	p := &drafter{
		inputs:     in,
		draft:      &Draft{inputs: in, unmatched: map[string]problem{}},
		exclusions: map[exclusion][]string{},
		dropped:    map[string][]string{},
		isLacked:   map[groupTopic]bool{},
		routes:     map[string]route{},
		mappings:   map[mappingKey]*partitionMapping{},
	}

	// Select the groups and their offsets.
	for _, step := range []func() error{p.selectFlow, p.parseSelection, p.validateMaps, p.addOffsets} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	p.coverUncommitted()
	p.completeMove()

	// Check the selection and the clusters.
	p.refuseCollisions()
	p.reportNoSuchTopics()
	p.findLackedTopics()
	p.findUnsetGroups()
	p.omitUnplannedOptionalGroups()
	p.reportMatchesOutsidePlan()
	p.reportUnusedMaps()
	p.checkClusters()
	p.noteTargetOnlyRecords()

	// List the offsets that the caller has to translate.
	p.draft.sort()
	p.indexLookups()
	p.addPartitionEnds()
	p.draft.addFileOffsetLookups()

	// Report what the plan does not cover.
	p.reportGroupsAway()
	p.reportResidents()
	p.reportExcludedGroups()
	p.reportUnknownGroups()
	p.reportExcludedTopics()
	p.reportUncommitted()
	p.reportFormerTopics()
	p.reportKeptTopics()
	p.reportProducerTopics()
	p.reportTopicsWithoutOffsets()
	p.reportStreamsState()
	p.summariseExclusions()
	return p.draft, nil
}

// addOffsets adds the groups and their offsets, from wherever the selection takes them.
func (p *drafter) addOffsets() error {
	switch {
	case p.sel.Move != nil && p.sel.Move.IsProducersOnly:
		return nil
	case len(p.sel.GrouplessOffsets) > 0:
		return p.addGrouplessOffsets()
	case len(p.sel.Overrides) > 0:
		return p.addOverrides()
	case p.sel.SourceLost:
		p.addLastKnownOffsets()
		return nil
	}
	return p.addCommittedOffsets()
}

// sort orders the groups by id, and each group's rows by source topic and then by target partition.
func (d *Draft) sort() {
	slices.SortFunc(d.groups, func(a, b *groupDraft) int { return cmp.Compare(a.group.Group, b.group.Group) })
	for _, g := range d.groups {
		slices.SortFunc(g.rows, func(a, b *rowDraft) int {
			return cmp.Or(cmp.Compare(a.row.Topic, b.row.Topic), a.row.TargetPartition().Compare(b.row.TargetPartition()))
		})
	}
}

// NormalizeFlowName turns the form "a:b" of --flow into the flow's name, "a->b".
func NormalizeFlowName(flag string) string { return strings.Replace(flag, ":", "->", 1) }

// selectFlow finds the selected flow, the flows that touch it, and its two clusters.
func (p *drafter) selectFlow() (err error) {
	flows := flow.NewModel(p.snap).Flows
	if p.flow, err = flowNamed(flows, NormalizeFlowName(p.sel.Flow)); err != nil {
		return err
	}

	from, to := p.flow.Source, p.flow.Target
	if p.sel.Reverse {
		from, to = to, from
	}
	for _, other := range flows {
		if other.Source == p.flow.Target && other.Target == p.flow.Source {
			p.reverseFlow = other
		}
	}

	switch {
	case p.sel.NoMirrorMaker: // there is no group offset sync
	case p.sel.Reverse:
		p.groupSyncFlow = p.reverseFlow
	default:
		p.groupSyncFlow = p.flow
	}
	p.selectClusters(from, to)
	p.traceLineage()
	return nil
}

// flowNamed returns the flow with the given name. The name may be empty if there is only one flow.
func flowNamed(flows []*flow.Flow, name string) (*flow.Flow, error) {
	var names []string
	for _, f := range flows {
		if isOnlyChoice := name == "" && len(flows) == 1; isOnlyChoice || f.Name() == name {
			return f, nil
		}
		names = append(names, f.Name())
	}
	return nil, noSuchFlowError(name, names)
}

// selectClusters looks up the source and the target by alias, and the older reads of the target if there are any.
func (p *drafter) selectClusters(from, to string) {
	p.from, p.to = flow.ClusterByAlias(p.snap, from), flow.ClusterByAlias(p.snap, to)
	if groups := p.to.GroupsBeforeCheckpoints; groups.Known() {
		firstRead := &snapshot.Snapshot{Clusters: []snapshot.Cluster{{Alias: to, Groups: groups}}}
		p.first = flow.ClusterByAlias(firstRead, to)
	}
	if p.snap.Previous != nil {
		p.earlier = flow.ClusterByAlias(p.snap.Previous, to)
	}
}

// parseSelection parses the selection's time, fallback and name patterns. It also fails if a failback from a lost
// source has no file to take offsets from, or if the target's groups are needed and could not be listed.
func (p *drafter) parseSelection() (err error) {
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
	hasOffsetsInFiles := len(p.sel.Overrides) > 0 || p.sel.State != nil || p.sel.SavedSnapshot != nil
	if p.sel.SourceLost && p.sel.Reverse && !hasOffsetsInFiles {
		return p.noOffsetsForFailbackError()
	}

	if p.isGroupNamed, err = flow.CompileNameMatcher(p.sel.Groups); err != nil {
		return fmt.Errorf("%s: %w", option.Group, err)
	}
	if p.isTopicNamed, err = flow.CompileNameMatcher(p.sel.Topics); err != nil {
		return fmt.Errorf("%s: %w", option.Topic, err)
	}
	if p.ignoresTargetOnly, err = flow.CompileNameMatcher(p.sel.Options.IgnoreTargetOnly); err != nil {
		return fmt.Errorf("%s: %w", option.IgnoreTargetOnly, err)
	}

	if p.to.Groups().Unknown() && !p.sel.HasOffsetsWithoutGroup() {
		return p.unlistedTargetError()
	}
	return nil
}

// ClusterReadError wraps a planning error caused by cluster data that could not be read, as opposed to an invalid request.
type ClusterReadError struct{ error }

func (c ClusterReadError) Unwrap() error { return c.error }
