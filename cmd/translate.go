package cmd

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/match"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// defaultBudget is the default --read-budget: how many bytes of records to read from the replicated topics, and for how long.
const (
	defaultBudget   = "auto,5m"
	autoBudgetUsage = "; auto is 1GB, or 1MB per partition if that is more"
)

type translateOptions struct {
	planningOptions
	applyFlags

	Apply    bool
	PlanOut  string
	StateOut string
}

// planningOptions holds what the commands that build a plan have in common. planFlags declares the flags.
type planningOptions struct {
	commonOptions

	// PlanOptions has the options that a flag sets directly. ParsePlanOptions adds those that must be parsed.
	PlanOptions plan.Options

	Reverse    bool
	SourceLost bool
	NoRecords  bool
	ByContent  bool
	Fallback   string
	Keep       string
	FromFile   string
	StateIn    string
	ReadBudget string
	GroupMap   []string
	TopicMap   []string
	Match      []string
	Positions  []string

	// The offsets that the user gave with --from-file and --position, once they are read.
	overrides         []plan.OffsetOverride
	externalPositions []plan.GrouplessOffset

	snapshotFile string // stands in for a lost source cluster
}

func newTranslate(s *term.Streams) *cobra.Command {
	o := &translateOptions{}
	o.commonOptions = newCommonOptions(s)
	c := &cobra.Command{
		Use:   "translate [EVIDENCE...]",
		Short: "Translate consumer offsets to the other cluster, and optionally apply them",
		Long: `For every group, topic and partition, finds the offset on the other cluster at which a consumer resumes with no skipped
records and as few duplicates as possible. If both clusters are reachable, records are compared to find the exact
offset. Otherwise the offset syncs give a range, and its lower bound is used.

By default the plan is printed and nothing is written. --plan-out saves it for translate apply PLAN. --apply applies it
immediately, after you confirm the alias of the cluster to write to (or with --yes). The previous offsets are saved in a
journal, and translate rollback JOURNAL restores them.

EVIDENCE is the same as for diagnose. --source-lost translates without the source, using the target, a snapshot or a
state file. --reverse is for failback.

Topics replicated by a tool other than MirrorMaker 2 need only --source and --target. They are paired by name, prefix,
--topic-map or record content, and a sample proves each pair. --position translates an offset stored outside any group.`,
		Example: `  mm2doctor translate mm2.properties
  mm2doctor translate mm2.properties --group billing --plan-out plan.json
  mm2doctor translate apply plan.json mm2.properties
  mm2doctor translate mm2.properties --apply --yes
  mm2doctor translate mm2.properties --source-lost --fallback earliest
  mm2doctor translate mm2.properties -o csv=offsets.csv
  mm2doctor translate --source kafka-a:9092 --target kafka-b:9092 --by-content
  mm2doctor translate mm2.properties --position orders:0=1200
  mm2doctor translate mm2.properties --position orders:0=1200 --group billing --apply`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			o.Files = args
			return runTranslate(c.Context(), o)
		},
	}
	o.connectionFlags.flags(c)
	extendSelectionUsage(c)
	f := c.Flags()
	addOutputFlag(c, &o.Output, planFormats...)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show the evidence for each row, every reason, and read statistics")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the summary line, without progress")
	f.StringVar(&o.PlanOut, "plan-out", "", "write the plan to this file, for translate apply")
	f.StringVar(&o.StateOut, "state-out", "", "save the offsets to this state file, for use if the source is lost")
	f.BoolVar(&o.Apply, "apply", false, "apply the plan")
	o.planFlags().addTo(c)
	o.applyFlags.flags(c)
	c.AddCommand(newTranslateApply(s), newTranslateVerify(s), newTranslateRollback(s))
	setShortHelp(c, "group", "flow", "apply", "plan-out", "reverse", "source-lost")
	return c
}

// extendSelectionUsage adds to the help of the shared flags what holds for translate only.
func extendSelectionUsage(c *cobra.Command) {
	for name, more := range map[string]string{
		"flow":  singleFlowUsage,
		"group": "; matches the ID on the cluster translated from; default: groups that match the flow's filters",
		"topic": "; default: all replicated topics; with --reverse, the name on the cluster translated from",
	} {
		c.Flags().Lookup(name).Usage += more
	}
}

