// Package aclscmd implements mm2doctor acls.
package aclscmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/acl"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type aclsOptions struct {
	cli.CommonOptions
	For           []string
	Principal     string
	MM2Principal  string
	CommandConfig string
}

func New(s *term.Streams) *cobra.Command {
	o := &aclsOptions{CommonOptions: cli.NewCommonOptions(s)}
	c := &cobra.Command{
		Use:   "acls [CONFIG...]",
		Short: "Print the minimum ACLs for mm2doctor and MirrorMaker 2",
		Long: `Derives the required ACLs from the configuration, including its topic and group names, and prints them as kafka-acls.sh
commands or Strimzi KafkaUser resources. It does not connect to Kafka or grant anything.

CONFIG is an mm2.properties, a KafkaMirrorMaker2 resource, or connector JSON or a Connect URL with the worker's
properties. For kmm2/NAME, a resource in Kubernetes, it also prints the Roles that mm2doctor needs there.

With --for failback,mm2, it adds what the return flow will need, also before that flow exists. --flow TARGET:SOURCE
prints only that flow.

It accepts the arguments of diagnose that name inputs. --source and --target replace the addresses in the printed
commands; the flags that only serve to connect to Kafka have no effect.`,
		Example: `  mm2doctor acls mm2.properties --for diagnose --principal User:oncall
  mm2doctor acls mirror.yaml --for mm2 -o yaml
  mm2doctor acls kmm2/to-b -n kafka --for diagnose`,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.LoadDeployment(args); err != nil {
				return err
			}
			if len(o.Files)+len(o.ConnectURL) == 0 {
				return problem.Usagef("specify the MirrorMaker 2 configuration or a Connect URL: " +
					"mm2doctor acls mm2.properties")
			}
			return runAcls(c.Context(), o)
		},
	}
	f := c.Flags()
	f.StringSliceVar(&o.For, "for", []string{"apply", "mm2"}, "diagnose, translate, apply, failback (each includes the previous ones), follow (same as apply), compare, mm2; repeatable")
	f.StringVar(&o.Principal, "principal", "User:mm2doctor", "principal that mm2doctor authenticates as")
	f.StringVar(&o.MM2Principal, "mm2-principal", "", "principal that MirrorMaker 2 authenticates as (default: derived from its configuration)")
	f.StringVar(&o.CommandConfig, "command-config", "", "admin client properties file for the printed commands (default: admin-ALIAS.properties if TLS or authentication is used)")
	o.AddInputFlags(c)
	f.Lookup("flow").Usage = "flow a:b (or 'a->b'), repeatable; default: all"
	output.AddFlag(c, &o.Output, "text", "yaml", "json")
	return c
}

func runAcls(ctx context.Context, o *aclsOptions) error {
	outs, err := output.Parse(o.Output, "text", "yaml", "json")
	if err != nil {
		return err
	}
	if err := output.CheckPaths(o.InputFiles(), outs); err != nil {
		return err
	}
	uses, err := o.purposes()
	if err != nil {
		return err
	}
	l, err := session.LoadConfiguration(ctx, o.SessionConfig())
	if err != nil {
		return err
	}
	flows, err := flowsForACLs(l)
	if err != nil {
		return err
	}
	sheet := o.buildGrantPlan(l.Deployment, acl.ComputeRequirements(l.Deployment, flows, uses))
	if err := o.replaceAddresses(sheet, l); err != nil {
		return err
	}
	if on := writableClusters(sheet); len(on) > 1 && len(o.Flows) == 0 {
		sheet.Notes = append(sheet.Notes, "These ACLs cover all flows, and allow setting offsets on "+strings.Join(on, " and ")+": for one direction, add --flow SOURCE:TARGET")
	}
	if slices.ContainsFunc(lint.Run(l.Configs, diagnose.LintOptions(l)), func(f finding.Finding) bool { return f.Severity == finding.Error }) {
		sheet.Notes = append(sheet.Notes, "The configuration has errors, and other ACLs may be needed once they are fixed: run mm2doctor check")
	}
	var roles []kube.Role
	if len(l.Resources) > 0 && slices.ContainsFunc(uses, func(use acl.Purpose) bool { return use != acl.PurposeMirrorMaker }) {
		roles = l.KubernetesRoles(flows)
	}
	return output.Write(outs, o.Streams, func(w io.Writer, _ term.Screen, format string) error {
		var text string
		switch format {
		case "json":
			encoder := json.NewEncoder(output.WithVerdict(w, output.Done))
			encoder.SetEscapeHTML(false)
			encoder.SetIndent("", "  ")
			return encoder.Encode(struct {
				acl.GrantPlan
				Roles []kube.Role `json:"roles,omitempty"`
			}{sheet, roles})
		case "yaml":
			text = sheet.KafkaUsersYAML(cmp.Or(flows[0].StrimziMirror, &conf.StrimziMirror{}).APIVersion)
			for _, role := range roles {
				text += "---\n" + role.YAML()
			}
		default:
			text = sheet.ShellScript()
			for _, role := range roles {
				text += "\n# == mm2doctor needs in Kubernetes ==\n" + role.Script()
			}
		}
		_, err := io.WriteString(w, text)
		return err
	})
}

