package followcmd

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// turnTaker keeps follow's commits apart from those of cutover.
type turnTaker struct {
	history *history.Reader
	// isRegistered is set if cutover can see this process, and so tells the operator that it may keep running.
	isRegistered bool
	isDryRun     bool
}

func (t turnTaker) take(from, to plan.Cluster) (follow.Turn, error) {
	end, err := t.announce()
	if err != nil {
		return follow.Turn{}, fmt.Errorf("nothing is written, because cutover would not wait for it: %w; "+
			"make %s writable", err, t.history.Store.Dir)
	}
	h, err := t.history.Between(from, to)
	if err != nil && t.isRegistered {
		end()
		return follow.Turn{}, fmt.Errorf("nothing is written while the history cannot be read, since groups may have moved: %w", err)
	}
	statusOf := func(group string) follow.GroupStatus { return heldStatus(h.HoldOn(group, to.Alias), to.Alias) }
	return follow.Turn{StatusOf: statusOf, End: end}, nil
}

func (t turnTaker) announce() (end func(), err error) {
	if !t.isDryRun {
		end, err = t.history.Store.AnnounceCommits()
		isSeen := t.isRegistered && !errors.Is(err, fs.ErrNotExist) // removing the directory ends the registration
		if err == nil || isSeen {
			return end, err
		}
	}
	return func() {}, nil
}

func heldStatus(hold history.Hold, target string) follow.GroupStatus {
	status := follow.GroupStatus{State: follow.StateRefused, Fix: "mm2doctor cutover status shows what is left to do"}
	switch hold.Reason {
	case history.NotHeld:
		return follow.GroupStatus{}
	case history.HeldForWrite:
		status.Reason = fmt.Sprintf("wave %s is about to set its offsets, so it is left unchanged", hold.Wave)
		status.Fix = "finish or abandon that move; mm2doctor cutover status shows how"
	case history.HeldForDrill:
		status.State, status.Code = follow.StateInUseOnTarget, codes.DrillUnderWay
		status.Reason = fmt.Sprintf("wave %s has begun a drill with it, so it is left unchanged", hold.Wave)
	case history.HeldAfterMove:
		status.State = follow.StateFailedOver
		status.Reason = fmt.Sprintf("wave %s has moved it to %s, so it is left unchanged", hold.Wave, target)
	}
	return status
}
