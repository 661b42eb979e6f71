package finish

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestWriteOfFollowAfterAFailbackIsNoConsumer(t *testing.T) {
	rec := &record.Recorder{Store: history.Store{Dir: t.TempDir()}, Move: &history.Move{IsReverse: true}}
	commit := func(epoch int32) apply.LiveOffset {
		return apply.LiveOffset{CommittedOffset: plan.CommittedOffset{Offset: 101, LeaderEpoch: epoch}}
	}
	if isSourceKeptAsStandby(rec) {
		t.Error("without follow, nothing explains the commit")
	}
	unregister, err := rec.Store.Register(history.Service{Command: "follow"})
	if err != nil {
		t.Fatal(err)
	}
	defer unregister()
	if len(rec.Store.Services()) == 0 {
		t.Skip("this file system has no locks")
	}
	isOfConsumer := func(epoch int32) bool { return sighting.IsOfConsumer(apply.LiveGroup{}, commit(epoch)) }
	if !isSourceKeptAsStandby(rec) || isOfConsumer(-1) || !isOfConsumer(0) {
		t.Error("only a commit without a leader epoch can be that of follow")
	}
}
