package recordscmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/serialqueue"
)

const syncLine = "OffsetSync{topicPartition=orders-0, upstreamOffset=7, downstreamOffset=5}\n"

func TestRecordsKeepTheirOrder(t *testing.T) {
	var got, want, said strings.Builder
	p := &topicPrinter{recordPrinter: &recordPrinter{w: bufio.NewWriter(&got), errs: &said}, kind: formatters.OffsetSync, name: "syncs",
		lines: formatters.NewLines(formatters.OffsetSync, false, formatters.Release{})}
	const newKey = (serialqueue.MaxInFlight+2)*linesPerBatch + 7
	const tombstone, end = newKey + linesPerBatch + 3, newKey + linesPerBatch + 9
	for i := range int64(end) {
		sync := formatters.OffsetSyncRecord{Topic: "orders", Partition: int32(i / newKey), Upstream: i}
		key, value, _ := formatters.EncodeOffsetSync(sync)
		if i == tombstone {
			value = nil
		} else {
			want.WriteString(formatters.OffsetSyncText(sync) + "\n")
		}
		p.add(&kafka.Record{Offset: i, Key: key, Value: value})
	}
	p.flush()
	p.w.Flush()
	if got.String() != want.String() || p.decodedCount != end-1 || p.undecodableCount != 1 || !strings.Contains(said.String(), fmt.Sprint("offset ", tombstone)) {
		t.Errorf("%d bytes for %d, %d good, %d bad: %s", got.Len(), want.Len(), p.decodedCount, p.undecodableCount, &said)
	}
	if err := p.wrapReadError(errors.New("gone")); err.Error() != fmt.Sprintf("the output is incomplete: it ends before offset %d of syncs: gone", end) {
		t.Error(err)
	}
}

type onRead func()

func (f onRead) Read([]byte) (int, error) {
	f()
	return 0, io.EOF
}

func TestRecordsAreShownWhileInputIsAwaited(t *testing.T) {
	var out strings.Builder
	var shown string
	p := &recordPrinter{w: bufio.NewWriter(&out)}
	in := io.MultiReader(strings.NewReader(syncLine), onRead(func() { shown = out.String() }))
	if err := p.printFiles([]string{"-"}, in, formatters.OffsetSync); err != nil || shown != syncLine {
		t.Errorf("%q, %v", shown, err)
	}
}
