package connectivity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	{Code: codes.ClusterUnreachable, Granularity: finding.PerCluster, RequiredFacts: finding.InitialConnection, Run: contactCheck(1), Fixes: fixConnection},
	{Code: codes.AuthenticationFailed, Granularity: finding.PerCluster, RequiredFacts: finding.InitialConnection, Run: contactCheck(2), Fixes: fixConnection},
	{Code: codes.EvidenceDenied, Granularity: finding.PerCluster, RequiredFacts: finding.InitialConnection, Run: findDenied, Fixes: check.FixesFromDetail},
	{Code: codes.FlowNotFound, Granularity: finding.PerSnapshot, Run: findUnresolved, Fixes: recordedFix},
	{Code: codes.FlowNotFound, Granularity: finding.PerFlow, RequiredFacts: finding.CheckpointsTopic | finding.SyncsTopic, Applies: isReachableDedicatedOrStrimzi, Run: findNeverRan, Fixes: startWithFile},
}

// contactCheck returns a Check.Run function that reports mm2doctor's failure to connect to a cluster, for failures with the given code.
func contactCheck(code int) func(*flow.Model, flow.CheckSubject) *finding.Finding {
	return func(model *flow.Model, s flow.CheckSubject) *finding.Finding {
		c := s.Cluster.InitialConnectionFailure()
		if c == nil || c.Code != code {
			return nil
		}
		o := finding.NamedValues{{Name: "bootstrap", Value: strings.Join(s.Cluster.Bootstrap, ",")}}
		if c.Listener != "" {
			o = append(o, snapshot.NameValue{Name: "listener", Value: c.Listener})
		}
		fd := &finding.Finding{Observed: o, Cause: c.Summary + ": " + c.Why,
			Consequence:     "Nothing on " + s.Cluster.Alias + " could be read; checks that need it were skipped.",
			ConfirmCommands: []finding.SuggestedCommand{{Cluster: s.Cluster.Alias, Command: "kafka-broker-api-versions.sh --bootstrap-server " + repair.BootstrapArgs(s.Cluster), LookFor: "whether Kafka's own client can connect"}},
		}
		return fd
	}
}

func fixConnection(x check.MergedFinding) []repair.Fix {
	c := x.Subjects[0].Cluster
	fixes := repair.KafkaFix(c.InitialConnectionFailure().Advice, 0)
	if steps := sourceLostSteps(x.Model, c); x.Finding.Code == codes.ClusterUnreachable && len(steps) > 0 {
		fixes = append(fixes, repair.KafkaFix("If "+c.Alias+" is permanently lost, consumers resume on the other cluster from what remains there. To see the plan (nothing is written):", 0, steps...)...)
	}
	return fixes
}

// sourceLostSteps returns a translate --source-lost step for each flow whose source is the unreachable cluster c.
func sourceLostSteps(model *flow.Model, c *flow.Cluster) []repair.Step {
	var out []repair.Step
	for _, f := range model.Flows {
		if f.Source == c.Alias && f.Dst.InitialConnectionFailure() == nil {
			out = append(out, repair.ManualStep{Text: "show where the groups of " + f.Name() + " would resume on " + f.Target, Command: repair.TranslateCommand(f, "--source-lost", "")})
		}
	}
	if len(model.Flows) > 0 || len(model.Snap.Clusters) != 2 {
		return out
	}
	// Only bootstrap servers were given and one cluster is unreachable, so no flow was discovered.
	flow, text := "SOURCE:TARGET", "; SOURCE and TARGET are the aliases that MirrorMaker 2 uses for the two clusters"
	source := "source"
	if len(model.Snap.Scope.Flows) == 1 {
		id := mm2.ParseFlowID(model.Snap.Scope.Flows[0])
		flow, source, text = id.FlagValue(), id.Source, ""
	}
	o := model.Clusters[model.Snap.Clusters[0].Alias]
	if o == c {
		o = model.Clusters[model.Snap.Clusters[1].Alias]
	}
	if o.InitialConnectionFailure() != nil || c.Alias != source {
		return nil
	}
	return []repair.Step{repair.ManualStep{Text: "show where its groups would resume" + text, Command: "mm2doctor translate " + repair.MM2DoctorClusterArgs("--target", "", o) + " --flow " + finding.ShellQuote(flow) + " --source-lost"}}
}

