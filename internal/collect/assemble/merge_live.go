package assemble

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// MergeIntoLive fills unknown values in a live snapshot from a snapshot of pasted CLI output. It never copies committed offsets, which date
// from a different time. It returns descriptions of the values added, and of the committed offsets that differ.
func MergeIntoLive(read, pasted *snapshot.Snapshot) (added, differ []string) {
	for i := range read.Flows {
		f := &read.Flows[i]
		at := slices.IndexFunc(pasted.Flows, func(p snapshot.Flow) bool { return p.Name() == f.Name() })
		if at < 0 {
			continue
		}
		p := &pasted.Flows[at]
		if f.WorkerVersion == "" {
			f.WorkerVersion, f.WorkerCluster = p.WorkerVersion, p.WorkerCluster
		}
		// Use pasted states only if they show a problem: a pasted RUNNING does not prove that the connector is still running.
		if slices.ContainsFunc(p.Tasks.ValueOr(nil), func(t snapshot.TaskStatus) bool {
			return t.State == snapshot.Failed || t.State == snapshot.Paused || t.State == snapshot.Stopped
		}) {
			added = append(added, fillUnknown(&f.Tasks, p.Tasks, "the connector states")...)
		}
		added = slices.Concat(added, fillUnknown(&f.RunningConfig, p.RunningConfig, "the effective settings"),
			fillUnknown(&f.AssignedGroups, p.AssignedGroups, "the groups assigned to the checkpoint tasks"))
	}
	for _, c := range read.Clusters {
		for _, p := range pasted.Clusters {
			if p.Alias == c.Alias {
				differ = append(differ, describeOffsetDifferences(&c, &p)...)
			}
		}
	}
	return sorted.Set(added), differ
}

// fillUnknown copies the known fact from into *to if *to is unknown, unless a failed request made it unknown. what
// describes the fact to the user. The result holds what if the fact was copied, and is nil otherwise.
func fillUnknown[T any](to *snapshot.Fact[T], from snapshot.Fact[T], what string) []string {
	if !to.Unknown() || to.Reason().IsRequestFailure() || !from.Known() {
		return nil
	}
	*to = from
	return []string{what}
}

func describeOffsetDifferences(read, pasted *snapshot.Cluster) (out []string) {
	name := func(g *snapshot.Group, o snapshot.CommittedOffset) string {
		return fmt.Sprintf("group %s, %s-%d", g.ID, o.Topic, o.Partition)
	}
	shown := map[string]int64{}
	for _, g := range pasted.Groups.ValueOr(nil) {
		for _, o := range g.Offsets.ValueOr(nil) {
			shown[name(&g, o)] = o.Offset
		}
	}
	for _, g := range read.Groups.ValueOr(nil) {
		for _, o := range g.Offsets.ValueOr(nil) {
			if was, ok := shown[name(&g, o)]; ok && was != o.Offset {
				out = append(out, fmt.Sprintf("%s: %d in the pasted output, %d on %s (the live value is used)", name(&g, o), was, o.Offset, read.Alias))
			}
		}
	}
	return out
}
