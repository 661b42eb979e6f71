package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// configurationVariable stands for a configuration that the run read from a pipe or from pasted text.
const configurationVariable = `"${MM2_CONFIG:?save the configuration in a file, and set this to its name}"`

// MM2DoctorCommand joins the parts of an mm2doctor command, which are quoted already. The input arguments are empty if the
// settings file names the inputs.
func MM2DoctorCommand(parts ...string) string {
	return "mm2doctor " + strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " ")
}

// DiagnoseAgainCommand repeats the diagnosis of a flow, for the same groups and topics, with one more piece of evidence.
func DiagnoseAgainCommand(f *flow.Flow, evidenceArgs string) string {
	var stateFile string
	if wasRead := len(f.Model.SavedFlows) > 0; wasRead && f.StateFile() != "" {
		stateFile = finding.ShellQuote(f.StateFile())
	}
	return MM2DoctorCommand("diagnose", MM2DoctorFlowArgs(f), stateFile, SelectionFlags(f.Model.Snap.Scope), evidenceArgs)
}

// DiagnoseUnderAliasCommand repeats a diagnosis of two addresses with another source alias. It returns "" if the alias came from a
// configuration.
func DiagnoseUnderAliasCommand(f *flow.Flow, alias string) string {
	run := f.Model.Snap.Inputs
	if run == nil || run.HasConfiguration || len(f.Src.Bootstrap) == 0 {
		return ""
	}
	flags := append([]string{"--source", alias + "=" + strings.Join(f.Src.Bootstrap, ",")}, withFlag(run.Flags, "--source", "")...)
	return MM2DoctorCommand("diagnose", secret.ShellLine(slices.Concat(run.Files, flags), finding.ShellQuote), SelectionFlags(f.Model.Snap.Scope))
}

// MM2DoctorInputArgs returns the arguments with which an mm2doctor command reaches this flow: those of the run that
// prints the command, without pasted output. The command must select the flow, unless there is only one.
func MM2DoctorInputArgs(f *flow.Flow) string {
	run := f.Model.Snap.Inputs
	if run == nil {
		return guessInputArgs(f)
	}
	// In a run over both directions, the source of one flow is the target of the other.
	flags := run.Flags
	hasClientFlag := slices.Contains(flags, "--source-config") || slices.Contains(flags, "--target-config")
	if hasClientFlag && f.Src.CommandConfig+f.Dst.CommandConfig != "" {
		flags = withFlag(flags, "--source-config", f.Src.CommandConfig)
		flags = withFlag(flags, "--target-config", f.Dst.CommandConfig)
	}
	return inputArgsWith(f, flags)
}

// inputArgsOfAllFlows is for a command without --flow, in which the client files must keep the places that the run gave them.
func inputArgsOfAllFlows(f *flow.Flow) string {
	if run := f.Model.Snap.Inputs; run != nil && run.HasConfiguration {
		return inputArgsWith(f, run.Flags)
	}
	return MM2DoctorInputArgs(f)
}

// inputArgsWith takes a flow whose snapshot has the inputs of its run.
func inputArgsWith(f *flow.Flow, flags []string) string {
	run := f.Model.Snap.Inputs
	var first string
	switch {
	case run.LacksConfigurationFile:
		first = configurationVariable
	case !run.HasConfiguration && len(f.Src.Bootstrap) > 0 && len(f.Dst.Bootstrap) > 0:
		// A flow that was inferred from topic names may run in either direction between the given addresses.
		flags = withFlag(flags, "--source", f.Source+"="+strings.Join(f.Src.Bootstrap, ","))
		flags = withFlag(flags, "--target", f.Target+"="+strings.Join(f.Dst.Bootstrap, ","))
	case !run.HasConfiguration:
		first = "mm2.properties"
	}
	return strings.TrimSpace(first + " " + secret.ShellLine(slices.Concat(run.Files, flags), finding.ShellQuote))
}

