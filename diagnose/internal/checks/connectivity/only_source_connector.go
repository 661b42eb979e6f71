package connectivity

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var onlySourceConnector = check.Check{
	Code:        codes.CheckpointsMissing,
	Granularity: finding.PerSnapshot,
}.OnSubject(findOnlySourceConnector)

// findOnlySourceConnector explains why two addresses showed no flow, although topics are replicated between them. On
// Connect, only the name of the checkpoints topic reveals the source's alias.
func findOnlySourceConnector(model *flow.Model, _ flow.CheckSubject) check.Problem {
	if !foundNoFlow(model) || model.IsFromPaste() || model.Snap.Inputs != nil && model.Snap.Inputs.HasConfiguration {
		return nil
	}
	asked := model.Snap.UnresolvedFlows[0]
	source, target := model.Clusters[cmp.Or(asked.Source, "source")], model.Clusters[cmp.Or(asked.Target, "target")]
	if source == nil || target == nil || firstTopicLike(target, mm2.CheckpointsTopic) != "" || !hasReplicas(target, source) {
		return nil
	}
	syncsTopic := cmp.Or(firstTopicLike(source, mm2.OffsetSyncsTopic), firstTopicLike(target, mm2.OffsetSyncsTopic))
	if syncsTopic == "" {
		return nil
	}
	return loneSourceConnector{target: target, syncsTopic: syncsTopic}
}

// firstTopicLike returns an internal topic that name gives for any alias, or "".
func firstTopicLike(c *flow.Cluster, name func(alias, separator string) string) string {
	for _, t := range c.Topics.OrZero() {
		if matches, _ := path.Match(name("*", "*"), t.Name); matches {
			return t.Name
		}
	}
	return ""
}

// hasReplicas reports whether the target has a user's topic of the source, with or without a prefix.
func hasReplicas(target, source *flow.Cluster) bool {
	return slices.ContainsFunc(target.Topics.OrZero(), func(t snapshot.Topic) bool {
		_, unprefixed, _ := strings.Cut(t.Name, mm2.DefaultSeparator)
		return !strings.HasPrefix(t.Name, "_") && (source.Topic(t.Name) != nil || source.Topic(unprefixed) != nil)
	})
}

type loneSourceConnector struct {
	target     *flow.Cluster
	syncsTopic string
}

func (p loneSourceConnector) Finding() *finding.Finding {
	return &finding.Finding{
		Severity: finding.Warning,
		Title:    "The flow probably has no checkpoint connector",
		Cause: "a source connector has created " + p.syncsTopic + ", and the target has topics of the source, but no " +
			"checkpoints topic. Only a MirrorCheckpointConnector translates group offsets, and on Connect it has to be created separately",
		Consequence: "No group gets a translated offset. Nothing else was diagnosed.",
	}
}

func (p loneSourceConnector) Fixes(m check.MergedFinding) []repair.Fix {
	advice, flag := repair.ConnectURLFlag(p.target)
	var flags string
	if run := m.Model.Snap.Inputs; run != nil {
		flags = secret.ShellLine(run.Flags, finding.ShellQuote)
	}
	return repair.KafkaFix(advice, 0, repair.ManualStep{
		Text:    "diagnose with the worker's connectors",
		Command: repair.MM2DoctorCommand("diagnose", flags, repair.SelectionFlags(m.Model.Snap.Scope), flag),
	})
}