// matchesByContent reports whether the flags request translation by record content alone, without offset syncs.
func (o *planningOptions) matchesByContent() bool { return o.ByContent || len(o.Match) > 0 }

func (o *planningOptions) options() (plan.Options, error) {
	out := o.PlanOptions
	if slices.ContainsFunc(out.IgnoreTargetOnly, func(topic string) bool { return topic == "" || strings.HasPrefix(topic, "--") }) {
		return out, problem.Usagef("--ignore-target-only needs the name of a topic")
	}
	if _, err := flow.CompileNameMatcher(out.IgnoreTargetOnly); err != nil {
		return out, problem.Usagef("--ignore-target-only: %v", err)
	}
	fallback, err := plan.ParseFallback(o.Fallback)
	if err != nil {
		return out, problem.Usagef("%v", err)
	}
	mask, err := match.ParseFields(o.Match...)
	if err != nil {
		return out, problem.Usagef("--match: %v", err)
	}
	out.Fallback, out.MatchFields = fallback, mask.String()
	if o.Keep != "" {
		d, err := parsePositiveDuration(o.Keep)
		if err != nil {
			return out, err
		}
		out.RetentionMs = d.Milliseconds()
	}
	return out, nil
}

// parsePositiveDuration parses a positive duration, also accepting days ("30d").
func parsePositiveDuration(s string) (time.Duration, error) {
	if n, ok := strings.CutSuffix(s, "d"); ok {
		days, err := strconv.ParseFloat(n, 64)
		if err == nil && days > 0 && days < 36500 {
			return time.Duration(days * 24 * float64(time.Hour)), nil
		}
	} else if d, err := time.ParseDuration(s); err == nil && d > 0 {
		return d, nil
	}
	return 0, problem.Usagef("--keep %s: must be a duration such as 30d, 12h or 90m", s)
}

func parseRenames(flag string, values []string) (map[string]string, error) {
	out, olds := map[string]string{}, map[string]string{}
	for _, v := range values {
		old, now, ok := strings.Cut(v, "=")
		if !utf8.ValidString(v) {
			return nil, problem.Usagef("%s %q: not valid UTF-8, which Kafka requires for names; check the encoding of your terminal or script", flag, v)
		}
		if !ok || old == "" || now == "" {
			return nil, problem.Usagef("%s %s: must be OLD=NEW", flag, v)
		}
		if before, twice := out[old]; twice && before != now {
			return nil, problem.Usagef("%s: %s is mapped to two names, %s and %s", flag, old, before, now)
		}
		if other, twice := olds[now]; twice && other != old {
			return nil, problem.Usagef("%s: %s and %s would both become %s; their offsets would overwrite each other", flag, min(old, other), max(old, other), now)
		}
		out[old], olds[now] = now, old
	}
	return out, nil
}

// parseTopicMap parses --topic-map. Unlike group IDs, topic names cannot contain "," or "=", so a value with these is rejected as an
// attempt to pass a list.
func parseTopicMap(values []string) (map[string]string, error) {
	for _, v := range values {
		if old, now, _ := strings.Cut(v, "="); old != "" && strings.ContainsAny(now, ",=") {
			return nil, problem.Usagef("--topic-map %s: specify one pair, and repeat the flag for more", v)
		}
	}
	return parseRenames("--topic-map", values)
}

// parseBudget parses --read-budget as "BYTES,DURATION". Either part may be omitted.
func parseBudget(s string) (fetch.ReadBudget, error) {
	var b fetch.ReadBudget
	bytes, d, _ := strings.Cut(s, ",")
	if _, err := parseSize(bytes); err != nil && d == "" { // 5m is a size
		if _, err := time.ParseDuration(bytes); err == nil {
			bytes, d = "auto", bytes
		}
	}
	if bytes = strings.TrimSpace(bytes); strings.EqualFold(bytes, "auto") {
		b.Bytes, b.BytesPerPartition = 1<<30, 1<<20
	} else if bytes != "" {
		n, err := parseSize(bytes)
		if err != nil {
			return b, err
		}
		b.Bytes = n
	}
	if d = strings.TrimSpace(d); d != "" {
		t, err := time.ParseDuration(d)
		if err != nil || t <= 0 {
			return b, problem.Usagef("--read-budget %s: %q is not a duration such as 60s or 5m", s, d)
		}
		b.Time = t
	}
	return b, nil
}

