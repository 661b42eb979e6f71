package watch

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// trial runs a Watcher on embedded clusters, one round at a time.
type trial struct {
	t      *testing.T
	file   string
	config string // the file's original text
	pair   *demo.ClusterPair
	url    string
	client http.Client
	log    strings.Builder
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runRounds calls each function after one round, and ends after the last.
func runRounds(t *testing.T, scenario string, before func(*trial), after ...func(*trial)) error {
	network := fakekafka.NetworkOf(t)
	pair, err := demo.StartScenarioOn(t.Context(), network, scenario, false)
	check(t, err)
	t.Cleanup(pair.Close)
	text, err := os.ReadFile(pair.PropertiesPath)
	check(t, err)
	x := &trial{t: t, file: t.TempDir() + "/mm2.properties", config: string(text), pair: pair}
	x.configure(x.config)
	before(x)
	w := New(Config{Interval: time.Minute, Log: &Log{Writer: &x.log}, Now: time.Now,
		Diagnose: diagnose.Options{ConfirmAfter: time.Millisecond,
			LoadEngineOptions: func() (engine.Options, error) { return engine.Options{MeasureLag: true}, nil }},
		Open: func(ctx context.Context) (*session.Session, error) {
			return session.Open(ctx, session.Config{Options: input.Options{Files: []string{x.file}}, Timeout: 2 * time.Second,
				Linter: diagnose.Linter{}, Dial: network.DialContext})
		},
		Sleep: func(context.Context, time.Duration) error {
			after[0](x)
			x.log.Reset()
			if after = after[1:]; len(after) == 0 {
				return errors.New("the trial has ended")
			}
			return nil
		}})
	l, err := network.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer (&Server{Watcher: w}).Start(l)()
	x.client.Transport = &http.Transport{DialContext: network.DialContext}
	defer x.client.CloseIdleConnections()
	x.url = "http://" + l.Addr().String()
	x.expect("/healthz", "503 the first round has not finished")
	return w.Run(t.Context())
}

func (x *trial) configure(text string) { check(x.t, os.WriteFile(x.file, []byte(text), 0o600)) }

// expect checks the log, or the status and body of a path. A text that begins with ! must be absent.
func (x *trial) expect(path string, texts ...string) {
	x.t.Helper()
	got := x.log.String()
	if path != "log" {
		response, err := x.client.Get(x.url + path)
		check(x.t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		check(x.t, err)
		got = response.Status[:4] + string(body)
	}
	for _, text := range texts {
		if absent, isNegated := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == isNegated {
			x.t.Errorf("%s, want %s:\n%s", path, text, got)
		}
	}
}

func TestChangesAreLoggedOnce(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		check(t, runRounds(t, "group-active-on-target", func(*trial) {}, func(x *trial) {
			x.expect("log", "ERROR MM2D-302 a->b: ", "BROKEN: ", ". If you fail over now, all 7 groups")
			x.expect("/metrics", `mm2doctor_up{flow="a->b"} 1`, `mm2doctor_findings{flow="a->b",code="MM2D-302",severity="error"} 1`,
				`mm2doctor_replication_lag_records{flow="a->b",topic="orders"} 0`)
			x.expect("/healthz", "200 the last round finished")
			x.expect("/", "200 <!DOCTYPE html>", "<title>BROKEN ", "MM2D-302")
			x.expect("/other", "404")
		}, func(x *trial) {
			x.expect("log", "!Z ")
			x.pair.Close()
		}, func(x *trial) {
			x.expect("log", "ERROR MM2D-001", "UNKNOWN: ", "!CLEARED")
			x.expect("/metrics", `mm2doctor_up{flow="a->b"} 0`, `mm2doctor_last_success_timestamp_seconds{flow="a->b"} 1`,
				"!mm2doctor_groups", "!mm2doctor_replication_lag", "!mm2doctor_partitions")
			x.expect("/healthz", "200 ")
		}))
	})
}

func TestAbsenceAtTheStartAndReload(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		check(t, runRounds(t, "healthy", func(x *trial) {
			x.configure(strings.ReplaceAll(x.config, x.pair.SourceAddrs[0], "127.0.0.1:1"))
		}, func(x *trial) {
			x.expect("/metrics", `mm2doctor_up{flow="a->b"} 0`, "!last_success")
			x.configure(x.config)
		}, func(x *trial) {
			x.expect("log", "RELOADED", "CLEARED MM2D-001", "HEALTHY: ")
			x.expect("/metrics", `mm2doctor_up{flow="a->b"} 1`, `mm2doctor_groups{flow="a->b",outcome="skips"} 0`)
			x.configure(x.config + "\na.security.protocol = TLS\n")
		}, func(x *trial) {
			x.expect("log", `FAILED: the previous configuration stays in use: cluster a: `, `"TLS" is not a Kafka security protocol`)
			x.expect("/metrics", `mm2doctor_up{flow="a->b"} 1`)
		}, func(x *trial) {
			x.expect("log", "!Z ")
		}))
	})
}

func TestWrongInputEndsTheFirstRound(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		err := runRounds(t, "healthy", func(x *trial) { x.configure(x.config + "\na.security.protocol = TLS\n") })
		if err == nil || !strings.Contains(err.Error(), "is not a Kafka security protocol") {
			t.Errorf("got %v", err)
		}
	})
}
