package watchcmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/follow"
)

func TestWatchKeepsItsSettingsAfterAMistake(t *testing.T) {
	var stderr strings.Builder
	o := &diagnosing.Options{CommonOptions: cli.NewCommonOptions(&term.Streams{Err: &stderr})}
	o.Settings = filepath.Join(t.TempDir(), "settings.yaml")
	load := o.WatchedOptions().LoadEngineOptions
	const good, bad = "severity:\n  MM2D-402: info\n", "severity: [\n"
	for i, text := range []string{bad, good, bad, bad} {
		if err := os.WriteFile(o.Settings, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if opts, err := load(); (err != nil) != (i == 0) || i > 0 && opts.SeverityOverride == nil {
			t.Errorf("version %d: %v, %+v", i, err, opts)
		}
	}
	if n := strings.Count(stderr.String(), "the previous settings stay in use"); n != 1 {
		t.Errorf("reported %d times: %s", n, &stderr)
	}
}

func TestStateMetrics(t *testing.T) {
	k := stateKeeper{watch: &watchOptions{}, statuses: map[string]stateStatus{}, readings: map[string]follow.Reading{}}
	k.watch.Now = func() time.Time { return time.Unix(1700, 0) }
	series := func() string {
		var out strings.Builder
		k.writeMetrics(&out)
		return strings.Join(regexp.MustCompile(`(?m)^mm2doctor_state_.*`).FindAllString(out.String(), -1), " ")
	}
	if got := series(); got != "" {
		t.Errorf("before the first round: %s", got)
	}
	const up, saved = `mm2doctor_state_up{flow="a->b"} `, ` mm2doctor_state_last_success_timestamp_seconds{flow="a->b"} 1700`
	for i, round := range []struct {
		err  error
		want string
	}{{os.ErrPermission, up + "0"}, {nil, up + "1" + saved}, {os.ErrPermission, up + "0" + saved}} {
		if k.report("a->b", &follow.Report{Err: round.err}); series() != round.want {
			t.Errorf("round %d: %s, want %s", i, series(), round.want)
		}
	}
	k.report("a->b", &follow.Report{StateAge: 10 * time.Minute})
	if want := up + "0" + strings.Replace(saved, "1700", "1100", 1); series() != want {
		t.Errorf("with an old offset: %s, want %s", series(), want)
	}
}

func TestWatchWarnsOnceHoweverOftenItReopens(t *testing.T) {
	var stderr strings.Builder
	o := &watchOptions{}
	o.CommonOptions = cli.NewCommonOptions(&term.Streams{Err: &stderr})
	o.Files, o.MM2Version, o.Timeout, o.Quiet = []string{filepath.Join(t.TempDir(), "mm2.properties")}, "9.0.0", time.Second, true
	const config = "clusters=a,b\na.bootstrap.servers=127.0.0.1:1\nb.bootstrap.servers=127.0.0.1:2\na->b.enabled=true\n"
	if err := os.WriteFile(o.Files[0], []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	open := o.Reopener()
	for range 3 {
		s, err := open(t.Context()) // connects to nothing
		if err != nil {
			t.Fatal(err)
		}
		s.Close()
	}
	if n := strings.Count(stderr.String(), "WARNING: --mm2-version 9.0.0"); n != 1 {
		t.Errorf("warned %d times: %s", n, &stderr)
	}
}
