package obstacle

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
)

// commitDenied returns an obstacle for the groups and topics on which mm2doctor lacks READ, if there are any.
func commitDenied(target *flow.Cluster, groups, topics []string, isReverse bool) []cutover.Obstacle {
	missing := lists.Map(groups, func(id string) access.Operation { return access.GroupOperation("READ", id) })
	for _, name := range topics {
		missing = append(missing, access.TopicOperation("READ", name))
	}

	if len(missing) == 0 {
		return nil
	}
	principal := cmp.Or(target.Principal, "User:USER")
	acls, reason := target.Authorizer()
	o := ofDeniedOperations(target, acls.ByResource(), principal, missing)
	o.ID, o.Title = cutover.CommitDenied, "mm2doctor is not allowed to commit offsets on the target"
	o.Cause = fmt.Sprintf("the brokers of %q report that %s lacks READ on the listed groups or topics",
		target.Alias, cmp.Or(target.Principal, "mm2doctor's user"))
	o.Impact = "Setting the offsets would fail after the applications have been stopped."

	isLong := len(missing) > maxACLCommands
	if isLong {
		purpose := "apply"
		if isReverse {
			purpose = "failback"
		}
		o.Fix = advice.TextFix("Add the ACLs that mm2doctor acls CONFIG --for %s --principal %s prints.",
			purpose, finding.ShellQuote(principal))
	}

	if target.Principal == "" {
		o.Fix.Text += " Replace USER by the name under which the brokers know mm2doctor."
	}
	if isLong || reason != nil || target.Principal == "" {
		o.Fix.Text += " Also remove any ACL that denies mm2doctor READ on these groups or topics."
	}
	return []cutover.Obstacle{o}
}

// maxACLCommands limits the ACL commands, one for each group or topic, that a fix lists. Above it, the fix refers to
// `mm2doctor acls` instead.
const maxACLCommands = 10

// aclLookup finds the ACLs of one resource.
type aclLookup = func(access.Operation) access.Authorizer

// ofDeniedOperations returns an obstacle for the operations that a principal may not perform on the target. Its fix first
// removes the DENY ACLs, because no ALLOW overrides them, and then adds the ALLOW ACLs that are still missing.
func ofDeniedOperations(target *flow.Cluster, aclsOf aclLookup, principal string, missing []access.Operation) cutover.Obstacle {
	o := cutover.Obstacle{IsAcceptable: true}
	for _, op := range missing {
		if op.Resource == "GROUP" {
			o.Groups = append(o.Groups, op.Name)
		} else {
			o.Topics = append(o.Topics, op.Name)
		}
	}

	add, remove := repair.PlanACLChanges(target, aclsOf, principal, missing, false)
	fix := repair.GrantACLsFixes(target, principal, "Change these ACLs, as a principal that is allowed to alter "+
		"ACLs.", add)[0]
	fix.Steps = append(remove, fix.Steps...)
	o.Fix = repair.RenderFixes(nil, nil, []repair.Fix{fix})[0]
	o.Groups, o.Topics = sorted.Set(o.Groups), sorted.Set(o.Topics)
	return o
}
