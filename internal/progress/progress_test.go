package progress

import (
	"testing"
	"time"
)

func TestDescribe(t *testing.T) {
	for _, c := range []struct {
		done, total int64
		elapsed     time.Duration
		want        string
	}{
		{0, 10, time.Minute, "0%"},
		{1, 10, time.Millisecond, "10%"},
		{4, 10, 4 * time.Second, "40%, about 6s left"},
		{999, 1000, time.Second, "99%, about 1s left"},
		{1, 100, 10 * time.Second, "1%, about 16m left"},
		{1, 100, 10 * time.Minute, "1%, about 16.5h left"},
		{12, 10, time.Minute, "100%"},
	} {
		if got := Describe(c.done, c.total, c.elapsed); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestAJobEndsAtItsTimeLimit(t *testing.T) {
	if got := DescribeWithin(1, 100, time.Minute, 4*time.Minute); got != "1%, about 4m left" {
		t.Error(got)
	}
}