// withFlag returns args with one value for a flag in place of those that it had. An empty value removes the flag.
func withFlag(args []string, flag, value string) (out []string) {
	for i := 0; i < len(args); i++ {
		if args[i] == flag {
			i++
		} else {
			out = append(out, args[i])
		}
	}
	if value == "" {
		return out
	}
	return append(out, flag, value)
}

// guessInputArgs derives the arguments from the flow, for a stored snapshot that lacks those of its run: a Connect URL,
// a configuration file or bootstrap servers.
func guessInputArgs(f *flow.Flow) string {
	out := "mm2.properties"
	switch {
	case f.ConnectURL != "" && (f.Mode == mm2.ModeConnect || f.File == ""): // prefer the Connect URL, since a connector's file may describe only part of the flow
		out = "--connect-url " + finding.ShellQuote(f.ConnectURL)
	case f.StrimziResource().Live != nil:
		out = finding.ShellQuote(f.File) + NamespaceFlag(f)
		if c := f.StrimziResource().Live.SourceContext; c != "" {
			out += " --source-context " + finding.ShellQuote(c) + " --source " + finding.ShellQuote(strings.Join(f.Src.Bootstrap, ","))
		}
	case f.File != "":
		out = finding.ShellQuote(f.File)
	case len(f.Src.Bootstrap) > 0 && len(f.Dst.Bootstrap) > 0:
		return clusterArgs("--source", f.Source+"=", f.Src) + " " + clusterArgs("--target", f.Target+"=", f.Dst)
	}
	if c := f.Src.CommandConfig; c != "" {
		out += " --source-config " + finding.ShellQuote(c)
	}
	if c := f.Dst.CommandConfig; c != "" {
		out += " --target-config " + finding.ShellQuote(c)
	}
	return out
}

// MM2DoctorFlowArgs is MM2DoctorInputArgs for diagnose and capture, which also take pasted output, and cover all flows
// by default. --source needs a single one.
func MM2DoctorFlowArgs(f *flow.Flow) string {
	args, snap := MM2DoctorInputArgs(f), f.Model.Snap
	live := f.StrimziResource().Live
	needsFlow := live != nil && live.SourceContext != ""
	if run := snap.Inputs; run != nil {
		if needsFlow = len(snap.Scope.Flows) > 0; !needsFlow {
			args = inputArgsOfAllFlows(f)
		}
		if !snap.PastedInputs.IsOffline() { // after an offline run, the command reads the clusters instead
			args = strings.TrimSpace(args + " " + secret.ShellLine(run.PastedFiles, finding.ShellQuote))
		}
	}
	if needsFlow {
		args += " --flow " + finding.ShellQuote(f.Source+":"+f.Target)
	}
	return strings.TrimSpace(args)
}

// curlAccessOptions returns what curl needs to reach the flow's Connect worker, each option followed by a space. The
// user is a variable too, since changing connectors may take other permissions than mm2doctor was given.
func curlAccessOptions(f *flow.Flow) (options string) {
	access := f.ConnectAccess
	for _, other := range f.Model.AllFlows { // a flow that a fix has yet to create shares the worker of another
		if other.ConnectURL == f.ConnectURL {
			access = cmp.Or(access, other.ConnectAccess)
		}
	}
	if access.NeedsLogin {
		options += `-u "${CONNECT_USER:?}:` + secret.ConnectPasswordVariable + `" `
	}
	if access.NeedsTLSSettings { // curl cannot read Kafka's properties or a Java key store
		options += `-K "${CONNECT_CURLRC:?set it to a curl config file with cacert, and cert and key if needed}" `
	}
	return options
}

