package translatecmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (o *translateOptions) printWrittenFiles(m *planning.Result, outs []output.Destination) {
	if o.Quiet {
		return
	}
	for _, out := range outs {
		if out.File == "" {
			continue
		}
		for _, l := range o.describeWrittenFile(m, out) {
			fmt.Fprintln(o.Streams.Err, l)
		}
	}
}

// describeWrittenFile returns the lines that tell the user what an -o file contains, and which command applies it.
func (o *translateOptions) describeWrittenFile(m *planning.Result, out output.Destination) []string {
	p := m.Plan
	rows, takes, others := 0, []string(nil), []string(nil)
	for _, g := range p.Groups {
		n := 0
		for i := range g.Rows {
			if g.Rows[i].HasAcceptedOffset() {
				n++
			}
		}
		rows += n
		switch kind := kafka.GroupType(cmp.Or(g.TargetType, g.Type)); {
		case n == 0:
		case kind == kafka.TypeShare || kind == kafka.TypeStreams:
			others = append(others, g.TargetGroup)
		default:
			takes = append(takes, g.TargetGroup)
		}
	}
	wrote := fmt.Sprintf("wrote %s: %s for %s", out.File, finding.CountWithNoun(rows, "offset"), finding.CountWithNoun(len(takes)+len(others), "group"))
	switch {
	case out.Format == "json":
		line := fmt.Sprintf("wrote %s: the plan", out.File)
		if m.Session.IsLive() && p.Summary.ToCommit > 0 {
			line += "; to apply it within 60 minutes: " + cmdline.ShellLine(append([]string{"mm2doctor", "translate", "apply", out.File}, o.ConnectionArgs()...))
		}
		return []string{line}
	case out.Format == "text" || out.Format == "brief" || out.Format == "markdown":
		return []string{"wrote " + out.File}
	case rows == 0:
		return []string{wrote + ", because no offset can be set"}
	case out.Format == "rpk":
		return []string{wrote + " on " + p.To.Alias + ", for rpk (which has no dry run):", "  " + cmdline.ShellLine([]string{"rpk", "group", "seek", append(takes, others...)[0], "--to-file", out.File, "-X", "brokers=" + brokersOf(p)})}
	}
	lines := []string{wrote + " on " + p.To.Alias + ". With Kafka's own tool, preview (--dry-run), then apply:"}
	if len(takes) > 0 {
		args := []string{"kafka-consumer-groups.sh", "--bootstrap-server", brokersOf(p)}
		file, secured := o.commandConfig(m)
		if secured {
			args = append(args, "--command-config", file)
		}
		for _, id := range takes {
			args = append(args, "--group", id)
		}
		args = append(args, "--reset-offsets", "--from-file", out.File)
		lines = append(lines, "  "+cmdline.ShellLine(append(slices.Clone(args), "--dry-run")), "  "+cmdline.ShellLine(append(args, "--execute")))
		if secured && file == clientConfigPlaceholder {
			lines = append(lines, fmt.Sprintf("  (%s: Kafka client properties with the security settings of %s)", clientConfigPlaceholder, p.To.Alias))
		}
	}
	if len(others) > 0 {
		lines = append(lines, fmt.Sprintf("  That tool does not set offsets for share and streams groups (%s); use translate apply.", strings.Join(others, ", ")))
	}
	return lines
}

func brokersOf(p *plan.Plan) string {
	return cmp.Or(strings.Join(p.To.Bootstrap, ","), "HOST:PORT")
}

const clientConfigPlaceholder = "client.properties"

// commandConfig returns the --command-config file for the target cluster, and whether the cluster needs one.
func (o *translateOptions) commandConfig(m *planning.Result) (file string, secured bool) {
	for _, c := range m.Session.Request.Clusters {
		if c.Alias == m.Plan.To.Alias && c.CommandConfig != "" {
			return c.CommandConfig, true
		}
	}
	cfg, ok := m.Session.ClientConfigs[m.Plan.To.Alias]
	return clientConfigPlaceholder, ok && (cfg.TLS != nil || cfg.SASL != nil)
}
