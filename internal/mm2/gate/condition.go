package gate

import (
	"fmt"
	"slices"
)

// Condition is something that must hold for a step to be right, and that only the operator can confirm. The zero value is none.
type Condition struct {
	Kind    ConditionKind
	Cluster string
	Group   string // for GroupLivesElsewhere; empty if there are several
	Brokers int    // for EnoughBrokers
}

type ConditionKind int

const (
	Unconditional ConditionKind = iota
	ProductionStayed
	ProductionMoved
	GroupLivesElsewhere
	EnoughBrokers
	NoInsertedHeader
	NoAccessWithoutACL
	NoGroupOffsetSync
	RecordsUnreadThere
	ChangeIsComplete
)

// ProductionStillOn and ProductionMovedTo are the two answers to the question which side is production.
func ProductionStillOn(alias string) Condition {
	return Condition{Kind: ProductionStayed, Cluster: alias}
}
func ProductionMovedTo(alias string) Condition {
	return Condition{Kind: ProductionMoved, Cluster: alias}
}

// NotLivingOn holds if the group's consumers on a cluster are not the real ones.
func NotLivingOn(alias, group string) Condition {
	return Condition{Kind: GroupLivesElsewhere, Cluster: alias, Group: group}
}

// String returns the condition as a clause that can follow "if".
func (c Condition) String() string {
	switch c.Kind {
	case ProductionStayed:
		return "production is still on " + c.Cluster
	case ProductionMoved:
		return "production has moved to " + c.Cluster
	case GroupLivesElsewhere:
		if c.Group == "" {
			return "none of these groups lives on " + c.Cluster
		}
		return c.Group + " does not live on " + c.Cluster
	case EnoughBrokers:
		return fmt.Sprintf("%s has at least %d brokers", c.Cluster, c.Brokers)
	case NoInsertedHeader:
		return "the source connector has no InsertHeader transform"
	case NoAccessWithoutACL:
		return "allow.everyone.if.no.acl.found is false on " + c.Cluster
	case NoGroupOffsetSync:
		return "MirrorMaker 2 syncs no group offsets to " + c.Cluster
	case RecordsUnreadThere:
		return "the groups have not read these records on " + c.Cluster
	case ChangeIsComplete:
		return "the change of the connectors is complete"
	}
	return ""
}

// Preface returns what stands before the text of a fix that has the condition.
func (c Condition) Preface() string {
	switch c.Kind {
	case ProductionStayed, ProductionMoved:
		return fmt.Sprintf("If %s:", c)
	case NoInsertedHeader:
		return fmt.Sprintf("This applies only if %s: ByteArrayConverter fails on the header that it adds.", c)
	case NoGroupOffsetSync:
		return fmt.Sprintf("This lasts only if %s: it would commit its checkpoints again.", c)
	case NoAccessWithoutACL:
		return fmt.Sprintf("First check that %s: otherwise the first ACL of a resource locks all others out.", c)
	}
	return fmt.Sprintf("This applies only if %s.", c)
}

// IsAboutProduction reports whether the condition answers the question which side is production.
func (c Condition) IsAboutProduction() bool {
	return c.Kind == ProductionStayed || c.Kind == ProductionMoved
}

// Conditions must all hold.
type Conditions []Condition

// With adds conditions. Those of one kind and cluster become a single one, which covers them all.
func (all Conditions) With(added ...Condition) Conditions {
	all = slices.Clone(all)
	for _, c := range added {
		i := slices.IndexFunc(all, func(old Condition) bool { return old.Kind == c.Kind && old.Cluster == c.Cluster })
		switch {
		case c.Kind == Unconditional:
		case i < 0:
			all = append(all, c)
		case all[i].Group != c.Group:
			all[i].Group = ""
		default:
			all[i].Brokers = max(all[i].Brokers, c.Brokers)
		}
	}
	return all
}

// Has reports whether one of the conditions is of this kind.
func (all Conditions) Has(kind ConditionKind) bool {
	return slices.ContainsFunc(all, func(c Condition) bool { return c.Kind == kind })
}
