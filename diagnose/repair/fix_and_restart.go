package repair

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// FixAndRestart restarts the connectors of the classes or, if none is known, the source and the checkpoint connector.
func FixAndRestart(f *flow.Flow, text string, classes []string) []Fix {
	restart := RestartOf(classes)
	if len(restart) == 0 {
		restart = flow.SourceAndCheckpointConnectors
	}
	return MM2Fix(text+" Then restart "+RestartedText(f, restart)+".", RestartToFirstCommitMs(f), restart)
}

// RestartOf returns a step that restarts each of the connector classes once.
func RestartOf(classes []string) RestartStep {
	inOrder := []string{flow.SourceConnectorClass, flow.CheckpointConnectorClass, flow.HeartbeatConnectorClass}
	return slices.DeleteFunc(inOrder, func(class string) bool { return !slices.Contains(classes, class) })
}

func RestartedText(f *flow.Flow, restart RestartStep) string {
	if len(restart) > 1 && DeploymentMode(f) != mm2.ModeDedicated {
		return "the connectors"
	}
	return DeploymentPhrasesFor(f).WhatToRestartShort
}
