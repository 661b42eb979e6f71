package cutover

// DrillStep says what a run does about a drill.
type DrillStep int

const (
	NoDrill DrillStep = iota
	StartDrill
	EndDrill
)

// StandInTrial is the result of trying to reach the target with the state file in place of MirrorMaker 2's
// configuration, which a disaster may make unavailable. If there is no state file, or it is too old to describe the
// clusters, HasPassed is false and Err is nil.
type StandInTrial struct {
	IsConfigurationRemote bool // it comes from a Connect worker or the Kubernetes API
	HasPassed             bool
	Err                   error
}
