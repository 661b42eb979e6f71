// Package democmd implements mm2doctor demo.
package democmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type demoOptions struct {
	streams *term.Streams
	Name    string
	List    bool
	Fixed   bool
	Keep    bool
	Args    []string
}

func New(s *term.Streams) *cobra.Command {
	o := &demoOptions{streams: s}
	var output []string
	c := &cobra.Command{
		Use:   "demo [SCENARIO]",
		Short: "Diagnose two deliberately broken embedded clusters; needs no Kafka or Java",
		Long: `Starts two brokers inside this process, loads records written by a real MirrorMaker 2, breaks offset replication in one of
many ways, and runs diagnose against them over TCP. Without arguments, a shop has forgotten group offset sync: demo shows
what a failover would do to billing, why, and the exact offsets. It exits 0 if the problem was detected. demo SCENARIO
exits with the exit code of diagnose. --keep skips the diagnosis, keeps the clusters running for up to an hour, and prints
commands to try on them.

demo cutover instead moves a wave of consumers between two healthy clusters, and plays their applications.`,
		Example: "  mm2doctor demo\n  mm2doctor demo --list\n  mm2doctor demo negative-lag --tree\n" +
			"  mm2doctor demo negative-lag --fixed\n  mm2doctor demo negative-lag --keep\n  mm2doctor demo cutover",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return problem.Usagef("demo takes one scenario; see mm2doctor demo --list")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 {
				if o.Name = args[0]; o.Name == "" {
					return problem.Usagef("the scenario name is empty; see mm2doctor demo --list")
				}
			}
			for _, v := range output {
				o.Args = append(o.Args, "-o", absoluteOutput(v))
			}
			for _, name := range []string{"tree", "show-groups", "verbose", "quiet"} {
				if isSet, _ := c.Flags().GetBool(name); isSet {
					o.Args = append(o.Args, "--"+name)
				}
			}
			if o.Keep && len(o.Args) > 0 {
				return problem.Usagef("--keep does not run diagnose; pass %s when you run diagnose on the clusters", o.Args[0])
			}
			return runDemo(c.Context(), o)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.Keep, "keep", false, "keep the clusters running until Ctrl+C, and print commands to try on them")
	f.BoolVar(&o.List, "list", false, "list all scenarios, one per line")
	f.BoolVar(&o.Fixed, "fixed", false, "run the scenario with the printed fix applied")
	f.StringArrayVarP(&output, "output", "o", nil, "FORMAT or FORMAT=FILE, as for diagnose")
	f.Bool("tree", false, "as for diagnose")
	f.Bool("show-groups", false, "as for diagnose")
	f.BoolP("verbose", "v", false, "as for diagnose")
	f.BoolP("quiet", "q", false, "as for diagnose")
	c.ValidArgsFunction = cmdline.CompleteFrom(func() (out []string) {
		for _, s := range listedDemos() {
			out = append(out, s.Name+"\t"+s.Title)
		}
		return out
	})
	return c
}

// absoluteOutput makes the file in FORMAT=FILE absolute, because the demo changes the working directory.
func absoluteOutput(v string) string {
	format, file, ok := strings.Cut(v, "=")
	if abs, err := filepath.Abs(file); ok && file != "" && err == nil {
		return format + "=" + abs
	}
	return v
}

func runDemo(ctx context.Context, o *demoOptions) error {
	if o.List {
		if len(o.Args) > 0 {
			o.streams.Notef("%s has no effect on --list, which prints only text", o.Args[0])
		}
		for _, s := range listedDemos() {
			fmt.Fprintf(o.streams.Out, "%-30s %-9s %s\n", s.Name, cmp.Or(s.ExpectedFindingCode, "-"), s.Title)
		}
		return nil
	}
	defer deferClosedPipe(o.streams)()
	if o.Name == cutoverDemoName {
		return o.cutover(ctx)
	}
	name := cmp.Or(o.Name, demo.DefaultScenarioName)
	s, ok := demo.FindScenario(name)
	if !ok {
		known := lists.Map(listedDemos(), func(s demo.Scenario) string { return s.Name })
		return problem.Usagef("unknown scenario %q; see mm2doctor demo --list. %s", name, cmdline.SuggestName("scenario", known, name))
	}
	p, err := startClusters(ctx, name, o.Fixed)
	if err != nil {
		return err
	}
	defer p.Close()
	if o.Keep {
		return keepRunning(ctx, o, s, p)
	}
	// Change directory so that the report shows a plain "mm2.properties" instead of a temporary path.
	if err := os.Chdir(filepath.Dir(p.PropertiesPath)); err != nil {
		return problem.Wrap(problem.Incomplete, err)
	}
	file := filepath.Base(p.PropertiesPath)
	if o.Name == "" && len(o.Args) == 0 && !o.Fixed {
		return o.tellStory(ctx, s, file)
	}
	o.say("demo " + s.Name + ": " + s.Situation(o.Fixed))
	return o.diagnose(ctx, s, file)
}

// listedDemos returns everything that demo takes as its argument.
func listedDemos() []demo.Scenario {
	return append(demo.Scenarios(), demo.Scenario{Name: cutoverDemoName, Title: "A wave of consumers moves between two healthy clusters"})
}

