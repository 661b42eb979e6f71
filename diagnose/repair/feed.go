package repair

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Feed lets a flow take the place of another one into the same cluster, as new->dr does that of old->dr after a migration. It
// starts like a return flow, after the records that its target has. But it stays, and so gets the earlier flow's settings.
type Feed struct {
	Topics *ReturnFlow
	// Earlier has fed the target so far. It is nil if the input no longer describes it.
	Earlier *flow.Flow
	// Neighbor has the client settings for the source of the new flow. Only a flow that Connect or Strimzi lacks needs it.
	Neighbor *flow.Flow
	// TakenOver are the topics that Earlier must no longer write. EndsEarlier is set if it is then left without work.
	TakenOver   []string
	EndsEarlier bool
	// Kept are the source topics with which Earlier goes on. It takes no others, since new ones arrive through the new flow too.
	Kept []string
	// LeftOut are source topics that the target has under another name, and that the new flow must not bring again.
	LeftOut []string
	// AwaitsTopics is set if the new flow's source has none of its topics yet. Its connector gets no task until one is created.
	AwaitsTopics bool
	// Lost is the alias of a lost cluster among Listed, which are those under clusters in mm2.properties. It may be empty.
	Lost   string
	Listed []string
}

// NewFeed returns the change by which f follows earlier, which may be nil. opposite is the disabled flow against f.
func NewFeed(f, opposite, earlier *flow.Flow) *Feed {
	feed := &Feed{Earlier: earlier}
	feed.Topics = &ReturnFlow{Flow: f, Opposite: opposite, feed: feed}
	return feed
}

// NewFeedFlow completes f, which does not exist yet, with the names under which Feed.Fix deploys it beside the earlier flow.
func NewFeedFlow(f, earlier snapshot.Flow) snapshot.Flow {
	name := strings.Trim(notInResourceName.ReplaceAllString(strings.ToLower(f.Source+"-to-"+f.Target), "-"), "-")
	f = deployedBeside(f, earlier, name, name+"-source")
	if earlier.Resource == nil && earlier.CheckpointConnector != "" {
		f.CheckpointConnector = name + "-checkpoint"
	}
	if earlier.Resource != nil && slices.Contains(earlier.Resource.Sections, "checkpointConnector") {
		f.CheckpointConnector = f.Name() + "." + flow.CheckpointConnectorClass
		f.Resource.Sections = append(f.Resource.Sections, "checkpointConnector", "checkpointConnector.config")
	}
	return f
}

var notInResourceName = lazy.MustCompile(`[^a-z0-9]+`)

// HandOverFix takes the topics from the earlier flow while that still delivers records. Until it has stopped, nobody can
// tell at which offsets the new flow must start.
func (d *Feed) HandOverFix() finding.Fix {
	t := newTrial(d.Earlier, "")
	t.main.model.followsHistory = true
	title := fmt.Sprintf("exclude %s from %s, and close it to new topics", flow.JoinTruncated(d.TakenOver, 3), d.Earlier.Name())
	const betweenFixesMs = 60_000 // for the second check, and for the operator to read it
	pause := finding.FormatAge(2*d.Earlier.TaskStartupMs() + betweenFixesMs)
	return t.render(Fix{
		Text: fmt.Sprintf("%q gets no new records in these topics until you have set up %s. That takes about %s if you go straight on.",
			d.Earlier.Target, d.Topics.Flow.Name(), pause),
		Steps: WaitForNewSettings(titledStep{title, d.closingStep()}),
	})
}

// closingStep excludes the topics that are taken over by name, and then all others that the earlier flow does not keep.
func (d *Feed) closingStep() Step {
	f := d.Earlier
	filters := func(own *flow.Flow, class string) finding.NamedValues {
		patterns := slices.Concat(
			slices.DeleteFunc(filterList(own, class, mm2.KeyTopicsExclude), mm2.IsClosingEntry),
			literalPatterns(topicsOfConnector(own, class, d.TakenOver)),
			[]string{mm2.ClosingEntry(d.Topics.Flow.Source, literalPatterns(topicsOfConnector(own, class, d.Kept)))})
		return finding.NamedValues{{Name: mm2.KeyTopicsExclude, Value: strings.Join(patterns, ", ")}}
	}
	if !f.HasSeveralConnectors() {
		return filterStep(f, filters(f, flow.SourceConnectorClass))
	}
	var steps independentSteps
	for _, class := range flow.SourceAndCheckpointConnectors {
		for _, own := range f.PerConnector(class) {
			if own.Setting(class, mm2.KeyTopics).Known() {
				steps = append(steps, stepOnFlow{own, ConfigStep{[]string{class}, filters(own, class)}})
			}
		}
	}
	return steps
}

