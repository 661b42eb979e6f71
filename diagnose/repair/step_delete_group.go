package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// DeleteGroupStep deletes a group with Kafka's tool for its type. The broker refuses that while the group has members.
func DeleteGroupStep(c *flow.Cluster, tool, group, text string) ManualStep {
	command := tool + " --bootstrap-server " + BootstrapArgs(AsAdmin(c)) + " --delete --group " + finding.ShellQuote(group)
	return ManualStep{
		Text:        text,
		Program:     shell.GroupTool{Command: command, Success: "was successful"},
		Destructive: true,
		Undo:        "none: its offsets there are lost",
		Effects:     OnGroups(gate.Delete, c.Alias, group),
	}
}
