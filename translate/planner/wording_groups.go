package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file has the messages about the problems of whole groups, and the remarks that are shown with a group.

const (
	refusedWithGroup      = "refused with its group"
	refusedWithOtherGroup = "--all-or-nothing"
)

func (o otherGroupRefused) describe(*Draft) message {
	return message{
		reason: fmt.Sprintf("--all-or-nothing was given, and group %s is refused: %s", o.group, o.reason),
		fix:    advise("fix that group, or omit --all-or-nothing"),
	}
}

func (a activeGroup) describe(d *Draft) message {
	id := a.group.TargetGroup
	stop := advise("Stop the consumers of %s on %s. When the group is Empty, create the plan again. A "+
		"static or crashed member stays in the group until its session times out", id, d.to.Alias)
	return message{
		reason: fmt.Sprintf("group %s is %s on %s, but must be Empty for its offsets to be set. %s",
			id, a.group.TargetState, d.to.Alias, describeMembers(a.target.Members.OrZero())),
		fix: d.withHomeFirst(gate.Stop, a.groupDraft, stop),
	}
}

// describeMembers returns a sentence that lists up to maxListed members of a group, with their instance ids and hosts.
func describeMembers(members []snapshot.Member) string {
	if len(members) == 0 {
		return "Its members are unknown"
	}
	var out []string
	for i, m := range members {
		if i == maxListed {
			out = append(out, fmt.Sprintf("and %s more", finding.FormatCount(len(members)-maxListed)))
			break
		}
		s := m.ID
		if m.InstanceID != "" {
			s += " (group.instance.id " + m.InstanceID + ")"
		}
		if m.Host != "" {
			s += " on " + strings.TrimPrefix(m.Host, "/")
		}
		out = append(out, s)
	}
	return "It is in use by " + strings.Join(out, ", ")
}

func (o outsideCommit) describe(d *Draft) message {
	stop := advise("find and stop whatever commits to it (a stream processor, a connector that stores its offsets in Kafka, " +
		"a job without subscribe()), then plan again")
	return message{
		reason: fmt.Sprintf("group %s has no members on %s, but its offset in %s moved from %d to %d between two checks, "+
			"and not by MirrorMaker 2: consumers that use assign(), or a tool, are committing to it",
			o.target.ID, d.to.Alias, o.partition, o.from, o.to),
		fix: d.withHomeFirst(gate.Stop, o.groupDraft, stop),
	}
}

// withHomeFirst passes fix, which advises an action on a group on the target, through the gate. If the target may be the
// group's home, on which it is meant to run, the result first advises leaving the group alone or declaring its home. It
// omits fix if the group is known to have moved there.
func (in *inputs) withHomeFirst(action gate.Action, g *groupDraft, fix advice) advice {
	claim, home := in.claimToTarget(g)
	effect := gate.Effect{Action: action, Object: gate.Group(in.to.Alias, g.group.TargetGroup)}
	facts := gate.FactsOfMove(in.from.Alias, in.to.Alias)
	facts.MayLiveThere = claim != noClaim
	switch decision := gate.Judge(effect, facts); {
	case decision.Refusal != gate.NotRefused:
		return advise("%s", decision.Refusal.Explain(effect, facts))
	case decision.OnlyIf.Kind == gate.Unconditional:
		return fix
	case claim == movedThere:
		return advise("Leave the group as it is: %s. If it does not run there, %s", home.Describe(in.flow), home.HowToAssign())
	case claim == assignedThere:
		return advise("Leave the group as it is: %s. Only if you mean to replace its progress there: %s", home.Describe(in.flow), fix)
	}
	return advise("The group may have moved to %s, so first %s. Go on only if that is %s. %s",
		in.to.Alias, home.HowToAssign(), in.from.Alias, fix)
}

func (i incompatibleTypes) describe(d *Draft) message {
	g := i.group
	mapOrDelete := advise("give the application a different group id there (%s %s=NEW), "+
		"or delete the group on %s while it is empty, then plan again", option.GroupMap, g.Group, d.to.Alias)
	return message{
		reason: fmt.Sprintf("group %s is a %s group on %s, but group %s is a %s group on %s, and these types cannot be converted",
			g.Group, g.Type, d.from.Alias, g.TargetGroup, g.TargetType, d.to.Alias),
		fix: d.withHomeFirst(gate.Delete, i.groupDraft, mapOrDelete),
	}
}

