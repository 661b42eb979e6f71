package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestAuthorizedOperationsOfMM2Credentials(t *testing.T) {
	const syncs = "mm2-offset-syncs.b.internal"
	a := secured(t, "a", allow(aclTopic, "*", opDescribe), allow(aclTopic, syncs, opRead), allow(aclGroup, "*", opDescribe))
	b := start(t, "b").login()
	f := mirror(a, b, flowAB(), "a.orders")
	for _, isMM2 := range []bool{false, true} {
		source := a.open("a", "doctor", nil)
		source.UsesMM2Credentials = isMM2
		c := clusterOf(t, run(t, []snapshot.Flow{f}, source, b.open("b", "", nil)), "a")
		orders, offsetSyncs := topicOf(c, "orders"), topicOf(c, syncs)
		if orders.IsReadDenied != isMM2 || offsetSyncs.IsReadDenied || offsetSyncs.IsWriteDenied != isMM2 {
			t.Errorf("with MirrorMaker 2's credentials %v: %+v, %+v", isMM2, orders, offsetSyncs)
		}
	}
}
