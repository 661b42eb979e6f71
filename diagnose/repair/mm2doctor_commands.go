package repair

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// MM2DoctorInputArgs returns the mm2doctor arguments that locate this flow: a Connect URL, a configuration file or bootstrap servers.
func MM2DoctorInputArgs(f *flow.Flow) string {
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
		return MM2DoctorClusterArgs("--source", f.Source+"=", f.Src) + " " + MM2DoctorClusterArgs("--target", f.Target+"=", f.Dst)
	}
	if c := f.Src.CommandConfig; c != "" {
		out += " --source-config " + finding.ShellQuote(c)
	}
	if c := f.Dst.CommandConfig; c != "" {
		out += " --target-config " + finding.ShellQuote(c)
	}
	return out
}

// MM2DoctorFlowArgs is MM2DoctorInputArgs for a command that covers all flows by default. --source needs a single one.
func MM2DoctorFlowArgs(f *flow.Flow) string {
	if live := f.StrimziResource().Live; live != nil && live.SourceContext != "" {
		return MM2DoctorInputArgs(f) + " --flow " + finding.ShellQuote(f.Source+":"+f.Target)
	}
	return MM2DoctorInputArgs(f)
}

func MM2DoctorClusterArgs(flag, alias string, c *flow.Cluster) string {
	out := flag + " " + finding.ShellQuote(alias+strings.Join(c.Bootstrap, ","))
	if c.CommandConfig != "" {
		out += " " + flag + "-config " + finding.ShellQuote(c.CommandConfig)
	}
	return out
}

// TranslateCommand returns the mm2doctor translate command for a flow. args are flag and value pairs; a boolean flag has the value "".
func TranslateCommand(f *flow.Flow, args ...string) string {
	words := []string{"mm2doctor translate", MM2DoctorInputArgs(f), "--flow", finding.ShellQuote(f.Source + ":" + f.Target)}
	for i := 0; i+1 < len(args); i += 2 {
		words = append(words, args[i])
		if args[i+1] != "" {
			words = append(words, finding.ShellQuote(args[i+1]))
		}
	}
	return strings.Join(words, " ")
}

func CompareTopicCommand(f *flow.Flow, topic, shows string) finding.SuggestedCommand {
	return finding.SuggestedCommand{
		Cluster: f.Target,
		LookFor: shows,
		Command: fmt.Sprintf("mm2doctor compare %s --flow %s --topic %s", MM2DoctorInputArgs(f), finding.ShellQuote(f.Source+":"+f.Target), finding.ShellQuote(topic)),
	}
}

// CaptureSnapshotStep returns a step that saves a snapshot before a destructive step.
func CaptureSnapshotStep(f *flow.Flow) ManualStep {
	return ManualStep{Text: "capture a snapshot for later analysis", Command: "mm2doctor capture before.json " + MM2DoctorFlowArgs(f)}
}