// replaceAddresses puts the addresses of --source and --target into the printed commands.
func (o *aclsOptions) replaceAddresses(sheet acl.GrantPlan, l *input.LoadedFiles) error {
	if len(o.Source)+len(o.Target) == 0 {
		return nil
	}
	flows, _, err := l.SelectedFlows()
	if err != nil {
		return err
	}
	if len(flows) != 1 {
		return problem.Usagef("--source and --target with %s require a single flow: add --flow", l.MainFileName)
	}
	replace := func(flag, alias string, values []string) error {
		_, addresses, err := input.ParseAddresses(flag, values)
		if on, isListed := sheet.Clusters[alias]; isListed && len(addresses) > 0 {
			on.Bootstrap = strings.Join(addresses, ",")
			sheet.Clusters[alias] = on
		}
		return err
	}
	return cmp.Or(replace("--source", flows[0].Source, o.Source), replace("--target", flows[0].Target, o.Target))
}

// writableClusters returns the aliases of the clusters on which the ACLs allow mm2doctor to commit offsets.
func writableClusters(sheet acl.GrantPlan) (aliases []string) {
	for _, need := range sheet.Requirements {
		if need.Purpose == acl.PurposeApply {
			aliases = append(aliases, need.Cluster)
		}
	}
	return slices.Compact(aliases)
}

// purposes parses --for, and checks that --principal is not empty.
func (o *aclsOptions) purposes() (uses []acl.Purpose, err error) {
	uses = lists.Map(o.For, func(name string) acl.Purpose { return acl.Purpose(strings.ToLower(strings.TrimSpace(name))) })
	if len(uses) == 0 || slices.ContainsFunc(uses, func(use acl.Purpose) bool { return !slices.Contains(acl.AllPurposes, use) }) {
		return nil, problem.Usagef("--for %s: must be one of diagnose, translate, apply, failback, follow, compare, mm2", strings.Join(o.For, ","))
	}
	if o.Principal == "" {
		return nil, problem.Usagef("--principal: specify a principal, such as User:oncall")
	}
	return uses, nil
}

// flowsForACLs returns the flows selected by --flow, or else all flows. Disabled flows are included, because a disabled flow may still run
// a Connect worker that needs ACLs.
func flowsForACLs(l *input.LoadedFiles) ([]*conf.Flow, error) {
	if l.Deployment == nil {
		l.Deployment = l.ConnectDeployment()
	}
	if l.Deployment == nil {
		return nil, problem.Usagef("ACLs are derived from a configuration: specify an mm2.properties, " +
			"a KafkaMirrorMaker2 resource, connector JSON or a Connect URL")
	}
	addNamedReturnFlows(l.Deployment, l.Flows)
	flows, unresolved, err := l.SelectedFlows()
	switch {
	case unresolved != nil:
		return nil, input.NewUnresolvedFlowError(unresolved)
	case len(l.Flows) == 0:
		return l.Deployment.Flows, err
	}
	return flows, err
}

// addNamedReturnFlows lets --flow name the flow that a failback will set up.
func addNamedReturnFlows(d *conf.Deployment, names []string) {
	for _, f := range d.EnabledFlows() {
		back := d.ReturnFlow(f)
		if listed, isListed := d.Flow(back.Name()); slices.Contains(names, back.Name()) && (!isListed || !listed.Enabled) {
			d.Flows = append(slices.DeleteFunc(d.Flows, func(other *conf.Flow) bool { return other == listed }), back)
		}
	}
}

func (o *aclsOptions) buildGrantPlan(setup *conf.Deployment, rights acl.Requirements) acl.GrantPlan {
	sheet := acl.GrantPlan{
		SchemaVersion: 1,
		Command:       "acls",
		Clusters:      map[string]acl.ClusterAccess{},
		Requirements:  rights.Items,
		Notes:         rights.Notes,
	}
	var unnamed []string
	for _, need := range rights.Items {
		on := o.clusterAccess(setup, need.Cluster)
		if on.MirrorMakerPrincipal == "" && need.Purpose == acl.PurposeMirrorMaker {
			on.MirrorMakerPrincipal, unnamed = "User:mm2", append(unnamed, need.Cluster)
		}
		sheet.Clusters[need.Cluster] = on
	}
	if len(unnamed) > 0 {
		sheet.Notes = append(sheet.Notes, fmt.Sprintf("User:mm2 is a guess: the configuration does not show MirrorMaker 2's principal on %s; set it with --mm2-principal",
			strings.Join(slices.Compact(unnamed), " and ")))
	}
	return sheet
}

// clusterAccess returns the bootstrap servers, admin client file and principals that the printed commands use for a
// cluster.
func (o *aclsOptions) clusterAccess(setup *conf.Deployment, alias string) acl.ClusterAccess {
	on := acl.ClusterAccess{Bootstrap: "HOST:PORT", CommandConfig: o.CommandConfig, DoctorPrincipal: toPrincipal(o.Principal)}
	settings, _ := setup.AdminClientSettings(alias)
	entries := input.StrimziSecretProperties(setup, alias)
	for _, e := range settings {
		entries = append(entries, security.Property{Key: e.Key, Value: e.Value})
	}
	for _, e := range entries {
		switch value := strings.TrimSpace(e.Value); {
		case e.Key == "bootstrap.servers":
			on.Bootstrap = secret.MaskLoginsOfServers(strings.Join(strings.Fields(value), ""))
		case e.Key == "security.protocol" && !strings.EqualFold(value, "PLAINTEXT"):
			on.CommandConfig = cmp.Or(on.CommandConfig, shell.AdminFile(alias))
		}
	}
	on.MirrorMakerPrincipal = cmp.Or(toPrincipal(o.MM2Principal), security.PrincipalOf(entries))
	return on
}

// toPrincipal adds the prefix "User:" to a name, unless the name is empty or already has a principal type.
func toPrincipal(name string) string {
	if name == "" || strings.Contains(name, ":") {
		return name
	}
	return "User:" + name
}
