package repair

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LiftQuotaStep removes a quota that names a client ID of MirrorMaker 2. It multiplies any other by factor, because that may
// limit other clients too. So it does one whose removal would bring a wider quota into effect (KIP-55).
func LiftQuotaStep(q activity.ReplicationQuota, factor int64) ManualStep {
	alter := alterConfigsCommand(q.Cluster, quotaEntityOptions(q.Entity))
	setTo := func(rate int64) string { return fmt.Sprintf("%s --add-config %s=%d", alter, q.Key, rate) }
	step := ManualStep{
		Text:    fmt.Sprintf("raise %s on %s, for all clients that this quota covers", q.Key, q.Cluster.Alias),
		Command: setTo(q.BytesPerSecond * factor),
		Undo:    "set it back: " + setTo(q.BytesPerSecond),
	}
	if q.Entity.ClientID != "" && !q.HasFallback {
		step.Text = fmt.Sprintf("remove %s of this client on %s", q.Key, q.Cluster.Alias)
		step.Command = alter + " --delete-config " + q.Key
	}
	return step
}

// quotaEntityOptions returns the options by which kafka-configs.sh names the entity of a quota.
func quotaEntityOptions(q snapshot.ClientQuota) string {
	var options []string
	add := func(entityType, name string, isDefault bool) {
		if isDefault {
			options = append(options, "--entity-type", entityType, "--entity-default")
		} else if name != "" {
			options = append(options, "--entity-type", entityType, "--entity-name", finding.ShellQuote(name))
		}
	}
	add("users", strings.TrimPrefix(q.Principal, "User:"), q.IsDefaultUser)
	add("clients", q.ClientID, q.IsDefaultClientID)
	return strings.Join(options, " ")
}
