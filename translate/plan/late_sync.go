package plan

import (
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// LateSync is the risk that group offset sync lowers offsets after they were written and read back. MirrorMaker 2 reads the
// target's offsets of all groups, and only then commits the checkpoints that are higher. Say it has read 405, and has the
// checkpoint 910. If 950 is written before it commits, the group ends at 910, and gets 40 duplicates.
type LateSync struct {
	Groups []string `json:"groups"` // ids on the target
	// MaxDuplicates is the most that this adds to the duplicates at the planned offsets.
	MaxDuplicates int64 `json:"maxDuplicates"`
	// WaitSeconds is the time after the write by which such a commit has arrived.
	WaitSeconds int64 `json:"waitSeconds"`
}

func (s LateSync) IsZero() bool { return len(s.Groups) == 0 }

func (s LateSync) Wait() time.Duration { return time.Duration(s.WaitSeconds) * time.Second }

// AfterFlag returns the value for translate verify --after.
func (s LateSync) AfterFlag() string { return fmt.Sprintf("%dm", s.Wait()/time.Minute) }

// LateSync sums up the risk. duplicatesOf gives each group's part; see Group.LateSyncDuplicates.
func (p *Plan) LateSync(duplicatesOf func(*Group) int64) (s LateSync) {
	for i := range p.Groups {
		if duplicates := duplicatesOf(&p.Groups[i]); duplicates > 0 {
			s.Groups = append(s.Groups, p.Groups[i].TargetGroup)
			s.MaxDuplicates += duplicates
		}
	}
	if !s.IsZero() {
		s.WaitSeconds = int64(longestSyncRound(p.Scope.TotalGroups) / time.Second)
	}
	return s
}

// longestSyncRound returns whole minutes. A round takes two requests for each group, one after another, whatever
// sync.group.offsets.interval.seconds is.
func longestSyncRound(groups int) time.Duration {
	const shortest, perGroup = 2 * time.Minute, 300 * time.Millisecond
	reads := time.Duration(groups) * perGroup
	return max(shortest, (reads + time.Minute - 1).Truncate(time.Minute))
}

// LateSyncDuplicates sums up the group's rows, if the target stays as the plan found it until the write.
func (g *Group) LateSyncDuplicates() int64 {
	return lists.Sum(g.Rows, func(r Row) int64 { return r.LateSyncDuplicates(r.CurrentCommit) })
}

// LateSyncDuplicates returns by how many offsets a LateSync can lower the row's offset, once that has replaced the given
// commit, which may be nil.
func (r *Row) LateSyncDuplicates(replaced *CommittedOffset) (most int64) {
	if r.Action != ActionCommit || r.TargetOffset == nil {
		return 0
	}
	for _, checkpoint := range r.DueCheckpoints {
		if replaced == nil || replaced.Offset < checkpoint {
			most = max(most, *r.TargetOffset-checkpoint)
		}
	}
	return most
}
