package wire

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestOldBrokerIsNotUnreachable(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		versions := kversion.Stable()
		versions.SetMaxKeyVersion(3, 2) // Metadata, as of Kafka 0.10.2
		err := open(t, fake(t, kfake.MaxVersions(versions)).ListenAddrs(), nil).Connect(ctx(t))
		if e, ok := errors.AsType[*InitialConnectionError](err); !ok || e.Code != ConnectTooOld || !strings.Contains(e.Fix, "0.11") {
			t.Error(err)
		}
	})
}

func TestOldFormatIsNotCorrupt(t *testing.T) {
	for format, isOld := range map[byte]bool{0: true, 1: true, 3: false} {
		raw := make([]byte, headerSize)
		raw[atMagic] = format
		_, _, _, err := nextBatch(raw, 0)
		err = &RequestError{API: "Fetch", Err: batchError(err)}
		if IsOldFormat(err) != isOld || isTransient(err) == isOld || strings.Contains(err.Error(), "corrupt") == isOld {
			t.Errorf("format %d: %v", format, err)
		}
	}
}
