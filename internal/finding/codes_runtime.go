package finding

// runtimeCodes are the codes for workers, brokers and logs (6xx).
var runtimeCodes = []CodeInfo{
	{601, "known-bug", []string{"version-known-bugs"}, Warning, StageNone, "The data shows a known bug in this MirrorMaker 2 version"},
	{602, "acl-missing", []string{"acl-missing-topic", "acl-missing-group"}, Error, StageNone, "MirrorMaker 2's principal lacks an ACL"},
	{603, "mixed-mm2-generations", []string{"claimed-version-contradicted"}, Info, StageNone, "Records come from mixed or unexpected MirrorMaker 2 versions"},
	{604, "partition-count-differs", nil, Info, StageReplication, "The source and target topics have different partition counts"},
	{605, "target-retention-shorter", nil, Warning, StageAccuracy, "Unconsumed records were already deleted from the target topic"},
	{606, "clocks-differ", nil, Info, StageNone, "The clocks of MirrorMaker 2 and mm2doctor differ"},
	{607, "group-coordinator-unavailable", nil, Error, StageCheckpoints, "The group coordinator is unavailable"},
	{608, "config-not-in-force", nil, Warning, StageNone, "The running configuration differs from the file"},
	{609, "checkpoint-task-storm", nil, Warning, StageCheckpoints, "The checkpoint tasks restart repeatedly"},
	{610, "latency-budget", nil, Info, StageCommit, "The intervals add up to a long delay for group offsets"},
	{611, "partition-leaderless", nil, Error, StageReplication, "A partition that the flow depends on has no leader"},
	{612, "store-load-failed", nil, Error, StageCheckpoints, "The checkpoint task is RUNNING but never loaded offset syncs"},
	{613, "trouble-in-log", []string{"mm2-cannot-connect", "mm2-setup-rejected", "mm2-overloaded", "unknown-error-in-log", "worker-churn"}, Warning, StageNone, "MirrorMaker 2's log shows a failure that may be ongoing"},
	{614, "pod-not-running", nil, Error, StageNone, "A pod of MirrorMaker 2 is not running"},
}
