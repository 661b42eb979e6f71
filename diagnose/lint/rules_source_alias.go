package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findSourceAliasInTopics reports topics that MirrorMaker 2 takes for a cycle from 4.4 on (KAFKA-9914). A pattern does not
// show whether such topics exist, so it is reported only for an upgrade, which would stop them without an error.
func findSourceAliasInTopics(f *flow) problems {
	policy, version, opts := f.Policy(), f.setup.version, f.setup.files.opts
	if !version.Has(mm2.SourceAliasIsCycle) || !f.HasComponent(conf.SourceConnector) || policy.Kind == mm2.PolicyIdentity {
		return nil
	}
	filter := f.topicFilter(conf.SourceConnector)
	p := sourceAliasInTopics{include: filter.include}
	areAllJudged := false
	if filter.isKnown() && policy.Kind == mm2.PolicyDefault {
		_, areAllJudged = includedNames(filter.Filter)
		for _, pattern := range slices.Concat(alternativesOf(filter.include.Value), withoutGlobs(opts.Expect.Topics)) {
			topic := exampleName.Replace(pattern)
			if policy.SkipsForSourceAlias(topic, version) && filter.Decide(topic).Passes() && !slices.Contains(p.topics, pattern) {
				p.topics = append(p.topics, pattern)
			}
		}
	}
	if len(p.topics) > 0 || !areAllJudged && opts.upgradesFrom.Lacks(mm2.SourceAliasIsCycle) {
		return problems{p}
	}
	return nil
}

type sourceAliasInTopics struct {
	include setting
	topics  []string // empty if the files do not show which topics are affected
}

func (p sourceAliasInTopics) describe() draft {
	f, policy := p.include.flow, p.include.flow.Policy()
	d := draft{
		slug:     slugs.TopicNotReplicated,
		severity: warningIf(len(p.topics) == 0),
		at:       p.include.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("From 4.4 on, MirrorMaker 2 takes a topic for a cycle and skips it if its name has the source's "+
			"own alias, %q, as a part before a %q (KAFKA-9914).", printable(policy.SourceAlias), policy.Separator),
		consequence: "Such topics are not replicated to " + f.Target + ", and no error is logged.",
		fixes: f.setup.textOnlyFix("Run a version before 4.4 while you need such topics. Another alias avoids the rule too, " +
			"but renames the target topics, and every record is replicated again."),
	}
	switch {
	case len(p.topics) > 0:
		d.cause += " That applies to " + printable(strings.Join(p.topics, ", ")) + "."
	case policy.Kind == mm2.PolicyDefault:
		d.cause += " The files do not show whether the source has such topics: list its topics before you upgrade."
	default:
		d.cause = "From 4.4 on, MirrorMaker 2 skips each topic for which the replication policy's topicSource returns the " +
			"source's own alias, unless the policy extends IdentityReplicationPolicy (KAFKA-9914). A policy that keeps " +
			"topic names may return it for all topics."
		d.fixes = f.setup.textOnlyFix("Test %s with 4.4 before you upgrade.", printable(policy.Class))
	}
	return d
}
