package render

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var reports = map[string]func() *finding.Report{"broken": broken, "healthy": healthy, "unknown": unknown, "many": many, "hostile": hostile}

func text(t *testing.T, r *finding.Report, o Options) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := WriteText(&b, r, o); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestTextGolden(t *testing.T) {
	unicode, ascii, narrow := term.Screen{Unicode: true}, term.Screen{}, term.Screen{Unicode: true, Width: 80, MaxTableWidth: 80, TTY: true}
	for _, c := range []struct {
		report, look string
		o            Options
	}{
		{"broken", "unicode", Options{Screen: unicode, ExitCode: 1}},
		{"broken", "ascii", Options{Screen: ascii, ExitCode: 1}},
		{"broken", "narrow", Options{Screen: narrow, ExitCode: 1}},
		{"broken", "verbose", Options{Screen: unicode, ExitCode: 1, Verbose: true}},
		{"healthy", "unicode", Options{Screen: unicode, ExitCode: 0}},
		{"healthy", "ascii", Options{Screen: ascii, ExitCode: 0}},
		{"unknown", "unicode", Options{Screen: unicode, ExitCode: 3}},
		{"many", "unicode", Options{Screen: unicode, ExitCode: 1}},
		{"many", "verbose", Options{Screen: unicode, ExitCode: 1, Verbose: true}},
		{"hostile", "unicode", Options{Screen: unicode, ExitCode: -1}},
		{"hostile", "narrow", Options{Screen: narrow, ExitCode: 1}},
		{"hostile", "ascii", Options{Screen: ascii, ExitCode: 1}},
	} {
		golden.Check(t, "testdata/"+c.report+"."+c.look+".txt", text(t, reports[c.report](), c.o))
	}
}

// At 80 columns, the verdict comes first and fits the screen together with the cause, impact, fix and verify command, counting the wrapped
// lines of long commands.
func TestFirstScreen(t *testing.T) {
	screen := term.Screen{Unicode: true, Width: 80, MaxTableWidth: 80, TTY: true}
	for _, name := range []string{"broken", "hostile", "many"} {
		got := string(text(t, reports[name](), Options{Screen: screen, ExitCode: 1, RerunCommand: "mm2doctor diagnose mm2.properties"}))
		first := regexp.MustCompile(`(?s)^.*\nVerify [^\n]*`).FindString(got)
		rows := 0
		for l := range strings.Lines(first + "\n") {
			rows += 1 + max(0, term.DisplayWidth(strings.TrimRight(l, "\n"))-1)/80
		}
		if rows > screenRows || !strings.HasPrefix(first, "BROKEN ") {
			t.Errorf("%s: %d rows\n%s", name, rows, first)
		}
		for _, want := range []string{"\nCause ", "\nFix ", "\nVerify   mm2doctor diagnose mm2.properties"} {
			if !strings.Contains(first, want) {
				t.Errorf("%s: no %q\n%s", name, want, first)
			}
		}
	}
}

// Only commands and tables may be wider than the screen, because they are meant to be copied and compared.
func TestLinesFitTheWidth(t *testing.T) {
	for _, name := range []string{"broken", "healthy", "unknown", "many"} {
		for _, width := range []int{80, 100} {
			prose, _, _ := strings.Cut(string(text(t, reports[name](), Options{Screen: term.Screen{Unicode: true, Width: width}, ExitCode: 1})), "\nPartitions")
			for line := range strings.SplitSeq(prose, "\n") {
				if strings.Contains(line, "kafka-consumer-groups.sh --boot") {
					continue
				}
				if n := term.DisplayWidth(line); n > width {
					t.Errorf("%s at %d: %d columns: %q", name, width, n, line)
				}
			}
		}
	}
}

func TestTextHasNoControlCharacters(t *testing.T) {
	for name, make := range reports {
		for _, verbose := range []bool{false, true} {
			for i, b := range text(t, make(), Options{Verbose: verbose}) {
				if b != '\n' && (b < 0x20 || b > 0x7e) {
					t.Fatalf("%s in ASCII: byte %#x at %d", name, b, i)
				}
			}
		}
	}
	if got := text(t, hostile(), Options{Screen: term.Screen{Unicode: true}}); bytes.ContainsAny(got, "\x1b\x07\xff") || bytes.Contains(got, []byte("\u202e")) {
		t.Error("a control character reached the screen")
	}
}

func TestColourDoesNotChangeText(t *testing.T) {
	env := func(k string) string { return map[string]string{"CLICOLOR_FORCE": "1", "LANG": "C.UTF-8"}[k] }
	var sink bytes.Buffer
	coloured := string(text(t, broken(), Options{Screen: term.NewScreen(&sink, env), ExitCode: 1}))
	if !strings.Contains(coloured, "\x1b[") {
		t.Fatal("no colour although forced")
	}
	plain := string(text(t, broken(), Options{Screen: term.Screen{Unicode: true}, ExitCode: 1}))
	var b strings.Builder
	for rest := coloured; rest != ""; {
		before, after, found := strings.Cut(rest, "\x1b[")
		b.WriteString(before)
		if !found {
			break
		}
		_, rest, _ = strings.Cut(after, "m")
	}
	if b.String() != plain {
		t.Errorf("without its colours the text differs:\n%s", b.String())
	}
}

