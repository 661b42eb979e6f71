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
	// Release is the value of --mm2-version, quoted for the shell; empty if InputArgs has it, or it is unknown.
	Release string
	// StartsAtEarliest is for checkpoints that may skip records. LacksOwnTopics is set if the target is known to lack topics that
	// the producers will write, which would stop cutover.
	StartsAtEarliest, LacksOwnTopics bool
	// Groups and Topics are the values of --group and --topic, which translate repeats.
	Groups, Topics []string

	StateSummary string // sentences on what the state file has; empty if it was not read
	IsPartlyUp   bool   // some brokers of the source answer, and may still serve its applications
}

// UnknownFlowFlag stands for the value of --flow if only addresses were given: finding a flow needs both clusters.
const UnknownFlowFlag = "SOURCE:TARGET"

// ReleaseVariable stands for a release that only the operator knows. The shell refuses the command until it is set.
const ReleaseVariable = `"${MM2_VERSION:?}"`

func (f Failover) Command() string {
	words := []string{"cutover run failover", f.InputArgs, "--flow", finding.ShellQuote(f.FlowFlag)}
	if f.UsesTranslate {
		words[0] = "translate"
		for _, group := range f.Groups {
			words = append(words, "--group", finding.ShellQuote(group))
		}
		for _, topic := range f.Topics {
			words = append(words, "--topic", finding.ShellQuote(topic))
		}
	}
	words = append(words, "--source-lost")
	if f.StateFile != "" && !f.UsesTranslate {
		words = append(words, "--state", finding.ShellQuote(f.StateFile))
	}
	if f.Release != "" {
		words = append(words, "--mm2-version", f.Release)
	}
	if f.StartsAtEarliest {
		words = append(words, "--fallback", "earliest")
	}
	if f.LacksOwnTopics && !f.UsesTranslate {
		words = append(words, "--accept", "missing-topics")
	}
	if f.UsesTranslate {
		words = append(words, "--apply")
	}
	return MM2DoctorCommand(words...)
}

// Answers returns the failover for each answer to the question which release ran: 3.4.1 or later, and any other or none.
func (f Failover) Answers() (newer, older Failover) {
	f.NeedsRelease = false
	newer, older = f, f
	newer.Release, older.StartsAtEarliest = ReleaseVariable, true
	return newer, older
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
	if f.StartsAtEarliest {
		text += " The checkpoints of this release can skip records, so groups may have to consume everything again."
	}
	if f.LacksOwnTopics && !f.UsesTranslate {
		text += " It says which topics to create for the producers."
	}
	if f.StateFile == "" && !f.UsesTranslate {
		text += " Add --state FILE if watch or follow kept one."
	}
	if f.FlowFlag == UnknownFlowFlag {
		text += " SOURCE and TARGET are MirrorMaker 2's aliases."
	}
	return text
}
