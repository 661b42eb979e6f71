package cutover

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestWriteOfFollowAfterAFailbackIsNoConsumer(t *testing.T) {
	r := &runner{Request: &Request{Store: history.Store{Dir: t.TempDir()}}, move: &history.Move{IsReverse: true}}
	commit := func(epoch int32) apply.LiveOffset {
		return apply.LiveOffset{CommittedOffset: plan.CommittedOffset{Offset: 101, LeaderEpoch: epoch}}
	}
	if r.isSourceKeptAsStandby() {
		t.Error("without follow, nothing explains the commit")
	}
	unregister, err := r.Store.Register(history.Service{Command: "follow"})
	if err != nil {
		t.Fatal(err)
	}
	defer unregister()
	if len(r.Store.Services()) == 0 {
		t.Skip("this file system has no locks")
	}
	if !r.isSourceKeptAsStandby() || isOfConsumer(apply.LiveGroup{}, commit(-1)) || !isOfConsumer(apply.LiveGroup{}, commit(0)) {
		t.Error("only a commit without a leader epoch can be that of follow")
	}
}