// Fix returns the steps that end the earlier flow's part, and start the new flow.
func (d *Feed) Fix() finding.Fix {
	r := d.Topics
	steps := r.steps()
	if r.Flow.RunsOnConnect() {
		steps = slices.Concat(d.endingSteps(), steps)
	} else { // one stop of the process serves all edits
		steps = slices.Insert(steps, slices.IndexFunc(steps, isStep[StartStep]), d.endingSteps()...)
	}
	text := fmt.Sprintf("Let %s replicate %s", r.Flow.Name(), flow.JoinTruncated(r.Missing, 3))
	if len(r.startOffsets()) > 0 {
		text += fmt.Sprintf(", without the records that %q already has", r.Flow.Target)
	}
	if len(d.Kept) > 0 && !d.EndsEarlier {
		text += fmt.Sprintf(". Topics that are created on %q from now on reach %q only through %q", d.Earlier.Source, r.Flow.Target, r.Flow.Source)
	}
	if len(d.quickRefresh(flow.SourceConnectorClass)) > 0 {
		text += fmt.Sprintf(". It looks for topics every %d s, since they are yet to be created on %q", feedRefreshSeconds, r.Flow.Source)
	}
	fix := r.render(text+". Keep the order of the steps.", steps)
	if d.EndsEarlier && d.Earlier.RunsOnConnect() {
		fix.Reminders = append(fix.Reminders, fmt.Sprintf("Remove %s, also from whatever deploys it. If it ran again, %q would get "+
			"records twice.", d.Earlier.Name(), r.Flow.Target))
	}
	return fix
}

// closesEarlier reports whether Fix changes the topic filter of an earlier flow that goes on.
func (d *Feed) closesEarlier() bool {
	return !d.EndsEarlier && (len(d.TakenOver) > 0 || len(d.Kept) > 0 && d.Earlier.NextFeeder() == "")
}

// exclusionOfCopy returns the earlier flow's present topics.exclude. A copy that is made after closingStep must begin with that.
func (d *Feed) exclusionOfCopy() string {
	return cmp.Or(strings.Join(filterList(d.Earlier, flow.SourceConnectorClass, mm2.KeyTopicsExclude), ", "), noTopic)
}

func (d *Feed) endingSteps() (steps []Step) {
	switch earlier := d.Earlier; {
	case d.EndsEarlier && earlier.RunsOnConnect():
		steps = append(steps, stepOnFlow{earlier, StopTasksStep(flow.SourceAndCheckpointConnectors)})
	case d.EndsEarlier:
		steps = append(steps, stepOnFlow{earlier, DisableFlowStep()})
	case d.closesEarlier():
		steps = append(steps, stepOnFlow{earlier, d.closingStep()})
	}
	if slices.Contains(d.Listed, d.Lost) {
		steps = append(steps, UnlistClusterStep(PropertiesFilePath(d.Topics.Flow), d.Listed, d.Lost))
	}
	return steps
}

// UnlistClusterStep removes a lost cluster from clusters in mm2.properties. A dedicated MirrorMaker 2 starts a worker on each
// cluster that gets heartbeats, and exits if one of them cannot start.
func UnlistClusterStep(file string, listed []string, lost string) ManualStep {
	return ManualStep{
		Text:       fmt.Sprintf("remove %s from clusters, or MirrorMaker 2 does not start", lost),
		File:       file,
		Properties: finding.NamedValues{{Name: "clusters", Value: strings.Join(without(listed, []string{lost}), ", ")}},
		Undo:       fmt.Sprintf("add %s again once it is back", lost),
	}
}