// SurvivingClusterArgs returns the arguments that reach one cluster as the target, and no source.
func SurvivingClusterArgs(model *flow.Model, c *flow.Cluster) string {
	args := clusterArgs("--target", "", c)
	if model.Snap.Inputs == nil {
		return args
	}
	others := model.Snap.Inputs.Flags
	for _, flag := range []string{"--source", "--source-config", "--target", "--target-config"} {
		others = withFlag(others, flag, "")
	}
	return strings.TrimSpace(args + " " + secret.ShellLine(others, finding.ShellQuote))
}

func clusterArgs(flag, alias string, c *flow.Cluster) string {
	out := flag + " " + finding.ShellQuote(alias+strings.Join(c.Bootstrap, ","))
	if c.CommandConfig != "" {
		out += " " + flag + "-config " + finding.ShellQuote(c.CommandConfig)
	}
	return out
}

// flowFlag selects the flow, unless the configuration of the run is known to have no other.
func flowFlag(f *flow.Flow) string {
	snap, all := f.Model.Snap, f.Model.AllFlows
	hasSeenAll := snap.Inputs != nil && snap.Inputs.HasConfiguration && len(snap.Scope.Flows) == 0 && !f.Model.IsFromPaste()
	if hasSeenAll && len(all) == 1 && all[0].Name() == f.Name() {
		return ""
	}
	return "--flow " + finding.ShellQuote(f.Source+":"+f.Target)
}

// TranslateCommand returns the mm2doctor translate command for a flow. args are flag and value pairs; a boolean flag has the value "".
func TranslateCommand(f *flow.Flow, args ...string) string {
	words := []string{"translate", MM2DoctorInputArgs(f), flowFlag(f)}
	if f.Moves != nil && f.Moves.Dir != "" {
		words = append(words, finding.ShellQuote(f.Moves.Dir))
	}
	if file := f.StateFile(); file != "" {
		words = append(words, "--state", finding.ShellQuote(file))
	}
	for i := 0; i+1 < len(args); i += 2 {
		words = append(words, args[i])
		if args[i+1] != "" {
			words = append(words, finding.ShellQuote(args[i+1]))
		}
	}
	return MM2DoctorCommand(words...)
}

func CompareTopicCommand(f *flow.Flow, topic, shows string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: f.Target,
		LookFor: shows,
		Command: MM2DoctorCommand("compare", MM2DoctorInputArgs(f), flowFlag(f), "--topic", finding.ShellQuote(topic)),
	}
}

// CaptureSnapshotStep returns a step that saves a snapshot before a destructive step.
func CaptureSnapshotStep(f *flow.Flow) ManualStep {
	// Exit code 3 means that the snapshot was written, but leaves a question open. That must not stop a script.
	command := MM2DoctorCommand("capture before.json", MM2DoctorFlowArgs(f)) + " || [ $? = 3 ]"
	return ManualStep{Text: "capture a snapshot for later analysis", Command: command}
}

// CutoverStatusStep returns the step that follows a move.
func CutoverStatusStep(f *flow.Flow) ManualStep {
	command := MM2DoctorCommand("cutover status", MM2DoctorInputArgs(f))
	if f.Moves != nil && f.Moves.Dir != "" {
		command += " --dir " + finding.ShellQuote(f.Moves.Dir)
	}
	return ManualStep{Text: "see where each group is, and what is left to do", Command: command}
}

// DiagnoseWithLogStep repeats the diagnosis with MirrorMaker 2's log.
func DiagnoseWithLogStep(f *flow.Flow) Step {
	return diagnoseWithLogStep{ManualStep{
		Text:    "diagnose with the log",
		Command: MM2DoctorCommand("diagnose", MM2DoctorFlowArgs(f), "mm2.log"),
	}}
}

type diagnoseWithLogStep struct{ ManualStep }

// IsDiagnoseWithLogStep reports whether the step is needless once the log was given.
func IsDiagnoseWithLogStep(step Step) bool {
	_, yes := step.(diagnoseWithLogStep)
	return yes
}

