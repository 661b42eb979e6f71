package session

import (
	"net"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOnlyAnUncreatedReturnWorkerMayBeMissing(t *testing.T) {
	s := &Session{}
	s.Request.Flows = []snapshot.Flow{{Resource: &snapshot.StrimziResource{Name: "to-c-return"}}}
	for lookup, want := range map[net.DNSError]bool{
		{Name: "to-b-return-mirrormaker2-api.kafka.svc", IsNotFound: true}: true,
		{Name: "to-b-return-mirrormaker2-api", IsTimeout: true}:            false,
		{Name: "to-b-mirrormaker2-api", IsNotFound: true}:                  false,
		{Name: "to-c-return-mirrormaker2-api", IsNotFound: true}:           false,
	} {
		if got := isUncreatedReturnWorker(s, collect.WorkerFailure{Err: &lookup}); got != want {
			t.Errorf("%+v: got %v", lookup, got)
		}
	}
}
