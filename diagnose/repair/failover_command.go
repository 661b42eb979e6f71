package repair

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Failover is the next step that every command offers while the source is unreachable.
type Failover struct {
	Source    string // alias
	InputArgs string // quoted for the shell
	FlowFlag  string // the value of --flow
	StateFile string // empty if none is known

	// UsesTranslate selects the one-shot translate instead of cutover. NeedsRelease is set if the checkpoints cannot be
	// used until MirrorMaker 2's release is known.
	UsesTranslate bool
	NeedsRelease  bool
	// Groups and Topics are the values of --group and --topic, which translate repeats.
	Groups, Topics []string

	StateSummary string // sentences on what the state file has; empty if it was not read
	IsPartlyUp   bool   // some brokers of the source answer, and may still serve its applications
}

// UnknownFlowFlag stands for the value of --flow if only addresses were given: finding a flow needs both clusters.
const UnknownFlowFlag = "SOURCE:TARGET"

func (f Failover) Command() string {
	if f.UsesTranslate {
		words := []string{"translate", f.InputArgs, "--flow", finding.ShellQuote(f.FlowFlag)}
		for _, group := range f.Groups {
			words = append(words, "--group", finding.ShellQuote(group))
		}
		for _, topic := range f.Topics {
			words = append(words, "--topic", finding.ShellQuote(topic))
		}
		return MM2DoctorCommand(append(words, "--source-lost", "--apply")...)
	}
	command := MM2DoctorCommand("cutover run failover", f.InputArgs, "--flow", finding.ShellQuote(f.FlowFlag)) +
		" --source-lost"
	if f.StateFile != "" {
		command += " --state " + finding.ShellQuote(f.StateFile)
	}
	return command
}

// Condition says when to run the command. An unreachable cluster may only be a network fault.
func (f Failover) Condition() string {
	text := "If " + f.Source + " is lost for good, fail over."
	if f.UsesTranslate {
		text = "If " + f.Source + " is lost for good, fail over: with translate, or with cutover if you have a state file or will " +
			"fail back (mm2doctor explain failover)."
	}
	if f.IsPartlyUp {
		text = fmt.Sprintf("If you cannot wait for %s, stop MirrorMaker 2 and the applications on %[1]s, and fail over. "+
			"Unreplicated records stay behind.", f.Source)
	}
	if f.StateSummary != "" {
		text += " " + f.StateSummary
	}
	if f.NeedsRelease {
		text += " The command needs MirrorMaker 2's release: it asks, or add --mm2-version."
	}
	if f.StateFile == "" && !f.UsesTranslate {
		text += " Add --state FILE if watch or follow kept one."
	}
	if f.FlowFlag == UnknownFlowFlag {
		text += " SOURCE and TARGET are MirrorMaker 2's aliases."
	}
	return text
}