// keptByFeed are the settings that decide, beside those of a return flow, what a flow does for its target.
var keptByFeed = []string{
	mm2.KeyEmitCheckpointsEnabled, mm2.KeyEmitCheckpointsInterval, mm2.KeySyncGroupOffsetsInterval, mm2.KeyGroups,
	mm2.KeyGroupsExclude, mm2.KeyTasksMax, "consumer." + mm2.KeyIsolation, "source.consumer." + mm2.KeyIsolation, "offset.lag.max",
	mm2.KeyRefreshTopics, mm2.KeyRefreshGroups, "heartbeats.topic.replication.factor",
}

const feedRefreshSeconds = 30

// quickRefresh returns the setting by which a connector of a new flow soon finds the topics or groups that it awaits. By default it
// looks every ten minutes, and the groups would have no standby for that long after their move.
func (d *Feed) quickRefresh(class string) finding.NamedValues {
	key := mm2.KeyRefreshTopics
	if class == flow.CheckpointConnectorClass {
		key = mm2.KeyRefreshGroups
	}
	seconds, err := strconv.Atoi(strings.TrimSpace(d.Topics.template().Setting(class, key).OrZero().Value))
	isQuickEnough := err == nil && seconds > 0 && seconds <= feedRefreshSeconds
	if !d.AwaitsTopics || isEnabled(d.Topics.Flow) || d.Earlier == nil || d.Topics.Flow.Mode == mm2.ModeMSKConnect || isQuickEnough {
		return nil
	}
	return finding.NamedValues{{Name: key, Value: strconv.Itoa(feedRefreshSeconds)}}
}

// settings returns what mm2.properties sets for the earlier flow, and not for the new one. On Connect, the command that creates
// the flow copies all settings.
func (d *Feed) settings() (values finding.NamedValues) {
	f := d.Topics.Flow
	if d.Earlier == nil || f.RunsOnConnect() {
		return nil
	}
	quick := slices.Concat(d.quickRefresh(flow.SourceConnectorClass), d.quickRefresh(flow.CheckpointConnectorClass))
	for _, key := range slices.Concat(conf.InheritedByReturnFlow, conf.OffInReturnFlow, keptByFeed) {
		if slices.ContainsFunc(quick, func(v snapshot.NameValue) bool { return v.Name == key }) {
			continue
		}
		for _, connector := range flow.SourceAndCheckpointConnectors {
			earlier, isKnown := d.Earlier.Setting(connector, key).Value()
			if isKnown && !earlier.Default && !earlier.Hidden && earlier.Value != f.Setting(connector, key).OrZero().Value {
				values = append(values, snapshot.NameValue{Name: key, Value: earlier.Value})
				break
			}
		}
	}
	return slices.Concat(values, quick, d.Topics.inheritedSizeLimits())
}

// clientSettingsProgram is the start of a jq program. It matches the settings with which a connector reaches its source.
const clientSettingsProgram = `def isOfSource: .key | test("` + sourceClientKeys + `"); `

// sideOfNeighbor returns "source" or "target": what the new flow's source is to the neighbor.
func (d *Feed) sideOfNeighbor() string {
	if d.Neighbor.Source == d.Topics.Flow.Source {
		return "source"
	}
	return "target"
}

// readBoth returns a command that prints a JSON array of what two commands print.
func readBoth(first, second string) string {
	return fmt.Sprintf("one=$(%s) &&\n  two=$(%s) &&\n  printf '[%%s,%%s]' \"$one\" \"$two\"", first, second)
}

// connectorCopy returns a connector of the new flow on Connect, as a copy of the earlier flow's.
func (d *Feed) connectorCopy(class string, own map[string]any) newConnector {
	f := d.Topics.Flow
	own["name"], own[mm2.KeySourceAlias] = f.ConnectorName(class), f.Source
	maps.Copy(own, settingsMap(d.quickRefresh(class)))
	if own[mm2.KeyTopicsExclude] == nil && d.closesEarlier() {
		own[mm2.KeyTopicsExclude] = d.exclusionOfCopy()
	}
	clients := copiedSettings{connectorOf{d.Neighbor, flow.SourceConnectorClass}, d.sideOfNeighbor() + ".cluster.", "source.cluster."}
	return newConnector{connectorOf{f, class}, []copiedSettings{{from: connectorOf{d.Earlier, class}}, clients}, own}
}

