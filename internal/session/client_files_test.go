package session

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestEachClusterKeepsItsClientFile(t *testing.T) {
	e := newConnectEstate(t)
	ofA, ofB := e.file("a.properties", ""), e.file("b.properties", "")
	expectOwnFiles := func(when string, o Config) {
		t.Helper()
		if got := mustOpen(t, o).ClientFiles(); got["a"] != ofA || got["b"] != ofB {
			t.Errorf("%s: %v", when, got)
		}
	}
	byFlags, byAlias := e.config, e.config
	byFlags.SourceConfig, byFlags.TargetConfig = ofA, ofB
	byAlias.ClientFiles, byAlias.Flows = map[string]string{"a": ofA, "b": ofB}, []string{"b:a"}

	e.onB.run(append(e.forward(), e.back())...)
	expectOwnFiles("with a return flow", byFlags)
	expectOwnFiles("by alias, along b->a", byAlias)

	withAddress := byFlags
	withAddress.Source, withAddress.Timeout = []string{e.brokers["a"]}, time.Minute
	if _, err := Open(t.Context(), withAddress); err == nil || !strings.Contains(err.Error(), "ambiguous") {
		t.Errorf("--source with a return flow: %v", err)
	}

	e.onB.run(append(e.forward(), e.back(), e.connector("back-checkpoint", flow.CheckpointConnectorClass, "b", "a"))...)
	reopened := byFlags
	reopened.AssignedClientFiles = byAlias.ClientFiles
	expectOwnFiles("reopened with a second direction", reopened)

	must(t, os.WriteFile(ofA, []byte("bootstrap.servers="+e.brokers["a"]), 0o600))
	must(t, os.WriteFile(ofB, []byte("bootstrap.servers="+e.brokers["b"]), 0o600))
	expectOwnFiles("two-way, with files that list their brokers", byFlags)
}

func TestAFlagGivesItsFileToNoFurtherCluster(t *testing.T) {
	flows := []snapshot.Flow{{Source: "a", Target: "b"}, {Source: "b", Target: "a"}, {Source: "c", Target: "b"}}
	o := Config{TargetConfig: "admin-b", ClientFiles: map[string]string{"a": "of-a", "b": "of-b"}}
	if a, b := o.clientFileOf("a", flows).path, o.clientFileOf("b", flows).path; a != "of-a" || b != "admin-b" {
		t.Errorf("two-way: a has %q, b has %q", a, b)
	}
	o = Config{SourceConfig: "of-a", AssignedClientFiles: map[string]string{"a": "of-a", "b": ""}}
	if a, c := o.clientFileOf("a", flows).path, o.clientFileOf("c", flows).path; a != "of-a" || c != "" {
		t.Errorf("reopened: a has %q, c has %q", a, c)
	}
}

func TestSwappedClientFilesAreRefusedBeforeAnyConnection(t *testing.T) {
	var accepted, closed atomic.Int64
	listen := kfake.ListenFn(func(network, address string) (net.Listener, error) {
		l, err := net.Listen(network, address)
		return watchedListener{l, &accepted, &closed}, err
	})
	e := newConnectEstate(t)
	a, b := startCluster(t, listen), startCluster(t, listen)
	e.brokers = map[string]string{"a": a, "b": b}
	e.onB.run(append(e.forward(), e.back())...)
	ofA, ofB := e.file("a.properties", "bootstrap.servers="+a), e.file("b.properties", "bootstrap.servers="+b)
	dedicated := e.file("mm2.properties", fmt.Sprintf("clusters=a,b\na.bootstrap.servers=%s\nb.bootstrap.servers=%s\na->b.enabled=true", a, b))
	for name, o := range map[string]Config{
		"--flow b:a": {ConnectURL: e.config.ConnectURL, Options: input.Options{Flows: []string{"b:a"}}, SourceConfig: ofA, TargetConfig: ofB},
		"addresses":  {Source: []string{a}, Target: []string{b}, SourceConfig: ofB, TargetConfig: ofA},
		"by alias":   {Options: input.Options{Files: []string{dedicated}}, ClientFiles: map[string]string{"a": ofB, "b": ofA}},
	} {
		o.Timeout = time.Minute
		_, err := OpenForFailback(t.Context(), o)
		if !errors.As(err, new(*swappedFilesError)) || problem.KindOf(err) != problem.Usage || accepted.Load() > 0 {
			t.Errorf("%s: after %d connections: %v", name, accepted.Load(), err)
		}
	}
}

func TestClientFileIsMeantForTheClusterThatItLists(t *testing.T) {
	other := clientFile{brokers: []string{"west:9092"}}
	for listed, want := range map[string]bool{
		"west:9092": true, "WEST:9094": true, "east:9092": false, "east:9092 west:9092": false, "proxy:9092": false, "": false,
	} {
		file := clientFile{brokers: []string{"east:9092"}, listed: strings.Fields(listed)}
		if got := file.isMeantFor(other); got != want {
			t.Errorf("%q: %t", listed, got)
		}
	}
}