func findDenied(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	if c := s.Cluster.InitialConnectionFailure(); c != nil && c.Code == int(codes.EvidenceDenied) {
		fd := contactCheck(3)(model, s)
		fd.Detail = repair.KafkaFix(c.Advice, 0)
		return fd
	}
	var whys []string
	var rights []flow.ACLOperation
	for _, unknown := range failedReads(model, s.Cluster, "denied") {
		whys = append(whys, unknown.API+": "+unknown.Why)
		rights = append(rights, permissionsFor(unknown)...)
	}
	if len(whys) == 0 {
		return nil
	}
	slices.Sort(whys)
	whys = slices.Compact(whys)
	who, text := s.Cluster.Principal, "Grant read access to mm2doctor's principal, or run mm2doctor as a principal that has it."
	if who == "" {
		who = "User:PRINCIPAL"
		text += " PRINCIPAL is the name that mm2doctor authenticates as."
	}
	fd := &finding.Finding{
		Detail:          repair.KafkaFix(text, 0),
		Observed:        finding.NamedValues{{Name: "refused", Value: len(whys)}, {Name: "first", Value: whys[0]}},
		Cause:           fmt.Sprintf("%s denied %d of mm2doctor's read requests: %s", s.Cluster.Alias, len(whys), strings.Join(whys[:min(3, len(whys))], "; ")),
		Consequence:     "Stages that need this information are not checked.",
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: s.Cluster.Alias, Command: "kafka-acls.sh --bootstrap-server " + repair.BootstrapArgs(s.Cluster) + " --list", LookFor: "the ACLs of mm2doctor's principal"}},
	}
	if s.Cluster.Principal != "" {
		fd.AddEvidence("principal", s.Cluster.Principal)
	}
	if len(rights) > 0 {
		fd.Detail = repair.GrantACLsFixes(s.Cluster, who, text, withWildcards(rights))
	}
	return fd
}

// failedReads returns the requests to a cluster that failed with the given code: "denied" by an ACL, or "unsupported" by the brokers.
func failedReads(model *flow.Model, c *flow.Cluster, code string) []*snapshot.UnknownReason {
	var out []*snapshot.UnknownReason
	add := func(unknown *snapshot.UnknownReason) {
		if unknown != nil && unknown.Code == code && unknown.Cluster == c.Alias && !slices.ContainsFunc(out, func(o *snapshot.UnknownReason) bool { return *o == *unknown }) {
			out = append(out, unknown)
		}
	}
	for i := range model.Snap.FailedReads {
		add(&model.Snap.FailedReads[i])
	}
	add(c.Topics().Reason())
	add(c.Groups().Reason())
	if code == "unsupported" {
		add(c.GroupsComplete.Reason()) // denied requests are not added here: the loop below adds them per group
		add(c.Acls().Reason())
		add(c.Settings().Reason())
	}
	for _, g := range c.Groups().ValueOr(nil) {
		add(g.State.Reason())
		add(g.Offsets.Reason())
	}
	for _, t := range c.Topics().ValueOr(nil) {
		add(t.UnknownReason)
		for _, p := range t.Partitions {
			add(p.End.Reason())
		}
	}
	for _, f := range model.Flows {
		add(f.Syncs().Reason())
		add(f.CheckpointTopicSummary().Reason())
	}
	if code == "denied" && slices.ContainsFunc(model.Flows, func(f *flow.Flow) bool { return f.Source == c.Alias && f.AllSourceGroupsMayBeHidden() }) {
		add(c.GroupsMayBeHiddenReason())
	}
	slices.SortFunc(out, func(a, b *snapshot.UnknownReason) int { return strings.Compare(a.API+a.Why, b.API+b.Why) })
	return out
}

// maxNamedResources is how many groups or topics a suggested kafka-acls.sh command may name. With more, it uses a wildcard.
const maxNamedResources = 5

func withWildcards(rs []flow.ACLOperation) []flow.ACLOperation {
	names := map[string]map[string]bool{}
	for _, r := range rs {
		if names[r.Resource] == nil {
			names[r.Resource] = map[string]bool{}
		}
		names[r.Resource][r.Name] = true
	}
	var out []flow.ACLOperation
	for _, r := range rs {
		if r.Resource != "CLUSTER" && len(names[r.Resource]) > maxNamedResources {
			r.Name = "*"
		}
		if !slices.Contains(out, r) {
			out = append(out, r)
		}
	}
	return out
}

func permissionsFor(unknown *snapshot.UnknownReason) []flow.ACLOperation {
	kind, name, ok := strings.Cut(unknown.API, " ")
	if !ok {
		return nil
	}
	switch kind {
	case "DescribeGroups", "OffsetFetch", "FindCoordinator", "ConsumerGroupDescribe":
		return []flow.ACLOperation{{Operation: "DESCRIBE", Resource: "GROUP", Name: name}}
	case "Fetch", "ListOffsets", "Metadata":
		return []flow.ACLOperation{{Operation: "READ", Resource: "TOPIC", Name: name}, {Operation: "DESCRIBE", Resource: "TOPIC", Name: name}}
	case "ListGroups": // mm2doctor goes on to describe the listed groups, so it needs that permission too
		return []flow.ACLOperation{{Operation: "DESCRIBE", Resource: "CLUSTER", Name: flow.ClusterResourceName}, {Operation: "DESCRIBE", Resource: "GROUP", Name: "*"}}
	case "DescribeCluster":
		return []flow.ACLOperation{{Operation: "DESCRIBE", Resource: "CLUSTER", Name: flow.ClusterResourceName}}
	}
	return nil
}

