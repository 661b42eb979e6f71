package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for mm2doctor's own connections and input.

const ClusterUnreachable Code = 1

var _ = declare(ClusterUnreachable, Declaration{
	Slug:     "cluster-unreachable",
	Slugs:    []slugs.Slug{slugs.ClusterPartlyDown},
	Severity: Error,
	Stage:    StageNone,
	Title:    "A bootstrap server or advertised listener is unreachable",
	Headline: "{cluster} cannot be reached",
})

const AuthenticationFailed Code = 2

var _ = declare(AuthenticationFailed, Declaration{
	Slug:     "authentication-failed",
	Severity: Error,
	Stage:    StageNone,
	Title:    "Authentication to the cluster failed",
	Headline: "authentication to {cluster} failed",
})

const EvidenceDenied Code = 3

var _ = declare(EvidenceDenied, Declaration{
	Slug:     "evidence-denied",
	Severity: Warning,
	Stage:    StageNone,
	Title:    "mm2doctor lacks an ACL for something it needs to read",
	Headline: "mm2doctor lacks an ACL on {cluster}",
})

const APIUnsupported Code = 4

var _ = declare(APIUnsupported, Declaration{
	Slug:     "api-unsupported",
	Severity: Info,
	Stage:    StageNone,
	Title:    "A broker is too old for a request",
	Headline: "a broker of {cluster} is too old for a request",
})

const FlowNotFound Code = 5

var _ = declare(FlowNotFound, Declaration{
	Slug:      slugs.FlowNotFound,
	Slugs:     []slugs.Slug{slugs.SourceTargetExchanged, slugs.FlowNotEnabled, slugs.AliasUnknown},
	Severity:  Error,
	Stage:     StageNone,
	Title:     "The flow was not found between these clusters",
	Breaks:    Breakage{Link: StageReplication, Reach: Blocks, Rank: 10},
	UndoneJob: JobOfSourceConnector,
	Explains:  []Code{OffsetSyncsWrongAlias, GroupFilteredOut, GroupNeverCommitted},
})

const NotMM2 Code = 6

var _ = declare(NotMM2, Declaration{
	Slug:     "not-mm2",
	Severity: Info,
	Stage:    StageNone,
	Title:    "The topics appear to come from another replicator",
})
