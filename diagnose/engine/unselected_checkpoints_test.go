package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestFixForDisabledSyncAfterACrash(t *testing.T) {
	for _, tc := range []struct {
		name                         string
		rewinds                      int64
		isOtherRead, hasFix, rereads bool
	}{
		{name: "no crash", hasFix: true},
		{name: "the other group is unread", rewinds: 1, rereads: true},
		{name: "the other group is read", rewinds: 1, isOtherRead: true, hasFix: true, rereads: true},
	} {
		s := workingFlow(t)
		isNamed(s)
		hasOffsets(clusterB)(s)
		f := &s.Flows[0]
		editConfigs(f, func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
		})
		f.Syncs.OrZero().Partitions[0].Rewinds = tc.rewinds
		other, checkpoint := *billingGroup(s, clusterA), f.CheckpointSummary.OrZero().Newest[0]
		other.ID, checkpoint.Group = "shipping", "shipping"
		if !tc.isOtherRead {
			other = snapshot.Group{ID: "shipping", ProtocolType: "consumer"}
		}
		flows.EditFact(&s.Clusters[clusterA].Groups, func(groups *[]snapshot.Group) { *groups = append(*groups, other) })
		flows.EditFact(&f.CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest = append(c.Newest, checkpoint) })

		r, rechecks := Run(s, Options{WaitsForCheckpoints: true})
		fix := flows.FindingOf(r, "MM2D-301").Fixes[0]
		enables := len(fix.Steps) > 0 && strings.HasPrefix(fix.Steps[0].Text, "set sync.group.offsets.enabled")
		rereads := slices.ContainsFunc(rechecks, func(a flow.RecheckRequest) bool { return a.NeedsAllGroups })
		if enables != tc.hasFix || rereads != tc.rereads || strings.Contains(fix.Text, "were not read") == tc.hasFix {
			t.Errorf("%s: %+v, asks for the other groups: %v", tc.name, fix, rereads)
		}
	}
}