// serviceInputArgs covers all flows, unless the run needed --flow to say which cluster is the source.
func serviceInputArgs(f *flow.Flow) string {
	snap := f.Model.Snap
	namesSide := func(flag string) bool {
		return strings.HasPrefix(flag, "--source") || strings.HasPrefix(flag, "--target")
	}
	if snap.Inputs != nil && len(snap.Scope.Flows) > 0 && slices.ContainsFunc(snap.Inputs.Flags, namesSide) {
		return MM2DoctorInputArgs(f) + " --flow " + finding.ShellQuote(f.Source+":"+f.Target)
	}
	return inputArgsOfAllFlows(f)
}

// DefaultStateFile is the name that a fix proposes if no state file is known.
const DefaultStateFile = "state.json"

// SaveStateFix writes the state file once. Unlike watch and follow, translate also saves the offsets of share groups.
func SaveStateFix(f *flow.Flow, text, stepText string) Fix {
	file := finding.ShellQuote(cmp.Or(f.Model.StateFile, DefaultStateFile))
	run := MM2DoctorCommand("translate", MM2DoctorInputArgs(f), flowFlag(f), "--state-out", file)
	return Fix{Mode: mm2.ModeKafka, Text: text, Steps: []Step{ManualStep{Text: stepText, Command: run}}}
}

// KeepStateFix runs watch or follow as a service, with a state file and the history of moves.
func KeepStateFix(f *flow.Flow, command, text, stepText string) Fix {
	fix := Fix{Mode: mm2.ModeKafka, Text: text}
	if f.Model.StateFile == "" {
		fix.NewInput = DefaultStateFile
	}
	words := []string{command, serviceInputArgs(f)}
	if f.Moves != nil && f.Moves.Dir != "" {
		words = append(words, finding.ShellQuote(f.Moves.Dir))
	}
	run := MM2DoctorCommand(append(words, "--state-out", finding.ShellQuote(cmp.Or(f.Model.StateFile, fix.NewInput)))...)
	fix.Steps = []Step{ManualStep{Text: stepText, Command: run, IsService: true}}
	if command == "follow" {
		fix.Steps = append(GrantReadSteps(f), ManualStep{
			Text:      stepText,
			Command:   run + " --yes", // a service has no terminal on which to confirm
			Undo:      "stop it; the offsets that it has committed stay",
			Effects:   OnGroups(gate.Set, f.Target, ""),
			IsService: true,
		})
	}
	return fix
}

// FollowAfterFix takes the given steps and then starts follow. Without that, no offset advances while group offset sync is off.
func FollowAfterFix(f *flow.Flow, text string, first ...Step) Fix {
	fix := KeepStateFix(f, "follow", text, "run mm2doctor follow as a service")
	setsExactOffsets := func(s Step) bool {
		manual, isManual := s.(ManualStep)
		return isManual && manual.SetsExactOffsets
	}
	if slices.ContainsFunc(first, setsExactOffsets) { // Read has been granted for that step
		fix.Steps = fix.Steps[len(GrantReadSteps(f)):]
	}
	fix.Steps = slices.Concat(first, fix.Steps)
	return fix
}

// ReplaceSyncByFollowFix is FollowAfterFix for a flow whose group offset sync has to be turned off first.
func ReplaceSyncByFollowFix(f *flow.Flow, text string, meanwhile ...Step) Fix {
	fix := FollowAfterFix(f, text, append([]Step{SetConfigStep(f, mm2.KeySyncGroupOffsetsEnabled, "false")}, meanwhile...)...)
	fix.Mode = "" // that of the flow
	return fix
}

// SelectionFlags repeats --group and --topic, so that a command answers the same question.
func SelectionFlags(scope snapshot.SelectionFlags) string {
	var flags []string
	for _, group := range scope.Groups {
		flags = append(flags, "--group", finding.ShellQuote(group))
	}
	for _, topic := range scope.Topics {
		flags = append(flags, "--topic", finding.ShellQuote(topic))
	}
	return strings.Join(flags, " ")
}
