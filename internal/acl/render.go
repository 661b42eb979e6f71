package acl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// ClusterAccess says how an administrator reaches a cluster, and which principals are to get ACLs there.
type ClusterAccess struct {
	Bootstrap            string `json:"bootstrap"`
	CommandConfig        string `json:"-"` // the administrator's client properties file, if needed
	DoctorPrincipal      string `json:"principal"`
	MirrorMakerPrincipal string `json:"mm2Principal"`
}

func (c ClusterAccess) principal(use Purpose) string {
	if use == PurposeMirrorMaker {
		return c.MirrorMakerPrincipal
	}
	return c.DoctorPrincipal
}

// GrantPlan lists the ACLs to grant on each cluster. It can be rendered as a shell script or as Strimzi resources.
type GrantPlan struct {
	SchemaVersion int                      `json:"schemaVersion"`
	Command       string                   `json:"command"`
	Clusters      map[string]ClusterAccess `json:"clusters"`
	Requirements  []Requirement            `json:"needs"`
	Notes         []string                 `json:"remarks,omitempty"`
}

var purposeTitles = map[Purpose]string{
	PurposeDiagnose:    "diagnose, capture, records, translate and follow need",
	PurposeTranslate:   "translate, follow --dry-run and diagnose --records also need",
	PurposeApply:       "translate apply, rollback and follow also need",
	PurposeCompare:     "compare needs",
	PurposeFailback:    "translate --reverse --apply also needs",
	PurposeMirrorMaker: "MirrorMaker 2 itself needs",
}

// writeComment writes a "#" comment, escaping newlines so that the text cannot inject a command.
func writeComment(b *strings.Builder, format string, args ...any) {
	quoted := strconv.QuoteToGraphic(fmt.Sprintf(format, args...))
	b.WriteString("# " + quoted[1:len(quoted)-1] + "\n")
}

// ShellScript returns a shell script of kafka-acls.sh commands, each preceded by a comment with its reason.
func (g GrantPlan) ShellScript() string {
	var b strings.Builder
	for _, remark := range g.Notes {
		writeComment(&b, "%s.", remark)
	}
	var last Requirement
	for _, need := range g.Requirements {
		on := g.Clusters[need.Cluster]
		if need.Purpose != last.Purpose || need.Cluster != last.Cluster {
			b.WriteString("\n")
			writeComment(&b, "== %s on %s ==", purposeTitles[need.Purpose], need.Cluster)
		}
		last = need
		writeComment(&b, "%s", need.Why)
		for _, prefixed := range []bool{false, true} {
			alike := slices.DeleteFunc(slices.Clone(need.Resources), func(r Resource) bool { return r.Prefixed != prefixed })
			if len(alike) > 0 {
				b.WriteString(GrantCommand(on.Bootstrap, on.CommandConfig, on.principal(need.Purpose), need.Operations, alike...) + "\n")
			}
		}
	}
	return strings.TrimPrefix(b.String(), "\n")
}

// KafkaUsersYAML returns YAML with one Strimzi KafkaUser per cluster and principal. apiVersion defaults to v1beta2.
func (g GrantPlan) KafkaUsersYAML(apiVersion string) string {
	var b strings.Builder
	writeComment(&b, "Each KafkaUser belongs with its own Kafka resource. Add spec.authentication, or copy the acls into your existing user.")
	for _, remark := range g.Notes {
		writeComment(&b, "%s.", remark)
	}
	for _, alias := range slices.Sorted(maps.Keys(g.Clusters)) {
		on := g.Clusters[alias]
		for _, principal := range slices.Compact([]string{on.DoctorPrincipal, on.MirrorMakerPrincipal}) {
			g.writeKafkaUser(&b, cmp.Or(apiVersion, "kafka.strimzi.io/v1beta2"), alias, principal)
		}
	}
	return b.String()
}

// strimziPrincipal matches the principals that a KafkaUser can have: its resource name, with or without "CN=".
var strimziPrincipal = lazy.MustCompile(`^User:(CN=)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

func (g GrantPlan) writeKafkaUser(b *strings.Builder, apiVersion, alias, principal string) {
	on := g.Clusters[alias]
	var grants []Grant
	var uses, warnings []string
	for _, need := range g.Requirements {
		if need.Cluster != alias || on.principal(need.Purpose) != principal {
			continue
		}
		uses = append(uses, string(need.Purpose))
		for _, r := range need.Resources {
			grants = append(grants, Grant{r, need.Operations})
		}
		if need.isRisky {
			warnings = append(warnings, fmt.Sprintf("%s on %s: %s", camelCase(need.Operations[0]), cmp.Or(need.Resources[0].Name, "the cluster"), need.Why))
		}
	}
	if !strimziPrincipal.MatchString(principal) {
		warnings = append(warnings, "a KafkaUser cannot have the principal "+principal+", so this one grants it nothing: use kafka-acls.sh")
	}
	if len(grants) == 0 {
		return
	}
	kafka, _, isStrimziService := strings.Cut(on.Bootstrap, "-kafka-bootstrap")
	if !isStrimziService {
		kafka = alias
	}
	b.WriteString("---\n")
	writeComment(b, "on %s (%s), for %s", alias, on.Bootstrap, strings.Join(slices.Compact(uses), ", "))
	for _, warning := range warnings {
		writeComment(b, "%s", warning)
	}
	fmt.Fprintf(b, "apiVersion: %s\n%s\n", yamlScalar(apiVersion), KafkaUserYAML(principal, kafka, MergeGrants(grants)))
}
