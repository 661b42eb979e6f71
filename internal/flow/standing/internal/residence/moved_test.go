package residence

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func TestDecideMove(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*Partition)
		want   tristate.Value
	}{
		"a member committed last":         {func(*Partition) {}, tristate.Yes},
		"a consumer with assign() did":    {func(p *Partition) { p.Author = committer.Standalone }, tristate.Yes},
		"a member or a tool did":          {func(p *Partition) { p.Author = committer.Consumer | committer.Tool }, tristate.Unknown},
		"no epoch, after a recorded move": {func(p *Partition) { p.Author, p.HasArrived = committer.Consumer|committer.Tool, true }, tristate.Yes},
		"no member did":                   {func(p *Partition) { p.Author = committer.Standalone | committer.Tool }, tristate.No},
		"no commit":                       {func(p *Partition) { p.Author = 0 }, tristate.No},
		"no commit time":                  {func(p *Partition) { p.CommitTime = 0 }, tristate.Unknown},
		"no checkpoint time":              {func(p *Partition) { p.CheckpointTime = 0 }, tristate.Unknown},
		"a later checkpoint":              {func(p *Partition) { p.CheckpointTime = 3 }, tristate.No},
		"a repeated checkpoint":           {func(p *Partition) { p.CheckpointTime, p.RepeatsCheckpoints = 3, true }, tristate.Unknown},
		"arrived, no commit time":         {func(p *Partition) { p.HasArrived, p.CommitTime = true, 0 }, tristate.Yes},
		"arrived, a later checkpoint":     {func(p *Partition) { p.HasArrived, p.CheckpointTime = true, 3 }, tristate.No},
		"declared, a later checkpoint": {func(p *Partition) {
			p.HasArrived, p.IsDeclaredOnTarget, p.CheckpointTime = true, true, 3
		}, tristate.Yes},
		"assign() without an epoch": {func(p *Partition) {
			p.Author, p.IsStandalone = committer.Standalone|committer.Tool, true
		}, tristate.Unknown},
		"moved back":              {func(p *Partition) { p.HasReturned = true }, tristate.No},
		"not past the checkpoint": {func(p *Partition) { p.IsPastCheckpoint = false }, tristate.No},
		"ahead without sync":      {func(p *Partition) { p.IsPastCheckpoint, p.IsAheadWithoutSync = false, true }, tristate.Unknown},
		"running, but behind":     {func(p *Partition) { p.HasMembers = true }, tristate.No},
		"running":                 {func(p *Partition) { *p = Partition{HasMembers: true, HasResumed: true} }, tristate.Yes},
	} {
		p := Partition{Author: committer.Member, CommitTime: 2, CheckpointTime: 1, IsPastCheckpoint: true}
		tc.change(&p)
		if got := decideMove(p); got != tc.want {
			t.Errorf("%s: %v, want %v", name, got, tc.want)
		}
	}
}
