package connectivity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lostSourceFixes offers the failover from a cluster or, if that has taken place, the next step.
func lostSourceFixes(model *flow.Model, lost *flow.Cluster) []repair.Fix {
	fixes := failoverFixes(model, lost)
	for _, f := range flowsFrom(model, lost) {
		switch sign := signOfFailover(f); {
		case sign == "":
		case f.Moves == nil: // without a history, cutover status knows no step
			text := fmt.Sprintf("%s If that was the failover, it is complete. Keep MirrorMaker 2 stopped for %s, also when %s returns.",
				sign, f.Name(), f.Source)
			fixes = append(fixes, repair.KafkaFix(text, 0)...)
		default:
			fixes = append(fixes, repair.KafkaFix(sign+" Check which failover steps remain.", 0, repair.CutoverStatusStep(f))...)
		}
	}
	return fixes
}

// signOfFailover returns a sentence about what shows that groups have left the flow's source, or "" if nothing does.
func signOfFailover(f *flow.Flow) string {
	switch {
	case standing.PairOf(f).Record == standing.FailedOver:
		return "The history has a failover from " + f.Source + " to " + f.Target + "."
	case standing.RosterOf(f).AllRunOnTarget:
		return "Every known group of " + f.Source + " has members on " + f.Target + "."
	}
	return ""
}

// flowsFrom returns the flows that lead from the lost cluster to a working one.
func flowsFrom(model *flow.Model, lost *flow.Cluster) []*flow.Flow {
	return lists.Filter(model.Flows, func(f *flow.Flow) bool {
		return f.Source == lost.Alias && f.Dst.ConnectionFailure == nil && model.OutageOf(f.Dst) == nil
	})
}

// standbyFlowsFrom returns the flows along which the lost cluster's groups may fail over. There is none once they have left by one.
func standbyFlowsFrom(model *flow.Model, lost *flow.Cluster) []*flow.Flow {
	flows := slices.DeleteFunc(flowsFrom(model, lost), func(f *flow.Flow) bool {
		return standing.Of(f).Role == standing.ForRecords && standing.PairOf(f).Record != standing.FailedOver
	})
	if slices.ContainsFunc(flows, func(f *flow.Flow) bool { return signOfFailover(f) != "" }) {
		return nil
	}
	return slices.DeleteFunc(flows, allKnownGroupsLiveElsewhere)
}

// failoversFrom returns a failover for each standby of the lost cluster.
func failoversFrom(model *flow.Model, lost *flow.Cluster) (failovers []repair.Failover) {
	if len(model.Flows) == 0 && len(model.Snap.Clusters) == 2 {
		return failoverWithoutFlow(model, lost)
	}
	for _, f := range standbyFlowsFrom(model, lost) {
		_, extrapolates := f.ExtrapolatesOffsets()
		failovers = append(failovers, repair.Failover{
			Source:           f.Source,
			InputArgs:        repair.MM2DoctorInputArgs(f),
			FlowFlag:         f.Source + ":" + f.Target,
			StateFile:        f.StateFile(),
			StateSummary:     describeSavedGroups(f),
			IsPartlyUp:       lost.ConnectionFailure == nil,
			UsesTranslate:    isUnprepared(f),
			Groups:           model.Snap.Scope.Groups,
			Topics:           model.Snap.Scope.Topics,
			Release:          releaseToCarry(f),
			NeedsRelease:     f.SavedRelease == "" && f.NeedsReleaseForCheckpoints() && dependsOnCheckpoints(f),
			StartsAtEarliest: extrapolates && dependsOnCheckpoints(f),
			LacksOwnTopics:   lacksOwnTopics(f),
		})
	}
	return failovers
}

// releaseToCarry returns a release that a worker or a log has shown. The failover takes no log, and may follow the worker's stop.
func releaseToCarry(f *flow.Flow) string {
	isGiven := f.Model.Snap.MM2Version != "" && f.Model.Snap.MM2VersionFrom == ""
	for _, reported := range f.ReportedVersions() {
		build, err := mm2.ParseVendorBuild(reported.Text)
		if release, isExact := build.ExactApacheRelease(); err == nil && !isGiven && !(isExact && release.WasNeverReleased()) {
			return finding.ShellQuote(reported.Text)
		}
	}
	return ""
}

// dependsOnCheckpoints reports whether a checkpoint says more about a group than the state file, if there is one.
func dependsOnCheckpoints(f *flow.Flow) bool {
	return slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) bool {
		return !f.SavedGroups.Has(c.Group) || c.Time > f.SavedGroups.ConfirmedAt
	})
}

