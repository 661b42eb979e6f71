package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Fix is one remedy for a finding, specific to a deployment mode.
type Fix struct {
	Mode        mm2.DeploymentMode `json:"mode"` // dedicated, connect, strimzi, msk-connect, kafka
	Text        string             `json:"text"`
	Steps       []FixStep          `json:"steps,omitempty"`
	WaitSeconds int                `json:"waitSeconds"` // time from the last step until the fix takes visible effect
	// Edits are the file changes that implement the fix. They are only set if they are safe to apply without review.
	Edits []confdoc.Edit `json:"edits,omitempty"`
	// OnlyIf is what the operator must confirm for the fix to be right. Text says so too.
	OnlyIf gate.Conditions `json:"-"`
	Trial  FixTrial        `json:"-"`
	Parts  FixTextParts    `json:"-"`
	// NewInput is a file that the fix creates, and without which a diagnosis would not see that it has worked.
	NewInput string `json:"-"`
	// Afterwards says how to show the change to mm2doctor's services once the steps are done.
	Afterwards string `json:"-"`
	// NextCommand is the command line of mm2doctor that sees the result, and shows what is left. It may be empty.
	NextCommand string `json:"-"`
	// Reminders say what else is left to do then.
	Reminders []string `json:"-"`
	// Options are those that Text advises for the command that is running.
	Options []option.Option `json:"-"`
}

// IsSameAs reports whether two findings have one fix, which is to be carried out once.
func (f *Fix) IsSameAs(other *Fix) bool {
	return f.Text == other.Text && slices.EqualFunc(f.Steps, other.Steps, func(a, b FixStep) bool {
		return a.Text == b.Text && a.Command == b.Command && slices.Equal(a.Change(), b.Change())
	})
}

// FixTrial is the result of applying a fix to the model of a configuration. It is zero if the fix was not tried.
type FixTrial struct {
	// IsHarmless is true if the fix can neither lose data nor make MirrorMaker 2 write more.
	IsHarmless bool
	// IsDefinite is true if the steps are the whole advice, with no condition, alternative or guess.
	IsDefinite bool
	// SideEffects warns of changes to what runs and what is replicated. Most fixes are meant to make such changes, but
	// nobody expects them from a corrected spelling.
	SideEffects string
}

type FixStep struct {
	Text        string      `json:"text"`
	Command     string      `json:"command,omitempty"`
	Properties  NamedValues `json:"properties,omitempty"`
	File        string      `json:"file,omitempty"`   // file to which the properties are added
	Rename      string      `json:"rename,omitempty"` // correct spelling of a wrong configuration key, if there is only one candidate
	Remove      string      `json:"remove,omitempty"` // configuration key to remove, as written in File
	Interrupts  []string    `json:"stops,omitempty"`  // what stops while the step runs, such as "consumers of billing on b"
	Destructive bool        `json:"destructive"`
	Undo        string      `json:"undo,omitempty"` // how to take the step back; starts with "none" if that is impossible or needless
	// UndoCommand takes the step back. If it needs no description, Undo holds the same command.
	UndoCommand string `json:"undoCommand,omitempty"`
	// Warning says what happens if anything reverses the step later.
	Warning string `json:"warning,omitempty"`

	// Program and UndoProgram are what Command and UndoCommand were made from. They are nil for a command that the
	// operator has to judge, and in a fix that was read from JSON.
	Program     shell.Statement `json:"-"`
	UndoProgram shell.Statement `json:"-"`
	// Place says where the step's settings go, such as "in mm2.properties". A first screen prints it in place of Text, which
	// names the settings again.
	Place string `json:"-"`
	// IsVerification is set if the step only diagnoses again. A first screen has its own line for that.
	IsVerification bool `json:"-"`
	// IsService is set if the command runs until it is stopped, so that a script cannot wait for it.
	IsService bool `json:"-"`
	// Fragment is the change in the format of the user's file, unless that is a properties file.
	Fragment []string `json:"-"`
	// NewKey is the name that the step gives to the finding's key. Unlike Rename, it is set even if it needs review.
	NewKey string `json:"-"`
	// Unedited names a file or manifest that lacks what the command changes, and that may be deployed again.
	Unedited string `json:"-"`
	// ConfigChange is set if the command changes or creates a connector, or changes a resource that was read from a file.
	ConfigChange *ConfigChange `json:"-"`
	// GoOnIf is what the command must show for the later steps to be right.
	GoOnIf string `json:"-"`
	// SetsExactOffsets is set if the step commits offsets beyond the checkpoints, which may take the records to confirm.
	SetsExactOffsets bool `json:"-"`
	// Effects are what the step changes. A step that is printed as several has them on the first.
	Effects []gate.Effect `json:"-"`
	// OnlyIf is what the operator must confirm before this step and the later ones. The text of the fix or of the step says so too.
	OnlyIf gate.Conditions `json:"-"`
}

// UndoNotNeeded is the FixStep.Undo of a step that leaves nothing changed, such as a restart.
const UndoNotNeeded = "none needed"

// Change returns the step's settings as the user would write them.
func (s FixStep) Change() (lines []string) {
	if len(s.Fragment) > 0 {
		return s.Fragment
	}
	for _, setting := range s.Properties {
		lines = append(lines, fmt.Sprint(setting.Name, " = ", setting.Value))
	}
	return lines
}

// PlainCommand returns the command as the user would type it, without waits. It is empty if the step is safe only with
// its guards, or if a fragment shows the change better.
func (s FixStep) PlainCommand() string {
	switch {
	case s.Program == nil:
		return s.Command
	case len(s.Fragment) > 0:
		return ""
	}
	return shell.Plain(s.Program)
}

// NeedsScript reports whether the plain commands, typed one after the other, would not amount to the fix.
func (f Fix) NeedsScript() bool {
	for i, step := range f.Steps {
		isHidden := step.Command != "" && step.PlainCommand() == ""
		nextMustWait := i+1 < len(f.Steps) && shell.Waits(step.Program)
		if isHidden || nextMustWait {
			return true
		}
	}
	return false
}

// HasUndo reports whether there is anything to do to take the step back.
func (s FixStep) HasUndo() bool { return s.Undo != "" && !strings.HasPrefix(s.Undo, "none") }
