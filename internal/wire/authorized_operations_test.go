package wire

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestOmittedOperationsAreNoPermission(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t)
		k.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
			if !r.(*kmsg.MetadataRequest).IncludeTopicAuthorizedOperations {
				return nil, nil, false
			}
			resp := r.ResponseKind().(*kmsg.MetadataResponse)
			for name, operations := range map[string]int32{"silent": operationsOmitted, "denied": 1 << 8, "allowed": 1 << 3} {
				resp.Topics = append(resp.Topics, kmsg.MetadataResponseTopic{Topic: &name, AuthorizedOperations: operations})
			}
			return resp, nil, true
		})
		denied, err := open(t, k.ListenAddrs(), nil).TopicsWithoutRead(ctx(t), []string{"allowed", "denied", "silent"})
		if !slices.Equal(denied, []string{"denied"}) || !errors.Is(err, errNoOperations) {
			t.Errorf("%q, %v", denied, err)
		}
	})
}