// lacksOwnTopics reports whether the target has a replica, such as a.orders, but not the topic that producers will write there.
func lacksOwnTopics(f *flow.Flow) bool {
	return slices.ContainsFunc(f.TopicsReplicatedToTarget(), func(topic string) bool { return f.Dst.Topic(topic) == nil })
}

// isUnprepared reports whether only the checkpoints are left of a one-way flow. cutover is needed where a state file or
// a history says more, and where groups may live on either cluster.
func isUnprepared(f *flow.Flow) bool {
	return f.Src.ConnectionFailure != nil && f.StateFile() == "" && f.Moves == nil && !standing.PairOf(f).IsTwoWay
}

// failoverWithoutFlow returns the failover for a user who specified only the bootstrap servers of two clusters. No flow
// is known then, unless the target's topics show one.
func failoverWithoutFlow(model *flow.Model, lost *flow.Cluster) []repair.Failover {
	sourceAlias, flowFlag := "source", repair.UnknownFlowFlag
	if len(model.Snap.Scope.Flows) == 1 {
		id := mm2.ParseFlowID(model.Snap.Scope.Flows[0])
		sourceAlias, flowFlag = id.Source, id.FlagValue()
	}
	other := model.Clusters[model.Snap.Clusters[0].Alias]
	if other == lost {
		other = model.Clusters[model.Snap.Clusters[1].Alias]
	}
	if other.ConnectionFailure != nil || lost.Alias != sourceAlias {
		return nil
	}
	return []repair.Failover{{
		Source:        sourceAlias,
		InputArgs:     repair.SurvivingClusterArgs(model, other),
		FlowFlag:      flowFlag,
		StateFile:     model.StateFile,
		UsesTranslate: model.StateFile == "",
	}}
}

func failoverFixes(model *flow.Model, lost *flow.Cluster) []repair.Fix {
	switch failovers := failoversFrom(model, lost); len(failovers) {
	case 0:
		return nil
	case 1:
		if failovers[0].NeedsRelease {
			return choiceOfReleases(failovers[0])
		}
		return repair.KafkaFix(failovers[0].Condition(), 0, failoverStep(failovers[0]))
	default:
		return choiceOfStandbys(standbyFlowsFrom(model, lost), failovers)
	}
}

func failoverStep(f repair.Failover) repair.Step {
	return repair.ManualStep{Text: "move the groups; the command shows the plan and asks before it writes", Command: f.Command()}
}

// choiceOfReleases asks which release has written the checkpoints, and gives each answer its command.
func choiceOfReleases(f repair.Failover) []repair.Fix {
	newer, older := f.Answers()
	choice := func(text string, answer repair.Failover) repair.Fix {
		return repair.Fix{Mode: mm2.ModeKafka, Text: text, Steps: []repair.Step{failoverStep(answer)}, Parts: finding.FixTextParts{IsChoice: true}}
	}
	return []repair.Fix{
		choice(newer.Condition()+" Which release of MirrorMaker 2 ran? If 3.4.1 or later, set MM2_VERSION to it.", newer),
		choice("If it is older or unknown, its checkpoints can skip records, so groups may have to consume everything again.", older),
	}
}

// choiceOfStandbys gives each standby a fix of its own, so that no script runs the failovers one after the other.
func choiceOfStandbys(flows []*flow.Flow, failovers []repair.Failover) (fixes []repair.Fix) {
	for i, f := range flows {
		text := fmt.Sprintf("To fail over to %s instead: %s", f.Target, describeStandby(f))
		if i == 0 {
			failovers[i].StateSummary = ""
			text = fmt.Sprintf("%s It has %d standbys: which one is to take over? Choose only one. To fail over to %s: %s",
				failovers[i].Condition(), len(flows), f.Target, describeStandby(f))
		}
		step := repair.ManualStep{Text: "move the groups to " + f.Target, Command: failovers[i].Command()}
		fixes = append(fixes, repair.Fix{Mode: mm2.ModeKafka, Text: text, Steps: []repair.Step{step}, Parts: finding.FixTextParts{IsChoice: true}})
	}
	return fixes
}

func describeStandby(f *flow.Flow) string {
	groups := lists.SetOf(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) string { return c.Group })
	text := "it has checkpoints of " + finding.CountWithNoun(len(groups), "group")
	if f.CheckpointSummary.Unknown() {
		text = "its checkpoints could not be read"
	}
	if last := activity.LastReplication(f).Report(f); last != nil {
		text += ", and last got records about " + finding.FormatAge(1000*last.AgeSeconds) + " ago"
	}
	return strings.TrimSpace(text + ". " + describeSavedGroups(f))
}

func allKnownGroupsLiveElsewhere(f *flow.Flow) bool { return standing.RosterOf(f).AllLiveElsewhere }
