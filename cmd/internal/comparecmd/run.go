package comparecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

type clusterPair struct {
	source, target fetch.Cluster
	flow           *snapshot.Flow
}

// compare runs the comparison. It returns only usage errors; other failures, such as an unreachable cluster, go into the report.
func (o *compareOptions) compare(ctx context.Context, options compare.Options) (*compare.Report, error) {
	sides := clusterPair{source: fetch.Cluster{Alias: "source"}, target: fetch.Cluster{Alias: "target"}}
	report, err := o.compareClusters(ctx, &sides, options)
	if problem.KindOf(err) == problem.Usage {
		return nil, err
	} else if err != nil {
		report = compare.FailedReport(secret.MaskLogins(err.Error()))
	}
	report.Tool, report.Source, report.Target = cli.Tool(), sides.source.Alias, sides.target.Alias
	if options.Shard.Count > 0 {
		report.Shard = cmp.Or(report.Shard, &compare.ShardInfo{Shard: options.Shard})
		report.Shard.Options = o.shardOptions(options)
	}
	return report, nil
}

func (o *compareOptions) compareClusters(ctx context.Context, sides *clusterPair, options compare.Options) (*compare.Report, error) {
	mapped, err := cmdline.ParseTopicMap(o.TopicMap)
	if err != nil {
		return nil, err
	}
	s, err := o.open(ctx)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	if err := sides.selectFlow(s, len(o.Files)+len(o.ConnectURL) > 0); err != nil {
		return nil, err
	}
	if sides.flow != nil {
		model := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{*sides.flow}})
		o.usesReadCommitted = model.Flows[0].UsesReadCommitted()
	}
	ctx, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	source, target := &fetch.LogReader{Client: sides.source.Client}, &fetch.LogReader{Client: sides.target.Client}
	choice := compare.TopicSelection{Flow: sides.flow, ExplicitTopics: session.NamesWithoutWildcards(o.Topics), TopicMap: mapped}
	if choice.TopicFilter, err = session.CompileNameFilter("--topic", o.Topics); err != nil {
		return nil, err
	}
	if choice.SourceTopics, err = source.Topics(ctx); err != nil {
		if _, targetErr := target.Topics(ctx); targetErr == nil && isUnreachable(err) {
			err = fmt.Errorf("%w. %s", err, o.FailoverAdvice(cli.OnlyFlowName(s)))
		}
		return nil, err
	}
	if choice.TargetTopics, err = target.Topics(ctx); err != nil {
		return nil, err
	}
	if err := checkTopicsExist(ctx, source, choice); err != nil {
		return nil, err
	}
	along := history.ComparedFlow{SourceID: source.ClusterID(), TargetID: target.ClusterID()}
	along.Source, along.Target = sides.source.Alias, sides.target.Alias
	if o.Export != "" && len(o.Topics) == 0 {
		choice.ExplicitTopics = o.failedOverTopics(along, choice)
		if excluded := choice.ExcludedReplicas(); len(excluded) > 0 && len(choice.ExplicitTopics) == 0 {
			o.Streams.Notef("the export omits %s, which the flow excludes. After a failover, run it where the failover's history is, "+
				"or name the topics with --topic", flow.JoinTruncated(excluded, 5))
		}
	}
	choice.FindTargetsByContent = func(topics []string) (planner.TargetCandidates, error) {
		limit, _ := cmdline.ParseBudget(cmdline.DefaultBudget)
		copies, _, err := fetch.FindTargetTopics(ctx, fetch.TargetTopicQuery{
			From:            sides.source,
			To:              sides.target,
			Topics:          topics,
			TopicMap:        mapped,
			PreservedFields: options.Fields,
			Budget:          limit,
			Progress:        s.Progress,
		})
		return copies, err
	}
	options.Progress = s.Progress
	options.EndsAtMove, _ = o.History.Store.EndsAtProducersMove(along) // without the history, such records are target-only
	report := compare.Run(ctx, source, target, choice.ResolveTargetTopics(ctx, source, target), options)
	if report.Shard != nil {
		report.Shard.SourceClusterID, report.Shard.TargetClusterID = source.ClusterID(), target.ClusterID()
	}
	for _, pattern := range o.Topics {
		if fits, _ := session.CompileNameFilter("--topic", []string{pattern}); !flow.IsLiteralPattern(pattern) && !slices.ContainsFunc(choice.SourceTopics, fits) {
			report.MarkInconclusive("--topic " + pattern + " matches no source topic; correct or remove it")
		}
	}
	if namesAll := len(o.Topics) > 0 && len(choice.ExplicitTopics) == len(o.Topics); !namesAll && source.MayHideTopics(ctx) {
		report.MarkInconclusive("ACLs may hide source topics from this user; specify each with --topic, or grant the ACLs that mm2doctor acls prints with the same inputs and --for compare")
	}
	if o.Export != "" {
		report, o.purgedTopics = report.WithoutPurgedRepartitionTopics()
		o.exported = o.export(ctx, report, source, target)
		o.recordExport(along, options)
	}
	if report.LacksRecords() || o.Export != "" {
		o.leftBehind = o.explainLeftBehind(report, along)
	}
	return report, nil
}

func isUnreachable(err error) bool {
	return operations.ToCodedError(err).Code == codes.ClusterUnreachable
}

// selectFlow sets the source and target from the session's flow, and fails if there are several. With just --source and --target, no flow
// is required.
func (c *clusterPair) selectFlow(s *session.Session, isConfigured bool) error {
	flows, clusters := s.Flows(), operations.ClustersForFetch(s)
	switch {
	case !s.IsLive():
		return problem.Usagef("a snapshot contains no records; specify an mm2.properties, or --source and --target")
	case len(flows) > 1:
		flags := lists.Map(flows, func(f snapshot.Flow) string { return "--flow " + input.FormatFlowFlag(f.Name()) })
		return problem.Usagef("compare takes one flow at a time, but there are %d; choose one: %s", len(flows), strings.Join(flags, ", "))
	case len(flows) == 0 && !isConfigured:
		c.source, c.target = clusters[0], clusters[1]
		return nil
	case len(flows) == 0 && s.FirstUnresolvedFlow() != nil:
		return problem.Usagef("%s; to compare any two clusters, use --source and --target without a configuration", s.FirstUnresolvedFlow().Cause)
	case len(flows) == 1:
		c.flow = &flows[0]
		for _, cluster := range clusters {
			if cluster.Alias == c.flow.Source {
				c.source = cluster
			}
			if cluster.Alias == c.flow.Target {
				c.target = cluster
			}
		}
	}
	if c.source.Client == nil || c.target.Client == nil {
		return errors.New("could not find both clusters of a flow; specify --source and --target, or run mm2doctor diagnose to see why")
	}
	return nil
}

func checkTopicsExist(ctx context.Context, source *fetch.LogReader, choice compare.TopicSelection) error {
	for _, name := range slices.Concat(choice.ExplicitTopics, slices.Sorted(maps.Keys(choice.TopicMap))) {
		if slices.Contains(choice.SourceTopics, name) {
			continue
		}
		if _, partitions, err := source.Describe(ctx, name); err == nil && partitions == 0 {
			return problem.Usagef("the source has no topic %s. %s", name, cmdline.SuggestName("topic", choice.SourceTopics, name))
		}
	}
	return nil
}