// parseSize parses a byte count such as 1048576, 256KB, 64MiB or 1GB. Units are powers of 1024.
func parseSize(s string) (int64, error) {
	up := strings.ToUpper(s)
	units := []struct {
		name  string
		shift int
	}{{"KIB", 10}, {"MIB", 20}, {"GIB", 30}, {"TIB", 40}, {"KB", 10}, {"MB", 20}, {"GB", 30}, {"TB", 40}, {"K", 10}, {"M", 20}, {"G", 30}, {"T", 40}, {"B", 0}, {"", 0}}
	for _, u := range units {
		n, ok := strings.CutSuffix(up, u.name)
		if !ok {
			continue
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(n), 64)
		if err != nil || v <= 0 || v*float64(int64(1)<<u.shift) >= 1<<62 {
			break
		}
		return int64(v * float64(int64(1)<<u.shift)), nil
	}
	return 0, problem.Usagef("--read-budget: %q is not a size such as 256MB or 1GB", s)
}

func (o *planningOptions) planSelection() (plan.Selection, error) {
	sel := plan.Selection{Groups: o.Groups, Topics: o.Topics, Now: o.now().UTC().Format(time.RFC3339)}
	var err error
	if sel.Options, err = o.options(); err != nil {
		return sel, err
	}
	if sel.GroupMap, err = parseRenames("--group-map", o.GroupMap); err != nil {
		return sel, err
	}
	if sel.TopicMap, err = parseTopicMap(o.TopicMap); err != nil {
		return sel, err
	}
	sel.Overrides, sel.GrouplessOffsets = o.overrides, o.externalPositions
	return sel, nil
}

func (o *planningOptions) readState() (*statefile.State, error) {
	if o.StateIn == "" {
		return nil, nil
	}
	f, err := os.Open(o.StateIn)
	if err != nil {
		return nil, problem.Usagef("--state: %v", err)
	}
	defer f.Close()
	state, err := statefile.Read(f)
	if err != nil {
		return nil, problem.Usagef("--state %s: %v", o.StateIn, err)
	}
	return state, nil
}

func (o *translateOptions) checkFlags() error {
	if _, err := o.options(); err != nil {
		return err
	}
	for _, file := range o.Files {
		if _, err := os.Stat(file); err != nil && file == "plan" {
			return problem.Usagef("translate makes a plan by default; omit the word plan")
		}
		if fileHasFormat(file, plan.IsPlanFile) {
			return problem.Usagef("%s is a plan or its journal; use translate apply, verify or rollback", file)
		}
	}
	if o.SourceLost && o.StateIn != "" { // the --state file already holds the results of --by-content and --match
		o.ByContent, o.Match = false, nil
	}
	o.NoRecords = o.NoRecords && !o.SourceLost // --source-lost compares no records anyway
	switch {
	case o.matchesByContent() && (o.NoRecords || o.SourceLost):
		return problem.Usagef("--by-content and --match compare the records of both clusters; omit them with --no-records or --source-lost")
	case o.matchesByContent() && o.Reverse:
		return problem.Usagef("--reverse needs a MirrorMaker 2 flow; with --by-content or --match, swap --source and --target instead")
	case o.StateIn != "" && !o.SourceLost:
		return problem.Usagef("--state is for a lost source: add --source-lost; to save offsets, use --state-out")
	case o.StateOut != "" && (o.Reverse || o.SourceLost):
		return problem.Usagef("--state-out saves the offsets of the flow's source while it is reachable; omit it with --reverse or --source-lost")
	case o.Reverse && o.SourceLost:
		return problem.Usagef("--reverse reads both clusters; failback is not possible with --source-lost")
	case o.Yes && !o.Apply:
		return problem.Usagef("--yes requires --apply")
	case o.Journal != "" && !o.Apply:
		return problem.Usagef("--journal requires --apply")
	case o.Refresh && !o.Apply:
		return problem.Usagef("--refresh requires --apply")
	case o.Refresh && (o.FromFile != "" || o.SourceLost):
		return problem.Usagef("--refresh replans groups whose source offsets have changed; it cannot be used with %s", map[bool]string{true: "--source-lost", false: "--from-file"}[o.SourceLost])
	case o.FromFile == "-" && slices.Contains(o.Files, "-"):
		return problem.Usagef("--from-file - and the argument - would both read standard input; use a file for one of them")
	}
	return nil
}

