package mm2

// Purpose is what a flow is for. It decides what is judged, and which advice may be given. The zero value is a standby.
type Purpose struct {
	Kind  PurposeKind
	Basis PurposeBasis
}

// PurposeKind says what a flow must do to be healthy.
type PurposeKind int

const (
	// Standby keeps records and group offsets on the target, for a failover. Any stop is a fault.
	Standby PurposeKind = iota
	// RecordsOnly replicates records. No group is expected to resume along it.
	RecordsOnly
	// BeingLeft has lost its work, because production has gone to the target. A stop is expected.
	BeingLeft
)

// PurposeBasis says from what a purpose is known.
type PurposeBasis int

const (
	ByDefault     PurposeBasis = iota // nothing else is known
	ByDeclaration                     // purpose in .mm2doctor.yaml
	ByHistory                         // the moves that cutover has recorded
	BySettings                        // checkpoints and group offset sync are both set to false
	ByReturnFlow                      // it brings records back for a failback, which translates the offsets itself
	ByClusters                        // where consumers and producers are seen to work
)

// PurposeEvidence is what a command knows about a flow's purpose. A fact that it cannot know is false.
type PurposeEvidence struct {
	Declared    PurposeKind
	HasDeclared bool
}

// PurposeOf decides the purpose for all commands.
func PurposeOf(e PurposeEvidence) Purpose {
	if e.HasDeclared {
		return Purpose{e.Declared, ByDeclaration}
	}
	return Purpose{}
}

// IsInferred reports whether only the clusters suggest the purpose. A crashed standby with a test consumer looks much like
// a failover, so advice that depends on such a purpose must first ask which side is production.
func (p Purpose) IsInferred() bool { return p.Basis == ByClusters }