// checkpointConnectorSteps create the checkpoint connector on Connect. It comes last, since it has no work until records flow.
func (d *Feed) checkpointConnectorSteps() []Step {
	f, class := d.Topics.Flow, flow.CheckpointConnectorClass
	if f.Resource != nil || isEnabled(f) || f.CheckpointConnector == "" {
		return nil
	}
	name := f.ConnectorName(class)
	text := fmt.Sprintf("create the connector %s, like %s", name, d.Earlier.ConnectorName(class))
	if f.Mode == mm2.ModeMSKConnect {
		return []Step{ManualStep{Text: text + ", but with the source and the topics of " + f.SourceConnector, Undo: "delete the connector"}}
	}
	read := CurlWorkerCommand(f, "", "/connectors") + " | jq -rn " + finding.ShellQuote(`input | .[] | select(. == `+finding.JSONText(name)+`)`)
	created := d.connectorCopy(class, settingsMap(d.Topics.filterSettings()))
	return []Step{ManualStep{
		Text:        text,
		Program:     unlessDone(read, `[ -z "$now" ]`, name+" exists", created.command()),
		Undo:        "delete the connector",
		UndoProgram: unlessDone(read, `[ -n "$now" ]`, name+" does not exist", shell.Run(CurlCommand(f, "-X DELETE", class, ""))),

		ConfigChange: created.creation(),
	}}
}

// resourceCopy returns a command that prints the resources of the earlier flow and the neighbor, and a jq program that makes
// the new flow's resource of them. Its workers get their own group and storage topics, and its mirror has no topic.
func (d *Feed) resourceCopy() (read, program string) {
	f, quote := d.Topics.Flow, finding.JSONText
	name := f.StrimziResource().Name
	read = readBoth(KubectlCommand(d.Earlier, "get", "-o json"), KubectlCommand(d.Neighbor, "get", "-o json"))
	source := fmt.Sprintf(`.clusters[] | select(.alias == %s)`, quote(f.Source))
	switch {
	case !HasV1Layout(d.Neighbor):
	case d.sideOfNeighbor() == "source":
		source = fmt.Sprintf(`.mirrors[%d].source`, d.Neighbor.StrimziResource().MirrorIndex)
	default:
		source = `.target | del(.groupId, .configStorageTopic, .offsetStorageTopic, .statusStorageTopic)`
	}
	program = workerSettingsProgram + clientSettingsProgram + `(.[1].spec | ` + source + ` | .config = ofClients) as $source | .[0] | ` +
		fmt.Sprintf(`.spec |= (.mirrors = [.mirrors[%d] | .topicsPattern = %s | del(.heartbeatConnector) | `,
			d.Earlier.StrimziResource().MirrorIndex, quote(noTopic)) +
		`(.sourceConnector, .checkpointConnector | objects) |= (del(.state, .pause) | .config |= (. // {} | ` +
		`with_entries(select((isOfSource or .key == "topics") | not))))] | `
	if d.closesEarlier() {
		program += `.mirrors[0].topicsExcludePattern = ` + quote(d.exclusionOfCopy()) + ` | `
	}
	for _, class := range flow.SourceAndCheckpointConnectors {
		if quick := d.quickRefresh(class); len(quick) > 0 {
			program += fmt.Sprintf(`(.mirrors[0].%s | objects | .config) += %s | `, flow.StrimziConnectorField(class), quote(settingsMap(quick)))
		}
	}
	if HasV1Layout(f) {
		return read, program + `.mirrors[0].source = $source | .target += ` + quote(workerFields(name)) + `)`
	}
	return read, program + fmt.Sprintf(`.clusters = [(.clusters[] | select(.alias == %s) | .config += %s), $source] | `+
		`.mirrors[0].sourceCluster = %s)`, quote(f.Target), quote(workerSettings(name)), quote(f.Source))
}
