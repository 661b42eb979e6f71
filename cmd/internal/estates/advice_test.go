package estates

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/shell"

	"github.com/mm2doctor/mm2doctor/cmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// follower carries out printed steps to the letter. It knows that all groups live on the source, and which of them need no failover,
// and answers so when it is asked.
type follower struct {
	site     *flows.Site
	scenario *flows.Scenario
	dir      string   // stands for the working directory
	settings string   // the path of the settings file, once there is one
	homes    []string // the groups that it has declared
	ignored  []string // the entries that it has put under ignore
	excused  []string // the groups that those are about
	service  string   // the command of follow, once it runs
	journals []string // of the commands that have set offsets. No later command gets them, as in another directory
}

// errNotModelled marks a step that the estate cannot carry out. That is a gap of the measure, and no fault of the product.
var errNotModelled = errors.New("the estate cannot follow the step")

var (
	questionOfHome  = regexp.MustCompile(`homes: \{([^}[]+)\}`)
	offsetsToDelete = regexp.MustCompile(`--delete-offsets .*?--topic '?([^:' ]+)`)
	offsetsToReset  = regexp.MustCompile(`--reset-offsets .*?--topic '?([^:' ]+):(\d+)'? --to-earliest`)
	moreDuplicates  = regexp.MustCompile(`--max-duplicates \d+( --allow-rewind)?`)
)

// declareHome reports whether the text asks where a group lives.
func (f *follower) declareHome(text string) (bool, error) {
	asked := questionOfHome.FindStringSubmatch(text)
	if asked == nil {
		return false, nil
	}
	known := len(f.homes)
	for entry := range strings.SplitSeq(asked[1], ", ") {
		if group, _, _ := strings.Cut(entry, ": "); !slices.Contains(f.homes, strings.Trim(group, `"`)) {
			f.homes = append(f.homes, strings.Trim(group, `"`))
		}
	}
	if len(f.homes) == known {
		return false, nil
	}
	return true, f.saveSettings()
}

func (f *follower) saveSettings() error {
	text := "ignore: [" + strings.Join(f.ignored, ", ") + "]\n"
	if len(f.homes) > 0 {
		text += `homes: {"` + strings.Join(f.homes, `": a, "`) + `": a}`
	}
	f.settings = filepath.Join(f.dir, ".mm2doctor.yaml")
	return os.WriteFile(f.settings, []byte(text), 0o600)
}

// arguments returns those of a printed command of mm2doctor, as if it ran in the working directory.
func (f *follower) arguments(command string) ([]string, error) {
	command, _, _ = strings.Cut(command, "   # ")
	args, err := shell.Fields(command, func(string) string { return "" })
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %v", errNotModelled, command, err)
	}
	for i, arg := range args {
		if arg == "state.json" {
			args[i] = filepath.Join(f.dir, arg)
		}
	}
	if f.settings != "" && !slices.Contains(args, "--settings") {
		args = append(args, "--settings", f.settings)
	}
	_, err = f.site.Arguments(f.scenario.OwnInput()) // saves the edits of the file
	return args[1:], err
}

// do carries out one step of the fix of a finding.
func (f *follower) do(step finding.FixStep, of *finding.Finding) (err error) {
	command := step.PlainCommand()
	if strings.HasPrefix(command, "mm2doctor translate") || strings.HasPrefix(command, "mm2doctor follow") {
		for one := range strings.SplitSeq(command, " &&\n") {
			if err := f.setOffsets(one, step.Effects); err != nil {
				return err
			}
		}
		return nil
	}
	f.site.With(func(e *flows.Estate) {
		if strings.HasPrefix(step.Text, "upgrade ") {
			e.Install("4.3.1")
			e.StopMirrorMaker()
			e.StartMirrorMaker()
			awaitStart(e)
			return
		}
		if strings.HasPrefix(step.Text, "wait until the tasks") {
			awaitStart(e)
		}
		if removesQuota(step) {
			e.SetProduceQuota(0)
			return
		}
		createConnector(e, step.Properties)
		for _, effect := range step.Effects {
			if !apply(e, effect, step.Command, of) {
				err = fmt.Errorf("%w: %s", errNotModelled, step.Text)
			}
		}
	})
	return err
}

func awaitStart(e *flows.Estate) {
	for e.IsStarting() {
		e.RunUntil(e.Elapsed() + time.Second)
	}
}

func removesQuota(step finding.FixStep) bool {
	return strings.Contains(step.Command, "--delete-config producer_byte_rate")
}

// setOffsets runs the real command, and confirms its plan. Of follow, it runs one round. After a partial result, the
// verification shows what is left. If a refusal offers more duplicates, it accepts those.
func (f *follower) setOffsets(command string, effects []gate.Effect) error {
	args, err := f.arguments(command)
	if err != nil {
		return err
	}
	journal := filepath.Join(f.dir, fmt.Sprintf("journal-%d.json", len(f.journals)))
	if args[0] == "follow" {
		args, f.service, journal = append(args, "--once"), command, filepath.Join(f.dir, "follow")
	}
	onConsumers := func(action gate.Action) {
		f.site.With(func(e *flows.Estate) {
			for _, effect := range effects {
				if effect.Action == action {
					applyToGroup(e, effect, "")
				}
			}
		})
	}
	onConsumers(gate.Stop)
	defer onConsumers(gate.Start)
	args = append(args, "--yes", "--journal", journal)
	code, output := f.run(args)
	if offer := moreDuplicates.FindString(strings.Join(strings.Fields(output), " ")); code == exit.Refused && offer != "" {
		code, output = f.run(append(args, strings.Fields(offer)...))
	}
	isOnlyWarned := args[0] == "follow" && code == exit.Finding && !strings.Contains(output, "BROKEN") // as a service, it would go on
	if code != 0 && code != exit.Partial && !isOnlyWarned {
		return &refusal{args[0], code, output}
	}
	if info, err := os.Stat(journal); err == nil && !info.IsDir() { // a command that changes nothing writes none, and follow a directory
		f.journals = append(f.journals, journal)
	}
	return nil
}

