// Package finding defines findings and reports. The checks and lint rules that produce them live in other packages.
package finding

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Subject identifies what a finding is about. Topic is always the source topic name. Partition is nil unless exactly one is affected.
type Subject struct {
	Group     string `json:"group,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int32 `json:"partition,omitempty"`
	Connector string `json:"connector,omitempty"`
	Cluster   string `json:"cluster,omitempty"`
	File      string `json:"file,omitempty"`
	Line      int    `json:"line,omitempty"`
	Column    int    `json:"column,omitempty"`
	Key       string `json:"key,omitempty"`
}

// Finding is one error, warning or informational result, with its evidence, impact and fixes.
type Finding struct {
	Code            Code               `json:"-"`
	ID              string             `json:"id"`   // MM2D-nnn, or MM2D-601/KAFKA-n
	CodeText        string             `json:"code"` // MM2D-nnn
	Slug            Slug               `json:"slug"`
	Severity        Severity           `json:"severity"`
	Stage           Stage              `json:"link"`
	Flow            string             `json:"flow,omitempty"`
	Subject         Subject            `json:"subject"`
	Subjects        []Subject          `json:"subjects,omitempty"` // the affected groups, partitions or file positions, as shortened by TruncateSubjects
	SubjectCount    int                `json:"subjectCount"`
	Observed        NamedValues        `json:"observed,omitempty"`
	Cause           string             `json:"because"`
	Log             string             `json:"log,omitempty"`     // a supporting log message, with its count and time
	Suspect         string             `json:"suspect,omitempty"` // settings that may be the cause, which is not proved
	Recurring       []LogClue          `json:"recurring,omitempty"`
	Consequence     string             `json:"consequence,omitempty"`
	Consequences    []RelatedFinding   `json:"explains,omitempty"`
	CausedBy        []RelatedFinding   `json:"causedBy,omitempty"` // configuration lint findings that caused this finding
	Bugs            []string           `json:"bugs,omitempty"`
	ConfirmCommands []SuggestedCommand `json:"confirm,omitempty"`
	Fixes           []Fix              `json:"fixes,omitempty"`
	Docs            string             `json:"docs,omitempty"`

	// IsLikely is set if pasted output shows a sign of the fault, and lacks the facts that would prove it.
	IsLikely bool `json:"likely,omitempty"`

	// HasGivenSeverity is set if the operator has chosen Severity in the settings file.
	HasGivenSeverity bool `json:"-"`

	// Parts are the lint findings that were merged into this one, the cause first. A suppression may name any of them.
	Parts []Finding `json:"-"`

	// OccurredMs dates a finding about a past event (Unix ms), so that a suppression can accept it and not the next. It is 0
	// for a fault that lasts.
	OccurredMs int64 `json:"-"`

	// CauseSetting is the name of Subject.Key, or of its end, if Cause begins with that name and says something about it. check
	// shows the same statement about several settings as one cause.
	CauseSetting string `json:"-"`
	// IsIdleKey marks a setting that nothing reads, and that can be removed without a replacement. check shows those of
	// one file as one entry.
	IsIdleKey bool `json:"-"`

	// ComesFirst is set if the other findings follow from this one, or their fixes must wait for it.
	ComesFirst bool `json:"-"`

	// IsAwaited marks an info about work for which groups wait. Beside another cause, it has its own.
	IsAwaited bool `json:"-"`
	// IsBackground marks a warning that is not known to harm any group, such as one about a setting or a past event.
	IsBackground bool `json:"-"`
	// Title replaces the title of the code in the headline, where the finding knows more than that title says. It may
	// have placeholders such as {group}, which package answer fills.
	Title string `json:"-"`
	// IfUnexplained is appended to Cause unless the ranking finds an explanation, such as ". Ruled out: ACLs".
	IfUnexplained string `json:"-"`
	// Notice is an optional phrase for a finding of severity Info. The short report prints the phrase, whereas it only
	// counts the info findings that have none.
	Notice string `json:"-"`
	Kind   string `json:"-"` // variant of the problem; findings of different kinds need different fixes and are not merged
}

// CauseStatement returns what Cause says about CauseSetting, or all of Cause if it has no such setting.
func (f *Finding) CauseStatement() string { return strings.TrimPrefix(f.Cause, f.CauseSetting+" ") }

func (f *Finding) AddEvidence(name string, value any) {
	f.Observed = append(f.Observed, snapshot.NameValue{Name: name, Value: value})
}

// Confirm adds commands with which the user can confirm the finding.
func (f *Finding) Confirm(commands ...SuggestedCommand) {
	f.ConfirmCommands = append(f.ConfirmCommands, commands...)
}

// RelatedFinding summarizes a finding that is a cause or a consequence of another finding, and is listed under that one.
type RelatedFinding struct {
	Code     string      `json:"code"`
	Slug     Slug        `json:"slug"`
	Severity Severity    `json:"severity"`
	Subjects []Subject   `json:"subjects,omitempty"`
	Count    int         `json:"subjectCount"`
	Observed NamedValues `json:"observed,omitempty"`
	Cause    string      `json:"because,omitempty"`
}

// SuggestedCommand is a ready-to-run Kafka CLI command.
type SuggestedCommand struct {
	Cluster string `json:"cluster"`
	Command string `json:"command"`
	LookFor string `json:"shows,omitempty"` // what to look for in the command's output
}

// NotChecked describes an inconclusive check: why it was inconclusive, and what information would settle it.
type NotChecked struct {
	Check   string   `json:"check"` // MM2D-nnn
	Flow    string   `json:"flow,omitempty"`
	Subject *Subject `json:"subject,omitempty"`
	Count   int      `json:"subjectCount,omitempty"`
	Why     string   `json:"why"`
	Needs   string   `json:"decidedBy,omitempty"`
	// IsDetail keeps the entry off the first screen.
	IsDetail bool `json:"-"`
}
