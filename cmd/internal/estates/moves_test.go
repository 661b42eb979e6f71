package estates

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// move is what came of an ending.
type move struct {
	ending
	wasPromised bool // diagnose exited with 0 just before
	commands    []string
	exitCode    int
	screen      string // of the last command
	took        time.Duration
	requests    []string // the kinds that the commands sent to the target
	// before and after are what the groups would get on the target without the commands, and with them.
	before, after map[string]flows.Landing
	transcript    string
}

const mostCommands = 5

// end plays an estate up to its ending.
func end(e ending, dir string) (m move, err error) {
	site, err := serve(e.scenario, dir)
	if err != nil {
		return m, err
	}
	o := &operator{ending: e, site: site, dir: dir}
	defer func() { m.transcript, err = o.transcript.String(), errors.Join(err, site.Close()) }()
	saved, err := o.liveUntilTheEnd()
	if err != nil {
		return m, err
	}
	lastLook, _ := o.diagnose()
	m.ending, m.wasPromised = e, lastLook == 0

	command, err := o.prepare()
	if err != nil || command == "" {
		return m, err
	}
	site.With(func(e *flows.Estate) { m.before = e.Landings(saved) })
	target := site.Broker(flows.Target)
	target.Break(e.brokenRequest, e.fault)
	earlier, began := target.Requests(), time.Now()
	for command != "" && len(m.commands) < mostCommands {
		m.commands = append(m.commands, command)
		if m.exitCode, m.screen, err = o.setOffsets(command); err != nil || m.exitCode == 0 {
			break
		}
		command = o.nextCommand(command, m.screen)
	}
	m.took = time.Since(began)
	sent := target.Requests()
	maps.DeleteFunc(sent, func(kind string, count int) bool { return count == earlier[kind] })
	m.requests = slices.Sorted(maps.Keys(sent))

	site.With(func(e *flows.Estate) { // a flow that still runs gets its chance to replace the offsets
		e.DropPlans()
		e.RunUntil(e.Elapsed() + flows.Round)
		m.after = e.Landings(saved)
	})
	return m, err
}

// liveUntilTheEnd returns the source offsets of the time when watch last saved its file, or nil.
func (o *operator) liveUntilTheEnd() (saved flows.SourceOffsets, err error) {
	o.site.With(func(e *flows.Estate) {
		if o.isCured {
			e.At(o.scenario.CuredAt(), o.scenario.Cure)
		}
		if o.idle > 0 {
			e.At(o.at-o.idle, func(flows.Operator) { e.StopAllApps(flows.Source) })
		}
		if o.backlog > 0 {
			e.At(o.at-o.backlog, func(flows.Operator) { e.HoldBackReplication() })
		}
	})
	var rounds []time.Duration
	if o.stateAge > 0 {
		rounds = []time.Duration{o.scenario.WarmUp, o.at - o.stateAge}
	}
	for _, moment := range append(rounds, o.at) {
		o.site.RunUntil(moment)
		if o.args, err = o.site.Arguments(o.input); err != nil {
			return nil, err
		}
		if moment < o.at && o.watchOnce() {
			o.site.With(func(e *flows.Estate) { saved = e.SourceOffsets() })
		}
	}
	o.site.With(func(e *flows.Estate) { o.release = e.Version.String() })
	return saved, nil
}

var askedAddresses = regexp.MustCompile(`--source\b.* --target\b`)