func (f *follower) run(args []string) (exitCode int, output string) {
	var out bytes.Buffer
	streams := streamsOf(f.site, &out)
	streams.Err = &out
	exitCode = cmd.Main(args, streams)
	return exitCode, out.String()
}

// refusal is the failure of a printed command.
type refusal struct {
	command  string
	exitCode int
	output   string
}

func (r *refusal) Error() string {
	return fmt.Sprintf("the printed %s ends with exit code %d", r.command, r.exitCode)
}

// createConnector does nothing unless the properties are the whole configuration of a connector.
func createConnector(e *flows.Estate, properties finding.NamedValues) {
	given := flows.Settings{}
	for _, p := range properties {
		given[p.Name] = fmt.Sprint(p.Value)
	}
	class := given["connector.class"]
	if class == "" {
		return
	}
	connector := flows.Connector(class[strings.LastIndex(class, ".")+1:])
	e.Edit(func(s flows.Settings) {
		clear(s)
		maps.Copy(s, given)
	}, connector)
	e.SetState(connector, flows.Active)
	if e.Scenario.OnConnect { // one that ran with another class is replaced
		e.Configure(func(flows.Settings) {}, connector)
	}
}

// sideOf knows the source under any alias.
func sideOf(effect gate.Effect) flows.Side {
	if flows.Side(effect.Object.Cluster) == flows.Target {
		return flows.Target
	}
	return flows.Source
}

// apply reports whether the estate can have the effect.
func apply(e *flows.Estate, effect gate.Effect, command string, of *finding.Finding) bool {
	side := sideOf(effect)
	switch effect.Object.Kind {
	case gate.KindConnector:
		return applyToConnector(e, effect, of)
	case gate.KindGroup:
		return applyToGroup(e, effect, command)
	case gate.KindTopic:
		if effect.Action == gate.Set {
			return side == flows.Target && e.ConfigureTargetTopic(effect.Object.Name, effect.Field, effect.Value)
		}
		return effect.Action == gate.Delete && e.DeleteTopic(side, effect.Object.Name)
	}
	if _, isOfGroup := e.Groups[effect.Object.Name]; isOfGroup && effect.Action == gate.Grant {
		e.Restrict(side, effect.Object.Name, false)
	}
	return effect.Action == gate.Grant // everything else is allowed already
}

func applyToConnector(e *flows.Estate, effect gate.Effect, of *finding.Finding) bool {
	connectors := []flows.Connector{flows.Connector(effect.Object.Name)}
	if effect.Object.Name == "" {
		connectors = []flows.Connector{flows.SourceConnector, flows.CheckpointConnector}
	}
	switch action := effect.Action; {
	case action == gate.Set && e.Scenario.OnConnect:
		e.Configure(func(s flows.Settings) { s[effect.Field] = effect.Value }, connectors...)
	case action == gate.Set:
		e.Edit(func(s flows.Settings) { s[effect.Field] = effect.Value }, connectors...)
	case action == gate.Rewind && connectors[0] == flows.SourceConnector:
		for _, subject := range append(slices.Clone(of.Subjects), of.Subject) {
			e.DeleteStoredOffsets(subject.Topic)
		}
	case action != gate.Start && action != gate.Stop && action != gate.Restart:
		return false
	case !e.Scenario.OnConnect, e.IsDown():
		controlProcess(e, action)
	default:
		for _, c := range connectors {
			controlConnector(e, c, action)
		}
	}
	return true
}

func controlProcess(e *flows.Estate, action gate.Action) {
	if action != gate.Start {
		e.StopMirrorMaker()
	}
	if action != gate.Stop {
		e.StartMirrorMaker()
	}
}

func controlConnector(e *flows.Estate, c flows.Connector, action gate.Action) {
	switch action {
	case gate.Start:
		e.SetState(c, flows.Active)
	case gate.Stop:
		e.SetState(c, flows.Stopped)
	default:
		e.RestartConnector(c)
	}
}

func applyToGroup(e *flows.Estate, effect gate.Effect, command string) bool {
	side, group := sideOf(effect), effect.Object.Name
	deletions, resets := offsetsToDelete.FindAllStringSubmatch(command, -1), offsetsToReset.FindAllStringSubmatch(command, -1)
	switch {
	case effect.Action == gate.Stop:
		e.StopApp(side, group)
	case effect.Action == gate.Start && side == flows.Source:
		e.ResumeApp(group)
	case effect.Action == gate.Rewind && side == flows.Target && deletions != nil:
		for _, deletion := range deletions {
			e.DeleteTargetOffsetsIn(group, deletion[1])
		}
	case effect.Action == gate.Rewind && side == flows.Target && resets != nil:
		for _, reset := range resets {
			e.ResetToEarliest(group, reset[1]+"-"+reset[2])
		}
	default:
		return false
	}
	return true
}