// diagnose shows the scenario in one report, with the user's output flags.
func (o *demoOptions) diagnose(ctx context.Context, s demo.Scenario, file string) error {
	args := append([]string{file}, s.DiagnoseArgs(o.Fixed)...)
	fmt.Fprintln(o.streams.Err, "$ mm2doctor diagnose", strings.Join(args, " "))
	c := o.diagnoseCommand(diagnosecmd.Run)
	if o.Name == "" {
		c = o.detectingCommand(s)
	}
	if err := execute(ctx, c, append(args, o.Args...)); err != nil {
		return err
	}
	if s.IsHealthy() && len(o.Args) == 0 {
		fmt.Fprintln(o.streams.Err, "\nTo see groups move to b: mm2doctor demo cutover")
	}
	return nil
}

func (o *demoOptions) diagnoseCommand(run func(context.Context, *diagnosing.Options) error) *cobra.Command {
	return diagnosecmd.New(o.streams, func(ctx context.Context, d *diagnosing.Options) error {
		d.ConfirmAfter = 100 * time.Millisecond
		return run(ctx, d)
	})
}

// detectingCommand returns a diagnose command that fails only if it does not find the scenario's fault.
func (o *demoOptions) detectingCommand(s demo.Scenario) *cobra.Command {
	return o.diagnoseCommand(func(ctx context.Context, d *diagnosing.Options) error {
		r, outs, _, err := diagnosecmd.BuildReport(ctx, d)
		if err != nil {
			return err
		}
		if err := d.Print(r, outs, -1); err != nil {
			return err
		}
		if isDetected := len(r.Findings) > 0 && r.Findings[0].CodeText == s.ExpectedFindingCode; !isDetected && !o.Fixed {
			return problem.Errorf(problem.CheckFailed, "the demo's problem (%s) was not detected", s.ExpectedFindingCode)
		}
		return nil
	})
}

func startClusters(ctx context.Context, scenario string, isFixed bool) (*demo.ClusterPair, error) {
	p, err := demo.StartScenario(ctx, scenario, isFixed)
	if err != nil {
		return nil, problem.Errorf(problem.Incomplete, "starting the embedded brokers: %w", err)
	}
	if err := p.CreateOffsetsTopics(); err != nil {
		p.Close()
		return nil, problem.Wrap(problem.Incomplete, err)
	}
	return p, nil
}

// say prints a remark of the demo, wrapped like the report below it.
func (o *demoOptions) say(text string) {
	p := term.Printer{Screen: o.streams.ErrScreen()}
	p.HangingIndent("", 0, text)
	fmt.Fprint(o.streams.Err, p.String())
}

// show prints a remark and a command line, and runs the command.
func (o *demoOptions) show(ctx context.Context, remark, name string, c *cobra.Command, args ...string) error {
	fmt.Fprintf(o.streams.Err, "\n%s\n$ mm2doctor %s %s\n", remark, name, cmdline.ShellLine(args))
	return execute(ctx, c, args)
}

func execute(ctx context.Context, c *cobra.Command, args []string) error {
	c.SilenceErrors, c.SilenceUsage = true, true
	c.SetArgs(args)
	return c.ExecuteContext(ctx)
}

const keepRunningLimit = time.Hour

// keepRunning prints commands to try and keeps the demo clusters running. An interrupt is the normal way to stop, not an error.
func keepRunning(ctx context.Context, o *demoOptions, s demo.Scenario, p *demo.ClusterPair) error {
	ctx, stop := context.WithTimeout(ctx, keepRunningLimit)
	defer stop()
	file := filepath.Base(p.PropertiesPath)
	line := func(args ...string) { fmt.Fprintln(o.streams.Out, "  "+cmdline.ShellLine(args)) }
	fmt.Fprintf(o.streams.Out, "Two demo clusters are running until you press Ctrl+C, for up to an hour.\n%s: %s.\n\nIn another terminal:\n",
		s.Name, s.Situation(o.Fixed))
	me := executableName()
	line("cd", filepath.Dir(p.PropertiesPath))
	line(append([]string{me, "diagnose", file}, s.DiagnoseArgs(o.Fixed)...)...)
	line(me, "watch", file, "--listen", "127.0.0.1:9464")
	line(me, "translate", file)
	line(me, "records", "checkpoints", file)
	if !o.Fixed && !s.IsHealthy() {
		line(me, "explain", s.ExpectedFindingCode)
	}
	if s.IsHealthy() {
		line(me, "cutover", "check", file)
		fmt.Fprintln(o.streams.Out, "\nWhen cutover run in that directory asks you to stop or start consumers,\nthe demo does it for you.")
	} else { // the scenario's fault may block a cutover, and the user cannot fix it on the demo clusters
		fmt.Fprintln(o.streams.Out, "\nTo try cutover, start healthy clusters instead:", cmdline.ShellLine([]string{me}), "demo shop --keep")
	}
	if o.streams.FirstWriteError() != nil {
		return nil // nobody has learnt where the clusters are; the command's end reports the lost output
	}
	playing := task.Start(func() error {
		defer stop()
		return o.simulateConsumers(ctx, p)
	})
	err := p.EmitHeartbeats(ctx)
	stop()
	return cmp.Or(playing.Wait(), err)
}

// executableName returns "mm2doctor" if that is on the PATH, and otherwise the path of the running binary.
func executableName() string {
	const name = "mm2doctor"
	if _, err := exec.LookPath(name); err == nil {
		return name
	}
	if path, err := os.Executable(); err == nil {
		return path
	}
	return name
}