func runTranslate(ctx context.Context, o *translateOptions) error {
	if err := o.checkFlags(); err != nil {
		return err
	}
	outs, err := parseOutputs(o.Output, planFormats...)
	if err != nil {
		return err
	}
	if err := checkOutputPaths(o.inputs(o.FromFile, o.StateIn, o.Journal), outs, o.PlanOut, o.StateOut); err != nil {
		return err
	}
	for flag, path := range map[string]string{"--state-out": o.StateOut, "--plan-out": o.PlanOut} {
		if _, err := os.Stat(lockPath(path)); path != "" && err == nil { // a lock file exists, so the follow command may still be writing this file
			unlock, err := lockState(flag, path)
			if err != nil {
				return err
			}
			defer unlock()
		}
	}
	var unread error
	if stopped := input.RunOrAbandon(ctx, func() { unread = o.readUserOffsets() }); stopped != nil { // may block on a pipe
		return stopped
	}
	if err := cmp.Or(unread, o.checkPositionFlags(outs)); err != nil {
		return err
	}
	if o.Apply {
		if err := o.applyFlags.validate(o.streams); err != nil {
			return err
		}
		for _, out := range outs {
			if out.file == "" && out.format != "text" && out.format != "json" {
				return problem.Usagef("-o %s: --apply prints its result as text or json; write the plan's %s to a file: -o %s=FILE", out.format, out.format, out.format)
			}
		}
	}
	m, err := o.buildPlan(ctx)
	if m != nil {
		defer m.session.Close()
	}
	if err != nil {
		return o.reportPlanFailure(ctx, m, outs, err)
	}
	o.printReadStats(m)
	hasWords := func(out output) bool { return out.format != "csv" && out.format != "rpk" }
	if !o.Apply && !slices.ContainsFunc(outs, hasWords) {
		render.WritePlanWarnings(o.streams.Err, m.plan, render.Options{Screen: o.streams.OutScreen()})
	}
	if len(o.externalPositions) > 0 && len(o.Groups) == 0 {
		return o.printExternalOffsets(m.plan, outs)
	}
	asJSON := slices.ContainsFunc(outs, func(out output) bool { return out.format == "json" })
	if mayBeCarriedOut := o.Apply || o.PlanOut != "" || asJSON; mayBeCarriedOut { // only a plan that may be applied needs a digest, and hashing a large plan is slow
		m.plan.SetDigest()
	}
	if err := o.saveFiles(m); err != nil {
		return err
	}
	if o.Apply {
		return o.applyNow(ctx, m, outs)
	}
	if err := o.printPlan(m, outs); err != nil {
		return err
	}
	o.printWrittenFiles(m, outs)
	return exitWith(planExit(m.plan))
}

// planExit returns the exit code for a plan that is printed, not applied: exitRefused if all its offsets fail the safety checks,
// exitFinding if only some do. A connection error gives exitIncomplete instead, because it may be the only reason that they fail.
func planExit(p *plan.Plan) int {
	refused := p.Summary.Refused+p.Summary.RefusedGroups > 0
	wrong := slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Severity == finding.Error })
	switch {
	case p.HasConnectionErrors():
		return exitIncomplete
	case !refused && !wrong:
		return exitOK
	case p.Summary.ToCommit+p.Summary.AlreadyCorrect == 0:
		return exitRefused
	}
	return exitFinding
}
