package cmd

import (
	"bytes"
	"io"
	"os"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// cutOff makes a cluster close every connection.
func (e *twoFlows) cutOff(alias string) (restore func()) {
	var isRestored atomic.Bool
	e.clusters[alias].Control(func(kmsg.Request) (kmsg.Response, error, bool) {
		e.clusters[alias].KeepControl()
		return nil, io.EOF, !isRestored.Load()
	})
	return func() { isRestored.Store(true) }
}

func TestFollowStartsDuringAnOutage(t *testing.T) {
	e := newTwoFlows(t)
	e.expect(0, "", "follow", "--dry-run", "--once", "--state-out", e.state)
	before, err := os.ReadFile(e.state)
	e.check(err)
	restore := e.cutOff("a")
	e.expect(3, "cluster a", "follow", "--dry-run", "--once", "--timeout", patience)

	log, metrics := e.serve("follow", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(log, "BROKEN: not following.*--flow a:b")
	e.await(metrics, `(?s)follow_up\{flow=""\} 0.*mm2doctor_up\{flow=""\} 0`)
	e.expectOffsets("b", "on-a", "")
	if now, err := os.ReadFile(e.state); !bytes.Equal(now, before) {
		t.Errorf("the state file has changed: %s, %v", now, err)
	}

	restore()
	e.await(log, "HEALTHY a->b")
	e.await(log, "HEALTHY b->a")
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
}
