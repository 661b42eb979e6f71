package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func TestUnknownReasonForBrokerErrors(t *testing.T) {
	for _, c := range []struct {
		err  wire.RequestError
		want snapshot.ReasonCode
	}{
		{wire.RequestError{Code: kafka.CoordinatorNotAvailable}, "coordinator"},
		{wire.RequestError{Code: kafka.CoordinatorLoadInProgress}, "coordinator"},
		{wire.RequestError{Code: kafka.NotCoordinator}, "coordinator"},
		{wire.RequestError{Code: kafka.NotCoordinator, Hint: "grant Describe on topic __consumer_offsets"}, "failed"},
		{wire.RequestError{Code: kafka.UnsupportedVersion}, "unsupported"},
		{wire.RequestError{Code: kafka.GroupAuthorizationFailed}, "denied"},
		{wire.RequestError{Code: kafka.LeaderNotAvailable}, "failed"},
	} {
		if unknown := unknownReason("b", "OffsetFetch", "g", &c.err); unknown.Code != c.want || unknown.API != "OffsetFetch g" {
			t.Errorf("%v: %+v, want %s", c.err.Code, unknown, c.want)
		}
	}
}
