package scripts

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
)

// TestScripts runs testdata/*.txtar. It adds these commands to those of testscript:
//
//	exits CODE ARG...         run mm2doctor; the exit code must be CODE, and standard output empty for 2 and 130;
//	                          the verdict must be in docs/reference/verdicts.md, and printed commands must parse
//	pair SCENARIO [fixed]     start two embedded clusters at $A and $B, and write ./mm2.properties
//	stop                      stop both clusters
//	broker NAME tls|sasl      start one embedded broker; $NAME is its address
//	proxy NAME ADDR KEY N die|hang [FILE]  a proxy for ADDR that dies or hangs at the Nth request with that API key; $NAME is its address.
//	                          KEY -1 only forwards and counts requests. With FILE, N is counted from when that file exists
//	wrote NAME N              proxy NAME saw N write requests since the last check (commit, delete, alter of group offsets)
//	unseen NAME               proxy NAME saw no requests
//	commit A|B GROUP TOPIC PARTITION OFFSET     commit as an administrator; an offset of none deletes
//	committed A|B GROUP TOPIC PARTITION OFFSET  check the committed offset; none means there is no offset
//	printed CODE FILE HEAD [ARG...]  run the command that follows HEAD in FILE in a shell, with ARG appended
//	amend PLAN OUT made=AGE|to=ID  copy a plan with a new age or target cluster ID, and a valid digest
//	answer TEXT CODE ARG...   run mm2doctor on a terminal and type TEXT; the output goes to ./terminal, the exit code must be CODE
//	interrupt NAME ARG...     run mm2doctor, interrupt it once proxy NAME hangs: it must exit with 130 and print nothing.
//	                          If NAME is -, it is interrupted while reading a standard input pipe that stays open
//	interrupts CODE NAME ARG...  the same with another exit code; the output goes to ./out and ./err
//	object [PATH=VALUE...]    standard output is one JSON object, with these values
//	fits plan|outcome         standard output conforms to the published schema
//	found [CODE...]           standard output is a JSON report with these findings and no others
//	same FILE FILE            two reports are equal except for the collection time
//	plain stdout|stderr       the output has only printable ASCII and newlines
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:       "testdata",
		Condition: scriptCondition,
		Setup:     setUpScript(t),
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "pair": pair, "stop": stop, "broker": broker, "proxy": startProxy, "interrupt": interrupted, "object": object, "plain": plain, "same": same, "found": found,
			"wrote": wrote, "unseen": unseen, "commit": commit, "committed": committed, "printed": printed, "answer": answer, "interrupts": interrupts, "amend": amend, "fits": fits,
		},
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
	})
}

func setUpScript(t *testing.T) func(*testscript.Env) error {
	return func(e *testscript.Env) error {
		s := &scriptEnv{ctx: t.Context(), proxies: map[string]*proxy{}}
		e.Values[scriptEnvKey{}] = s
		e.Setenv("PATIENCE", patience)
		e.Setenv("HANG_LIMIT", hangLimit)
		e.Defer(func() {
			if err := s.close(); err != nil {
				t.Error(err)
			}
		})
		return nil
	}
}

func exits(ts *testscript.TestScript, neg bool, args []string) {
	want, err := strconv.Atoi(args[0])
	if neg || err != nil {
		ts.Fatalf("usage: exits CODE ARG...")
	}
	err = ts.Exec("mm2doctor", args[1:]...)
	got := 0
	if ee, ok := errors.AsType[*exec.ExitError](err); ok {
		got = ee.ExitCode()
	} else {
		ts.Check(err)
	}
	out, errs := ts.ReadFile("stdout"), ts.ReadFile("stderr")
	if got != want {
		ts.Fatalf("exit %d, want %d\n%s\n%s", got, want, out, errs)
	}
	if want == exit.Usage && (out != "" || !strings.HasPrefix(errs, "mm2doctor: ") && !strings.Contains(errs, "\nmm2doctor: ")) {
		ts.Fatalf("exit 2 with standard output %q and standard error %q", out, errs)
	}
	ts.Check(errors.Join(checkVerdict(args[1:], got, out), checkPrintedCommands(out), checkPrintedCommands(errs)))
}

func object(ts *testscript.TestScript, neg bool, args []string) {
	d := json.NewDecoder(strings.NewReader(ts.ReadFile("stdout")))
	d.UseNumber()
	var v map[string]any
	ts.Check(d.Decode(&v))
	var more any
	if err := d.Decode(&more); err != io.EOF {
		ts.Fatalf("more than one object on standard output: %v %v", more, err)
	}
	checkValues(ts, v, args)
}

// checkValues takes arguments of the form PATH=VALUE.
func checkValues(ts *testscript.TestScript, v map[string]any, args []string) {
	for _, a := range args {
		path, want, _ := strings.Cut(a, "=")
		if got := fmt.Sprint(valueAt(v, path)); got != want {
			ts.Fatalf("%s is %s, want %s", path, got, want)
		}
	}
}

// valueAt returns the value at a path such as findings.0.code, or nil if there is none.
func valueAt(v any, path string) any {
	for p := range strings.SplitSeq(path, ".") {
		switch x := v.(type) {
		case map[string]any:
			v = x[p]
		case []any:
			i, err := strconv.Atoi(p)
			if err != nil || i >= len(x) {
				return nil
			}
			v = x[i]
		default:
			return nil
		}
	}
	return v
}

func found(ts *testscript.TestScript, _ bool, args []string) {
	var r struct {
		Findings []struct{ Code, Because string }
	}
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &r))
	got := []string{}
	for _, f := range r.Findings {
		got = append(got, f.Code)
	}
	if !slices.Equal(got, append([]string{}, args...)) {
		ts.Fatalf("findings %+v, want %v", r.Findings, args)
	}
}

func same(ts *testscript.TestScript, _ bool, args []string) {
	var text [2]string
	for i, name := range args[:2] {
		var v map[string]any
		ts.Check(json.Unmarshal([]byte(ts.ReadFile(name)), &v))
		delete(v, "collected")
		b, err := json.MarshalIndent(v, "", " ")
		ts.Check(err)
		text[i] = string(b)
	}
	if a, b := strings.Split(text[0], "\n"), strings.Split(text[1], "\n"); text[0] != text[1] {
		for i := range min(len(a), len(b)) {
			if a[i] != b[i] {
				ts.Fatalf("line %d is %s in %s and %s in %s", i+1, a[i], args[0], b[i], args[1])
			}
		}
		ts.Fatalf("%d and %d lines", len(a), len(b))
	}
}

func plain(ts *testscript.TestScript, _ bool, args []string) {
	for i, b := range []byte(ts.ReadFile(args[0])) {
		if b != '\n' && (b < 0x20 || b > 0x7e) {
			ts.Fatalf("byte %#x at %d", b, i)
		}
	}
}
