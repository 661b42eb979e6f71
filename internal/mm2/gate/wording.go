package gate

import (
	"cmp"
	"fmt"
)

// Explain returns what is printed in place of a refused fix: the reason, and what to do instead.
func (r Refusal) Explain(e Effect, facts Facts) string {
	return "This fix is withheld: " + r.reason(e, facts)
}

func (r Refusal) reason(e Effect, facts Facts) string {
	o := e.Object
	switch r {
	case MayDeleteOriginal:
		return fmt.Sprintf("it would delete %s on %s, which may be an original. Find out what writes to it, and keep it until then.",
			cmp.Or(o.Name, "a topic"), o.Cluster)
	case UsedByLiveFlow:
		return fmt.Sprintf("it would delete %s, which %s uses too. Give each flow its own topic first.", o.Name, facts.AlsoUsedBy)
	case AgainstRecordsOnly:
		return fmt.Sprintf("it would set %s, but %s is declared to replicate only records. If groups are to resume on %s, "+
			"remove that purpose from .mm2doctor.yaml.", e.Field, o.Flow, facts.Target)
	case TooFewBrokers:
		return fmt.Sprintf("%s = %s needs more brokers than the %d that %s has. Add brokers, or choose a factor of at most %[3]d.",
			e.Field, e.Value, facts.Size.Brokers, facts.Size.Cluster)
	case RejectedHeader:
		return fmt.Sprintf("ByteArrayConverter as %s fails on the header that InsertHeader adds in %s. First replace that "+
			"transform by one that adds bytes.", e.Field, o.Flow)
	case NoSuchConnector:
		return fmt.Sprintf("%s has no %s that mm2doctor knows of. If it runs on another worker, give mm2doctor that worker too.",
			o.Flow, o.Name)
	case RestartsLoop:
		return fmt.Sprintf("records would circle again once %s runs. First end the loop, as its own finding says.", o.Flow)
	case RevertedBySync:
		return fmt.Sprintf("group offset sync would undo it, by raising %s on %s to its checkpoint again. Do not fail over until a "+
			"correct checkpoint has replaced that. To fail over earlier, add the group to groups.exclude, and diagnose again.", o.Name, o.Cluster)
	case LocksOthersOut:
		return fmt.Sprintf("%s lets everyone use a resource without ACLs, so an ACL on %s %s would lock all other principals out. "+
			"Grant those their own ACLs first, or add ACLs only where there are some already.", o.Cluster, e.Field, o.Name)
	}
	return ""
}
