package scripts

import (
	"context"
	"os"
	"runtime"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// unusualRecords appends to a topic a committed transaction, an aborted one and another committed one, with null, empty and binary fields.
func unusualRecords(ts *testscript.TestScript, _ bool, args []string) {
	c, err := kgo.NewClient(kgo.SeedBrokers(ts.Getenv(args[0])), kgo.DefaultProduceTopic(args[1]), kgo.TransactionalID("unusual"))
	ts.Check(err)
	defer c.Close()
	headers := []kgo.RecordHeader{{Key: "h"}, {Key: "h", Value: []byte{}}, {Key: "", Value: []byte{0x80}}, {Key: "\xff", Value: []byte("x")}}
	for i, r := range []*kgo.Record{
		{Value: []byte{}, Headers: headers},
		{Value: []byte("aborted")},
		{Key: []byte{}},
		{Key: []byte{0xff, 0}, Value: []byte("<é>\n\x00")},
	} {
		r.Timestamp = time.UnixMilli(1735700000000)
		ts.Check(c.BeginTransaction())
		ts.Check(c.ProduceSync(context.Background(), r).FirstErr())
		ts.Check(c.EndTransaction(context.Background(), i != 1))
	}
}

func compactTopic(ts *testscript.TestScript, _ bool, args []string) {
	c, err := kgo.NewClient(kgo.SeedBrokers(ts.Getenv(args[0])))
	ts.Check(err)
	defer c.Close()
	policy := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}}
	_, err = kadm.NewClient(c).AlterTopicConfigs(context.Background(), policy, args[1])
	ts.Check(err)
}

func ownerOnly(ts *testscript.TestScript, _ bool, args []string) {
	info, err := os.Stat(ts.MkAbs(args[0]))
	if ts.Check(err); info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
		ts.Fatalf("%s has mode %s", args[0], info.Mode())
	}
}