func TestSummary(t *testing.T) {
	for name, want := range map[string]string{
		"broken":  "BROKEN a->b: a consumer on b blocks the offset sync of group billing (MM2D-302); 2 not checked - exit 1\n",
		"healthy": "HEALTHY a->b: no problems found in 4 groups, 36 partitions - exit 1\n",
		"unknown": "UNKNOWN a->b: not everything could be checked; 3 not checked - exit 1\n",
	} {
		var b strings.Builder
		if err := WriteVerdictLine(&b, reports[name](), Options{ExitCode: 1}); err != nil || b.String() != want {
			t.Errorf("%s: %q %v", name, b.String(), err)
		}
	}
}

func TestBriefGolden(t *testing.T) {
	for _, name := range []string{"broken", "healthy", "unknown", "many", "hostile"} {
		var b bytes.Buffer
		err := WriteBrief(&b, reports[name](), Options{Screen: term.Screen{Unicode: true}})
		if err != nil || strings.Count(b.String(), "\n")-strings.Count(b.String(), "\n- ") > 10 {
			t.Errorf("%s: more than ten lines beside the rows, or %v", name, err)
		}
		golden.Check(t, "testdata/"+name+".brief", b.Bytes())
	}
}

func TestTreeGolden(t *testing.T) {
	for name, s := range map[string]term.Screen{"unicode": {Unicode: true}, "ascii": {}} {
		for file, verbose := range map[string]bool{".tree": false, ".whole.tree": true} {
			r := broken()
			p := &printer{Printer: term.Printer{Screen: s}, opts: Options{Screen: s, Verbose: verbose}, report: r}
			p.printWalks()
			golden.Check(t, "testdata/broken."+name+file, bytes.TrimLeft(p.Bytes(), "\n"))
		}
	}
}

func TestJSONGolden(t *testing.T) {
	for _, name := range []string{"broken", "unknown", "healthy"} {
		var b, again bytes.Buffer
		r := reports[name]()
		if err := WriteJSON(&b, r); err != nil {
			t.Fatal(err)
		}
		golden.Check(t, "testdata/"+name+".json", b.Bytes())
		if err := WriteJSON(&again, r); err != nil || !bytes.Equal(b.Bytes(), again.Bytes()) {
			t.Errorf("%s: the second writing differs (%v)", name, err)
		}
	}
}

func TestJSONContract(t *testing.T) {
	var b bytes.Buffer
	if err := WriteJSON(&b, unknown()); err != nil {
		t.Fatal(err)
	}
	var got struct {
		Flows []struct {
			Target map[string]any
			MM2    struct{ Generations []string } `json:"mm2"`
		}
		Partitions []map[string]any
	}
	if err := json.Unmarshal(b.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(b.Bytes(), []byte("$unknown")) {
		t.Error("an unknown fact was written as a value")
	}
	row := got.Partitions[0]
	if v, has := row["checkpoint"]; !has || v != nil {
		t.Errorf("a checkpoint known to be absent: %v, present %v", v, has)
	}
	if _, has := row["exact"]; has {
		t.Error("exact is not known and has a key")
	}
	committed := row["committed"].(map[string]any)
	if _, has := committed["target"]; has || committed["source"] != 500.0 {
		t.Errorf("committed: %v", committed)
	}
	why := row["unknown"].(map[string]any)
	if why["exact"] != "read budget" || why["committed.target"] != "OffsetFetch on b: GROUP_AUTHORIZATION_FAILED: the doctor's user may not describe group billing" || why["reRead"] == nil || len(why) != 3 {
		t.Errorf("unknown: %v", why)
	}
	if _, has := got.Flows[0].Target["clusterId"]; has || got.Flows[0].MM2.Generations == nil {
		t.Errorf("flow: %+v", got.Flows[0])
	}

	b.Reset()
	if err := WriteJSON(&b, &finding.Report{SchemaVersion: 1}); err != nil {
		t.Fatal(err)
	}
	for _, list := range []string{"flows", "links", "findings", "partitions", "notChecked"} {
		if !bytes.Contains(b.Bytes(), []byte(`"`+list+`": []`)) {
			t.Errorf("%s of an empty report is not []", list)
		}
	}
	if !bytes.HasSuffix(b.Bytes(), []byte("}\n")) {
		t.Error("no final line feed")
	}
}

func TestJSONDoesNotModifyReport(t *testing.T) {
	r := unknown()
	if err := WriteJSON(&bytes.Buffer{}, r); err != nil {
		t.Fatal(err)
	}
	if r.Partitions[0].Committed.Target.Reason() == nil || len(r.Partitions[0].Unknown) != 1 || r.Flows[0].MM2.Generations != nil {
		t.Error("writing changed the report")
	}
}
