package formatters

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestReadJoinsWrappedRecords(t *testing.T) {
	const start = "Checkpoint{consumerGroupId=billing, topicPartition=a.orders-0,\n"
	text := start + "   upstreamOffset=900, downstreamOffset=8\n50, metadata=}\n" + start + "$ exit\n"
	var got []string
	for e := range Read(strings.NewReader(text), Checkpoint) {
		got = append(got, fmt.Sprint(e.Line, e.Checkpoint.Downstream, e.Err == nil))
	}
	if want := []string{"1 850 true", "4 0 false", "5 0 false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
