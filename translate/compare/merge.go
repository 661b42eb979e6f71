package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// ShardFile is the result of one shard, as returned by ReadShardReport, and the name of its file.
type ShardFile struct {
	Name string
	*Report
}

// hasFailed reports whether the shard ended before it had listed the topics, so that it says nothing about the clusters.
func (f ShardFile) hasFailed() bool {
	return f.Shard.SourceClusterID == "" && len(f.Shard.PartitionCounts) == 0 && len(f.InconclusiveReasons) > 0
}

// Merge joins the results of all shards into the report of an unsharded run. It fails unless it gets each shard of one comparison exactly
// once. Whatever no shard covered makes the report inconclusive. files must not be empty.
func Merge(files []ShardFile) (*Report, error) {
	files = slices.SortedStableFunc(slices.Values(files), func(a, b ShardFile) int { return cmp.Compare(a.Shard.Index, b.Shard.Index) })
	first := files[max(0, slices.IndexFunc(files, func(f ShardFile) bool { return !f.hasFailed() }))]
	for _, f := range files {
		if what := differenceBetween(first, f); what != "" {
			return nil, fmt.Errorf("%s and %s are not shards of the same comparison: they differ in %s", first.Name, f.Name, what)
		}
	}
	if err := checkEachShardOnce(files); err != nil {
		return nil, err
	}
	out := emptyReport()
	out.Tool, out.Source, out.Target, out.Since, out.Allowed = first.Tool, first.Source, first.Target, first.Since, first.Allowed
	partitionCounts, parts := map[string]int{}, map[string][]topicPart{}
	var reasons []string
	for _, f := range files {
		for topic, n := range f.Shard.PartitionCounts {
			partitionCounts[topic] = max(partitionCounts[topic], n)
		}
		for _, t := range f.Topics {
			parts[t.Topic] = append(parts[t.Topic], topicPart{f.Shard.Shard, t})
		}
		for _, why := range f.InconclusiveReasons {
			if f.hasFailed() {
				why = fmt.Sprintf("shard %s: %s", f.Shard, why)
			}
			reasons = lists.AppendNew(reasons, why)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(partitionCounts)) {
		out.addTopic(mergeTopic(topic, parts[topic], partitionCounts[topic], out.Allowed))
	}
	if hasFailed := slices.ContainsFunc(files, ShardFile.hasFailed); !out.IsMeaningful() && !hasFailed {
		out.MarkInconclusive(whyNoRecords)
	}
	for _, why := range reasons {
		out.MarkInconclusive(why)
	}
	return out, nil
}

// differenceBetween names a setting in which two shards differ, or returns "".
func differenceBetween(a, b ShardFile) string {
	type setting struct{ name, a, b string }
	settings := []setting{
		{"the number of shards", strconv.Itoa(a.Shard.Count), strconv.Itoa(b.Shard.Count)},
		{"the version of mm2doctor", a.Tool.Version, b.Tool.Version},
	}
	if !a.hasFailed() && !b.hasFailed() {
		settings = append(settings, setting{"the source cluster", a.Shard.SourceClusterID, b.Shard.SourceClusterID},
			setting{"the target cluster", a.Shard.TargetClusterID, b.Shard.TargetClusterID},
			setting{"the flow", a.Source + "->" + a.Target, b.Source + "->" + b.Target})
	}
	for _, flag := range slices.Concat(slices.Sorted(maps.Keys(a.Shard.Options)), slices.Sorted(maps.Keys(b.Shard.Options))) {
		name := strings.Replace(flag, "allow", "accept", 1) // shard results keep the flag's former name
		settings = append(settings, setting{"--" + name, a.Shard.Options[flag], b.Shard.Options[flag]})
	}
	for _, s := range settings {
		if s.a != s.b {
			return fmt.Sprintf("%s (%q and %q)", s.name, s.a, s.b)
		}
	}
	return ""
}

// checkEachShardOnce returns an error if the result of a shard is missing or given twice. files must be sorted by shard
// index.
func checkEachShardOnce(files []ShardFile) error {
	count, present := files[0].Shard.Count, map[int]bool{}
	for i, f := range files {
		if present[f.Shard.Index] {
			return fmt.Errorf("shard %s is given twice, in %s and %s; specify one result for each shard", f.Shard, files[i-1].Name, f.Name)
		}
		present[f.Shard.Index] = true
	}
	if len(files) < count {
		return fmt.Errorf("results are missing for %d of %d shards (%s); run those, and specify all files", count-len(files), count, listAbsent(present, count))
	}
	return nil
}

// listAbsent formats the first few of the shard indexes from 0 to count-1 that are not in present, for an error
// message.
func listAbsent(present map[int]bool, count int) string {
	const most = 10
	var absent []string
	for n := 0; n < count && len(absent) <= most; n++ {
		if !present[n] {
			absent = append(absent, strconv.Itoa(n))
		}
	}
	if len(absent) > most {
		absent[most] = "..."
	}
	return strings.Join(absent, ", ")
}
