package scripts

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// TestCompareScripts runs testdata/compare/*.txtar against two empty brokers, $A and $B, which are configured in mm2.properties.
//
//	topic A|B NAME [FIRST-LAST[h]...]   create a topic with these numbered records; h adds a header
//	unusual A|B NAME                    append transactions with null, empty and binary fields
//	compact A|B NAME                    set cleanup.policy=compact
//	owneronly FILE                      check that the file has mode 0600
func TestCompareScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:       "testdata/compare",
		Condition: scriptCondition,
		Setup: func(e *testscript.Env) error {
			settings := "clusters = a, b\na->b.enabled = true\ntopics.exclude = private\n"
			for _, name := range []string{"A", "B"} {
				c, err := fakekafka.New(kfake.ClusterID(name))
				if err != nil {
					return err
				}
				e.Defer(c.Close)
				e.Setenv(name, c.ListenAddrs()[0])
				settings += strings.ToLower(name) + ".bootstrap.servers = " + c.ListenAddrs()[0] + "\n"
			}
			return os.WriteFile(filepath.Join(e.WorkDir, "mm2.properties"), []byte(settings), 0o600)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "object": object, "fits": fits, "topic": numberedTopic,
			"unusual": unusualRecords, "compact": compactTopic, "owneronly": ownerOnly},
	})
}

func numberedTopic(ts *testscript.TestScript, _ bool, args []string) {
	c, err := kgo.NewClient(kgo.SeedBrokers(ts.Getenv(args[0])), kgo.DefaultProduceTopic(args[1]))
	ts.Check(err)
	defer c.Close()
	_, err = kadm.NewClient(c).CreateTopic(context.Background(), 1, 1, map[string]*string{"retention.ms": new("-1")}, args[1])
	ts.Check(err)
	var records []*kgo.Record
	for _, recordRange := range args[2:] {
		var first, last int
		_, err := fmt.Sscanf(recordRange, "%d-%d", &first, &last)
		ts.Check(err)
		for n := first; n <= last; n++ {
			r := kgo.KeyStringRecord(strconv.Itoa(n), "record "+strconv.Itoa(n))
			if r.Timestamp = time.Date(2025, 1, 1, 0, 0, n, 0, time.UTC); strings.HasSuffix(recordRange, "h") {
				r.Headers = []kgo.RecordHeader{{Key: "via"}}
			}
			records = append(records, r)
		}
	}
	ts.Check(c.ProduceSync(context.Background(), records...).FirstErr())
}