func (u unaskedStreams) describe(d *Draft) message {
	return message{
		reason: fmt.Sprintf("group %s is a streams group on %s, but not on %s", u.group.TargetGroup, d.to.Alias, d.from.Alias),
		fix:    advise("a streams group gets the offsets of another type of group only with %s", option.IncludeStreams),
	}
}

func (u unsetGroups) describe(d *Draft) message {
	return message{reason: u.Cause(d.direction()), fix: advise("%s", u.Fix(d.direction(), d.sel.Options))}
}

func (o oldBrokers) describe(d *Draft) message {
	effect := "brokers before 4.2 report success when a share group's offsets are set, but change nothing"
	if o.kind == kafka.TypeStreams {
		effect = "before 4.2, a group created there by setting offsets prevents the streams application from joining"
	}
	return message{
		reason: fmt.Sprintf("%s runs Kafka %s, and %s", d.to.Alias, d.to.Version.OrZero(), effect),
		fix: advise("upgrade the brokers of %s to 4.2 or later, or let the application start there from its own offset reset policy",
			d.to.Alias),
	}
}

func (u unknownBrokers) describe(d *Draft) message {
	what := fmt.Sprintf("the Kafka version of %s, and so whether it can set offsets for a %s group", d.to.Alias, u.kind)
	return cannotDetermine(what, u.reason)
}

func (c partitionCollision) describe(d *Draft) message {
	first, second := c.first.row, c.second.row
	return message{
		reason: fmt.Sprintf("the offsets of group %s in %s and in %s both map to %s on %s",
			c.first.groupID(), first.SourcePartition(), second.SourcePartition(), first.TargetPartition(), d.to.Alias),
		fix: advise("correct %s, or use %s to select only one of the topics", option.TopicMap, option.Topic),
	}
}

func (c groupCollision) describe(d *Draft) message {
	names := strings.Join(slices.Sorted(slices.Values(c.groups)), " and ")
	return message{
		reason: fmt.Sprintf("groups %s of %s would both be written to group %s on %s", names, d.from.Alias, c.target, d.to.Alias),
		fix:    advise("map one to a different id with %s, or select only one with %s", option.GroupMap, option.Group),
	}
}

const shareGroupRemark = "share group: acknowledged records after the first unacknowledged one, and rejected records, " +
	"are delivered again; delivery counts restart at 1, and delivery order is not preserved; " +
	"a rollback restores only start offsets, not acknowledgements"

func (in *inputs) offsetExpiryRemark(target *snapshot.Group) string {
	since := ""
	if target.StateSince > 0 {
		since = fmt.Sprintf(" (for %s now)", finding.FormatAge(in.now-target.StateSince))
	}
	return fmt.Sprintf("the group once had members on %s and is empty%s: its offset retention period runs from when it became "+
		"empty, and a commit does not extend it; --keep 30d gives the offsets their own retention period", in.to.Alias, since)
}

func (in *inputs) sameNameRemark(topic string) string {
	return fmt.Sprintf("%s has the same name on both clusters: records produced to it on %s are on %s only if they were replicated "+
		"back; this is checked around the committed offsets and at the log end, not in between", topic, in.from.Alias, in.to.Alias)
}

func (in *inputs) notAdvancedRemark() string {
	return fmt.Sprintf("it may live on %s, so its offsets there are not advanced, which could undo a rewind. "+
		"If it lived on %s, declare that under homes: in .mm2doctor.yaml for fewer duplicates", in.to.Alias, in.from.Alias)
}

func repartitionedRemark(topic string) string {
	return fmt.Sprintf("partitions of %s without a committed offset count as unconsumed: "+
		"their records may be in any partition of the target topic", topic)
}

// describeStreamsState says whether a Kafka Streams application will restore its state on the target, which it does
// only if its changelog topics keep their names.
func (in *inputs) describeStreamsState(keepsTopicNames bool) string {
	if keepsTopicNames {
		return fmt.Sprintf("it restores its state from the changelog topics of the same name on %s, "+
			"which may be ahead of or behind these offsets", in.to.Alias)
	}
	return fmt.Sprintf("its changelog topics have different names on %s, so it does not restore its state from them", in.to.Alias)
}
