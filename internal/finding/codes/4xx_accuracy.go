package codes

import "github.com/mm2doctor/mm2doctor/internal/finding/slugs"

// The codes for the accuracy of committed offsets.

const NegativeLag Code = 401

var _ = declare(NegativeLag, Declaration{
	Slug:     "negative-lag",
	Severity: Error,
	Stage:    StageAccuracy,
	Title:    "The target offset is beyond the log end offset",
	Headline: "{group} {is|are} beyond the log end offset on {target}",
	Label:    "beyond the log",
	Explains: []Code{TargetLeaderEpochWrong},
})

const TooManyDuplicates Code = 402

var _ = declare(TooManyDuplicates, Declaration{
	Slug:      "re-read-over-budget",
	Severity:  Warning,
	Stage:     StageAccuracy,
	Title:     "A failover would cause more duplicates than allowed",
	Headline:  "{group} would get more duplicates than allowed",
	Label:     "offset far behind",
	Breaks:    Breakage{Link: StageCommit, Reach: Harms, SymptomOf: Blocks, Rank: 40},
	UndoneJob: JobOfEitherConnector,
})

const OffsetCopiedUntranslated Code = 403

var _ = declare(OffsetCopiedUntranslated, Declaration{
	Slug:     "offset-copied-untranslated",
	Severity: Error,
	Stage:    StageAccuracy,
	Title:    "A source offset was used on the target without translation",
	Headline: "{group} {has|have} untranslated offsets on {target}",
	Label:    "not translated",
	Explains: []Code{WouldSkipRecords, SyncTooOldToExtrapolate},
})

const WouldSkipRecords Code = 404

var _ = declare(WouldSkipRecords, Declaration{
	Slug:     "would-skip-records",
	Slugs:    []slugs.Slug{slugs.MaybeReadOnTarget},
	Severity: Error,
	Stage:    StageAccuracy,
	Title:    "The target offset would skip unconsumed records",
	Headline: "{group} would skip records on {target}",
	Label:    "offset too high",
})

const SyncTooOldToExtrapolate Code = 405

var _ = declare(SyncTooOldToExtrapolate, Declaration{
	Slug:     "sync-too-old-to-extrapolate",
	Severity: Error,
	Stage:    StageAccuracy,
	Title:    "An old MirrorMaker 2 version estimated an offset too high",
	Headline: "MirrorMaker 2 estimated an offset of {group} too high",
	Label:    "extrapolated offset",
	Explains: []Code{WouldSkipRecords},
})

const OffsetFromEarlierTopic Code = 406

var _ = declare(OffsetFromEarlierTopic, Declaration{
	Slug:     "offset-from-earlier-topic",
	Severity: Error,
	Stage:    StageAccuracy,
	Title:    "Old offsets refer to a topic that has since been recreated",
	Headline: "old offsets refer to {topic}, which {was|were} recreated",
	Label:    "topic was recreated",
	Explains: []Code{NegativeLag, OffsetCopiedUntranslated, SyncTooOldToExtrapolate},
})

const FailbackReinjects Code = 407

var _ = declare(FailbackReinjects, Declaration{
	Slug:     slugs.FailbackReinjects,
	Slugs:    []slugs.Slug{slugs.IdentityLoop, slugs.AliasLoop, slugs.UnseenOppositeFlow, slugs.ReplicatedBack},
	Severity: Error,
	Stage:    StageReplication,
	Title:    "Records are replicated in a loop",
	Headline: "records of {topic} are replicated in a loop",
	Label:    "replication loop",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})

const NoKnownCause Code = 408

var _ = declare(NoKnownCause, Declaration{
	Slug:      "no-known-cause",
	Severity:  Error,
	Stage:     StageAccuracy,
	Title:     "A failover would go wrong, and no known cause explains it",
	Headline:  "{group} would not resume correctly, for no known cause",
	UndoneJob: JobOfEitherConnector,
})

const RecordsArriveTwice Code = 409

var _ = declare(RecordsArriveTwice, Declaration{
	Slug:     slugs.RecordsArriveTwice,
	Slugs:    []slugs.Slug{slugs.ConnectorsOverlap, slugs.EarlierFeed},
	Severity: Warning,
	Stage:    StageReplication,
	Title:    "The same records reach a cluster by two paths",
	Headline: "records of {topic} reach {target} by two paths",
	Breaks:   Breakage{Link: StageReplication, Reach: Harms},
})
