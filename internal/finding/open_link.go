package finding

import "fmt"

// OpenLink is the link of a group's chain at which it waits, if no finding says why. The zero value is none.
type OpenLink struct {
	Stage Stage // StageNone stands for MirrorMaker 2's process, which every link needs
	Wait  Wait
}

// Wait says how a link is open.
type Wait int

const (
	NoWait Wait = iota
	// ForStoppedJob means that the job which renews the link shows no progress. That would also explain the later links.
	ForStoppedJob
	// ForDiscovery means that MirrorMaker 2 has yet to find the partition or the group.
	ForDiscovery
	// ForOwnTurn means that the link is late or missing for this group, while the job works for others.
	ForOwnTurn
	// ForComparison means that only the records show whether the offset is safe.
	ForComparison
)

// StopAt returns the link of a job that appears to have stopped.
func StopAt(stage Stage) OpenLink { return OpenLink{stage, ForStoppedJob} }

func (l OpenLink) IsStop() bool { return l.Wait == ForStoppedJob }

// namesOfOpenLinks has the links that can be open, and the values of "holdup" in JSON.
var namesOfOpenLinks = map[OpenLink]string{
	{StageNone, ForStoppedJob}:        "process",
	{StageReplication, ForStoppedJob}: "replication",
	{StageOffsetSyncs, ForStoppedJob}: "offset-syncs",
	{StageCheckpoints, ForStoppedJob}: "checkpoints",
	{StageCommit, ForStoppedJob}:      "commits",
	{StageReplication, ForDiscovery}:  "topic",
	{StageCheckpoints, ForDiscovery}:  "discovery",
	{StageCheckpoints, ForOwnTurn}:    "own-checkpoint",
	{StageAccuracy, ForComparison}:    "comparison",
}

func (l OpenLink) String() string { return namesOfOpenLinks[l] }

func (l OpenLink) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

func (l *OpenLink) UnmarshalText(b []byte) error {
	for link, name := range namesOfOpenLinks {
		if name == string(b) {
			*l = link
			return nil
		}
	}
	return fmt.Errorf("%q is not a holdup", b)
}

// SuspectedStop is a job of MirrorMaker 2 that appears to have stopped, while no finding proves or explains it.
type SuspectedStop struct {
	Flow string   `json:"flow"`
	Link OpenLink `json:"holdup"`
	Text string   `json:"text"` // such as "checkpoints may have stopped"
	// Subject is a partition that shows the stop, and Why says how.
	Subject Subject `json:"subject"`
	Why     string  `json:"why"`
	// CoversFlow is set if the job is seen at work nowhere, so that every group on the source waits at this link. Otherwise only
	// some partitions or groups do.
	CoversFlow bool `json:"coversFlow,omitempty"`
}

// IsOfProcess reports whether MirrorMaker 2 as a whole has been silent.
func (s *SuspectedStop) IsOfProcess() bool { return s.Link.Stage == StageNone }