// prepare does what the guides say up to the command that sets the offsets, and returns that. It returns "" if diagnose prints none.
func (o *operator) prepare() (command string, err error) {
	if o.isPlanned {
		o.site.With(func(e *flows.Estate) {
			e.DropPlans()
			e.StopAllApps(flows.Source)
			e.StopAllApps(flows.Target)
			e.RunUntil(e.Elapsed() + 20*time.Second)
		})
		return "mm2doctor translate --apply " + strings.Join(o.args, " "), nil
	}

	if err := o.site.LoseSource(o.isSilent); err != nil {
		return "", err
	}
	o.site.With(func(e *flows.Estate) {
		if o.workerDies {
			e.KillMirrorMaker()
		}
		e.RunUntil(e.Elapsed() + 2*time.Minute)
	})
	_, text := o.diagnose()
	if o.commandIn(text) == "" && shows(text, askedAddresses.String()) {
		addresses, _ := o.site.Arguments(flows.TwoAddresses) // they need no file
		o.args = append(o.args, addresses...)
		_, text = o.diagnose()
	}
	o.site.With(func(e *flows.Estate) {
		if e.StopAllApps(flows.Target); !o.leavesFlowOn {
			e.StopFlow()
		}
		e.RunUntil(e.Elapsed() + 30*time.Second)
	})
	if command = o.commandIn(text); o.swapsCommand && command != "" {
		command = otherCommand(command)
	}
	return command, nil
}

// flaw is a way in which a move breaks a promise.
type flaw string

const (
	noCommand       flaw = "diagnose prints no failover command"
	unsafeCommand   flaw = "the printed command allows a skip, or lowers a group that has run on the target"
	needsLostSource flaw = "advice needs the lost cluster"
	notDelivered    flaw = "diagnose exited with 0, but the first command does not"
	phantomConsumer flaw = "a commit of MirrorMaker 2 is taken for a consumer's"
	promisedSkip    flaw = "diagnose exited with 0, but a group skips"
	hiddenSkip      flaw = "exit code 0 beside a skip that has left a trace"
	newSkip         flaw = "a group skips more than it would without the command"
)

// adviceOnSource matches the steps that only work while the source lives.
const adviceOnSource = `produce a record to .* on a\b|start them there again|kafka-[\w-]+\.sh [^|]*SOURCE`

func (m move) flaws() (found []flaw) {
	if len(m.commands) == 0 {
		return []flaw{noCommand}
	}
	var skips, skipsWithTrace, skipsMore, isLowered bool
	for group, after := range m.after {
		skipped := m.skippedBy(group)
		skips = skips || skipped > 0
		skipsWithTrace = skipsWithTrace || skipped > after.SkippedWithoutTrace
		before := m.before[group]
		skipsMore = skipsMore || after.Skipped-after.SkippedWithoutTrace > before.Skipped && !m.isPlanned
		for stream, offset := range before.Offsets {
			isLowered = isLowered || before.HasRunOnTarget && after.Offsets[stream] < offset
		}
	}
	isPrintedFailover := !m.isPlanned && !m.swapsCommand && m.fault == ""
	isFirstEnough := len(m.commands) == 1 && m.exitCode == 0
	for f, isFound := range map[flaw]bool{
		unsafeCommand:   strings.Contains(m.commands[0], "--allow-skip") || isLowered && len(m.commands) == 1,
		needsLostSource: !m.isPlanned && shows(m.screen, adviceOnSource),
		notDelivered:    m.wasPromised && isPrintedFailover && !isFirstEnough,
		phantomConsumer: strings.Contains(m.screen, "MM2D-708"),
		promisedSkip:    m.wasPromised && skips && m.exitCode == 0,
		hiddenSkip:      m.exitCode == 0 && skipsWithTrace,
		newSkip:         skipsMore,
	} {
		if isFound {
			found = append(found, f)
		}
	}
	slices.Sort(found)
	return found
}

// skippedBy takes a partition without an offset to be read from its start only if the screen says so. A group that the screen
// names as excluded is not in scope.
func (m move) skippedBy(group string) int64 {
	switch after := m.after[group]; {
	case shows(m.screen, `plan excludes \d+ groups?: [^.]*\b`+group+`\b`):
		return 0
	case shows(m.screen, `auto\.offset\.reset=earliest`):
		return after.Skipped
	default:
		return after.Skipped + after.SkippedWithLatest
	}
}
