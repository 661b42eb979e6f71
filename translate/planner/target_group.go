package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These problems keep all offsets of a group from being set on the target.
type (
	// The broker would reject the commit (UNKNOWN_MEMBER_ID), and running consumers would not pick it up.
	activeGroup       struct{ *groupDraft }
	incompatibleTypes struct{ *groupDraft }
	unaskedStreams    struct{ *groupDraft }
	oldBrokers        struct{ kind kafka.GroupType }
	unknownBrokers    struct {
		kind   kafka.GroupType
		reason *snapshot.UnknownReason
	}
	// Consumers that use assign(), or another tool, commit to a group without members.
	outsideCommit struct {
		*groupDraft
		partition kafka.TopicPartition
		from, to  int64
	}
)

func (u unknownBrokers) cause() *snapshot.UnknownReason { return u.reason }

// checkTargetGroup stores the group's state and type on the target in g, and adds a problem to g if its offsets cannot
// be set there.
func (p *drafter) checkTargetGroup(g *groupDraft) {
	switch found := flow.LookupGroup(p.to, g.group.TargetGroup); {
	case found.Unknown():
		g.addProblem(unknownFact{fact: groupMembers, cluster: p.to, group: g.group.TargetGroup, reason: found.Reason()})
	case found.Absent():
		g.group.TargetState = string(kafka.StateDead)
		g.addProblem(p.checkTypes(g))
	default:
		g.target = new(found.OrZero())
		g.keptTopics = p.topicsOfOtherParts(g)
		p.checkExistingGroup(g)
	}
}

// checkExistingGroup checks a group that already exists on the target: it must be Empty, have a compatible type, and
// get no commits except MirrorMaker 2's. It also adds a remark if the new offsets may expire early.
func (p *drafter) checkExistingGroup(g *groupDraft) {
	state := g.target.State.OrZero()
	g.group.TargetState, g.group.HadMembersOnTarget = string(state), g.hadMembersOnTarget()
	if state != kafka.StateEmpty && !p.awaitsTestConsumers(g) && !g.awaitsOtherParts() {
		g.addProblem(activeGroup{g})
	}

	kind, isKnown := g.target.EffectiveType()
	if !isKnown {
		g.addProblem(unknownFact{fact: groupType, cluster: p.to, group: g.group.TargetGroup, reason: g.target.Type.Reason()})
		return
	}
	g.group.TargetType = string(kind)
	g.addProblem(p.checkTypes(g))

	if state != kafka.StateEmpty || p.awaitsTestConsumers(g) {
		return
	}
	g.addProblem(p.checkOutsideCommits(g))
	// A commit does not extend the offset retention of a classic group that once had members (KIP-211).
	if kind == kafka.TypeClassic && g.hadMembersOnTarget() && p.sel.Options.RetentionMs <= 0 {
		g.remark(p.offsetExpiryRemark(g.target))
	}
}

// hadMembersOnTarget reports whether consumers have joined the group on the target at some time. A group that was
// created only by committing offsets has no protocol type.
func (g *groupDraft) hadMembersOnTarget() bool { return g.target != nil && g.target.ProtocolType != "" }

// checkTypes refuses incompatible group types (KIP-932, KIP-848, KIP-1071), and types whose offsets the brokers
// cannot set.
func (p *drafter) checkTypes(g *groupDraft) problem {
	source := kafka.GroupType(g.group.Type)
	target := kafka.GroupType(g.group.TargetType)
	version := p.to.Version.OrZero()
	isOld, isVersionKnown := isBeforeKafka42(version)
	isNew := target == ""
	needsKafka42 := source == kafka.TypeShare || source == kafka.TypeStreams && isNew

	switch {
	case !isNew && flow.GroupTypesIncompatible(source, target, version):
		return incompatibleTypes{g}
	case target == kafka.TypeStreams && source != kafka.TypeStreams && !p.sel.Options.IncludeStreams:
		return unaskedStreams{g}
	case needsKafka42 && !isVersionKnown:
		return unknownBrokers{source, cmp.Or(p.to.Version.Reason(), notAsked)}
	case needsKafka42 && isOld:
		return oldBrokers{source}
	}
	return nil
}

// isBeforeKafka42 reports whether a version such as "3.9" is older than 4.2. ok is false if it cannot be parsed.
func isBeforeKafka42(version string) (old, ok bool) {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
		return false, false
	}
	return major < 4 || major == 4 && minor < 2, true
}

// checkOutsideCommits returns a problem if something other than MirrorMaker 2 commits to a group without members. It
// detects that by comparing the group's offsets with earlier reads of the target.
func (p *drafter) checkOutsideCommits(g *groupDraft) problem {
	for _, read := range []*flow.Cluster{p.first, p.earlier} {
		if read == nil || read.Group(g.target.ID) == nil {
			continue
		}
		before := read.Group(g.target.ID)
		if mayBeOfItsMembers := before.State.OrZero().Active(); mayBeOfItsMembers {
			continue
		}
		if found := p.outsideCommitSince(before, g); found != nil {
			return found
		}
	}
	return nil
}

// outsideCommitSince returns a problem for the first offset that has changed since the earlier read before, and is not
// attributed to MirrorMaker 2 or follow. It returns nil if there is none.
func (p *drafter) outsideCommitSince(before *snapshot.Group, g *groupDraft) problem {
	offsetsBefore := map[kafka.TopicPartition]int64{}
	for _, commit := range before.Offsets.OrZero() {
		offsetsBefore[kafka.TopicPartition{Topic: commit.Topic, Partition: commit.Partition}] = commit.Offset
	}

	for _, commit := range g.target.Offsets.OrZero() {
		partition := kafka.TopicPartition{Topic: commit.Topic, Partition: commit.Partition}
		was, wasRead := offsetsBefore[partition]
		hasMoved := wasRead && was != commit.Offset
		if hasMoved && !p.isOfOtherPart(g, commit.Topic) && !p.isOfStandby(g.target, commit) {
			return outsideCommit{g, partition, was, commit.Offset}
		}
	}
	return nil
}

// isOfStandby reports whether a commit on the target is attributed to what keeps the group's offsets ready there:
// MirrorMaker 2, or a follow that still runs.
func (p *drafter) isOfStandby(g *snapshot.Group, commit snapshot.CommittedOffset) bool {
	isBesideFollow := p.sel.Move != nil && p.sel.Move.IsBesideFollow
	evidence := p.evidenceOf(g, commit)
	evidence.FollowsOwnWrite = isBesideFollow // follow never stamps a leader epoch
	author := committer.AuthorOf(evidence)
	return author.Is(committer.MirrorMaker) || isBesideFollow && author.MayBe(committer.OwnTool)
}

// evidenceOf returns the facts from which package committer infers who made a commit on the target. If the groups were
// read twice and the commit is unchanged, it uses the first read, since only that one has timestamps.
func (p *drafter) evidenceOf(g *snapshot.Group, commit snapshot.CommittedOffset) committer.Commit {
	if p.first != nil {
		first, wasRead := p.first.CommittedOffset(g.ID, commit.Topic, commit.Partition).Value()
		if wasRead && first.Offset == commit.Offset && first.LeaderEpoch == commit.LeaderEpoch {
			g, commit = p.first.Group(g.ID), first
		}
	}
	return flow.CommitEvidence(g, commit, p.groupSyncFlow)
}