// findUnresolved reports a flow that the user asked for, but that was not found in the configuration or on the clusters.
func findUnresolved(model *flow.Model, _ flow.CheckSubject) *finding.Finding {
	if len(model.Snap.UnresolvedFlows) == 0 {
		return nil
	}
	p := model.Snap.UnresolvedFlows[0]
	f := &finding.Finding{Slug: p.Slug, Flow: p.Flow, Cause: p.Cause, Observed: finding.NamedValues(p.Observed),
		Consequence: "The flow was not diagnosed."}
	return f
}

// recordedFix returns the fix that the snapshot stores for a requested flow that was not found.
func recordedFix(x check.MergedFinding) []repair.Fix {
	p := x.Model.Snap.UnresolvedFlows[0]
	if p.Fix == "" {
		return nil
	}
	fix := repair.Fix{Mode: cmp.Or(p.Mode, mm2.ModeDedicated), Text: p.Fix}
	if p.Key != "" {
		fix.Steps = []repair.Step{repair.ManualStep{Text: "add the line", File: p.File, Properties: finding.NamedValues{{Name: p.Key, Value: p.Value}}}, repair.ManualStep{Text: "restart MirrorMaker 2"}}
	}
	return []repair.Fix{fix}
}

func isReachableDedicatedOrStrimzi(_ *flow.Model, s flow.CheckSubject) bool {
	return (s.Flow.Mode == mm2.ModeDedicated || s.Flow.Mode == mm2.ModeStrimzi) && s.Flow.FileConnectorConfigs().Known() && s.Flow.Src.InitialConnectionFailure() == nil && s.Flow.Dst.InitialConnectionFailure() == nil
}

// findNeverRan reports that none of the topics which MirrorMaker 2 creates at startup exists.
func findNeverRan(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	unknown := f.RunningConnectorConfigs().Reason()
	if !f.CheckpointTopicSummary().Absent() || !f.Syncs().Absent() || f.SyncsTopicOnWrongCluster().Known() || unknown == nil || unknown.Code != "absent" {
		return nil
	}
	if f.Src.Topic(f.CheckpointsTopic) != nil {
		return &finding.Finding{
			Slug:        slugs.SourceTargetExchanged,
			Observed:    finding.NamedValues{{Name: "found", Value: f.CheckpointsTopic + " on the cluster given as " + f.Source}, {Name: "belongs on", Value: f.Target}},
			Cause:       fmt.Sprintf("source and target are swapped: %s, which %s writes to its target, is on the cluster whose address is configured for %s", f.CheckpointsTopic, f.Name(), f.Source),
			Consequence: "The flow was not diagnosed.",
		}
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "looked for", Value: f.CheckpointsTopic + " and " + repair.WorkerStorageTopic(f, "config") + " on " + f.Target + ", " + f.SyncsTopic + " on " + f.SyncsCluster}},
		Cause:           fmt.Sprintf("none of the topics that MirrorMaker 2 creates on startup exist: it has never run %s between these clusters, or it ran with other aliases", f.Name()),
		Consequence:     "Nothing is replicated and no offsets are translated.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Dst, "topics with other aliases, if any")},
	}
	if mayBeStarting(f) {
		fd.Kind = finding.KindTransient
		fd.Cause = fmt.Sprintf("none of the topics that MirrorMaker 2 creates on startup exist: it has never run %s here, or it is still starting; use --observe 1m to decide", f.Name())
	}
	return fd
}

// mayBeStarting reports whether MirrorMaker 2 may still be starting and about to create its internal topics. It is false if the topics
// stayed missing between snapshots taken far enough apart, or if the target has a checkpoints topic under another alias.
func mayBeStarting(f *flow.Flow) bool {
	ofOtherFlow := func(t snapshot.Topic) bool {
		return strings.Contains(t.Name, "checkpoints") && f.IsKafkaOrMM2InternalTopic(t.Name)
	}
	return !f.SnapshotsRuleOutTransientState() && !slices.ContainsFunc(f.Dst.Topics().ValueOr(nil), ofOtherFlow)
}

func startWithFile(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	switch {
	case x.Finding.Slug == slugs.SourceTargetExchanged:
		return repair.MM2Fix(fmt.Sprintf("Swap the addresses of %s and %s.", f.Source, f.Target), 0, repair.ManualStep{Text: "swap the two addresses", File: f.File,
			Properties: finding.NamedValues{{Name: f.Source + ".bootstrap.servers", Value: strings.Join(f.Dst.Bootstrap, ",")}, {Name: f.Target + ".bootstrap.servers", Value: strings.Join(f.Src.Bootstrap, ",")}}})
	case f.Mode == mm2.ModeStrimzi:
		return repair.MM2Fix("Make sure that the resource was applied and that the operator rolled it out, or correct its aliases to those it was applied with.", repair.RestartToFirstCommitMs(f),
			repair.ManualStep{Text: "check the conditions that the operator reports for the resource", Command: repair.KubectlCommand(f, "get", "-o jsonpath='{.status.conditions}'")})
	}
	return repair.MM2Fix("Start MirrorMaker 2 with this file, or correct the aliases in `clusters` to those it was started with.", repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
}
