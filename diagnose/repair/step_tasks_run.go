package repair

import (
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// tasksRunStep checks that the source connector has tasks, and that they keep running. MSK Connect shows no tasks.
type tasksRunStep struct{}

// steadyPeriod is needed because a task that lacks a permission is RUNNING until its first request is refused.
const steadyPeriod = 16 * time.Second

// taskReporter is a deployment in which a command can see the states of tasks.
type taskReporter interface {
	awaitSteadyTasks(connector string) shell.Statement
}

func (tasksRunStep) plan(m *flowModel) action {
	reporter, showsTasks := m.deployment.(taskReporter)
	if !showsTasks {
		return action{}
	}
	return action{instructions: []finding.FixStep{{
		Text:    "check that the tasks of " + m.Name() + " keep running",
		Program: reporter.awaitSteadyTasks(flow.SourceConnectorClass),
		Undo:    finding.UndoNotNeeded,
	}}}
}

func (tasksRunStep) apply(*flowModel) {}

// statesAndErrors reduces a status to its states and the kinds of its errors. A whole trace may quote a password.
const statesAndErrors = ` | grep -oE '"state":"[A-Z]+"|"tasks":\[]|[A-Za-z]+Exception(: Not authorized[^\\"]*)?'`

// tasksRun returns the condition for a test. readStatus prints the status as JSON.
func tasksRun(f *flow.Flow, test, readStatus string, obstacles ...condition) condition {
	return condition{
		Goal:      "the tasks of " + f.Name() + " run",
		Test:      test,
		Found:     readStatus + statesAndErrors,
		Failure:   f.Name() + " has no task, or one that is not running. It gets tasks only for topics that exist and that it may describe",
		Obstacles: obstacles,
	}
}

func failedTaskAdvice(name, howToRestart string) string {
	return name + " or a task has FAILED; mm2doctor diagnose shows the cause, and mm2doctor acls the permissions " +
		"that it needs. Once that is fixed, " + howToRestart
}

func (d connect) awaitSteadyTasks(connector string) shell.Statement {
	status := d.curl("", connector, "/status")
	test := status + " | grep -vE " + notRunning + ` | grep -qF '"tasks":[{'`
	return shell.Await{Condition: tasksRun(d.Flow, test, status, d.hasFailed(connector)), Limit: connectLimit, Steady: steadyPeriod}
}

// awaitSteadyTasks looks at two statuses, since a status does not change by itself.
func (d strimzi) awaitSteadyTasks(connector string) shell.Statement {
	states := d.get(d.statusPath(connector, "tasks[*].state"))
	hasFailed := condition{
		Goal:    d.ConnectorName(connector) + " has failed",
		Test:    states + " | grep -q FAILED",
		Failure: failedTaskAdvice(d.ConnectorName(connector), "restart it as diagnose says"),
	}
	run := tasksRun(d.Flow, states+" | grep -qxE 'RUNNING( RUNNING)*'", d.get("{.status.connectors}"), d.isPaused(), hasFailed, d.isNotReady())
	refresh := d.refreshStatus()
	run.Refresh = shell.Inline(refresh)
	wait := shell.Await{Condition: run, Limit: operatorLimit, Steady: steadyPeriod}
	return chain(refresh, wait, refresh, wait)
}

// awaitSteadyTasks accepts UNASSIGNED beside RUNNING, because the status topic keeps that for a task that no longer exists.
func (d dedicated) awaitSteadyTasks(connector string) shell.Statement {
	newest := fmt.Sprintf(`/^status-(connector|task)-%s/ { last[$1] = $0 } END { for (key in last) print last[key] }`, connector)
	status := d.readWorkerTopic(mm2.StatusStorageTopic) + " |\n  awk " + shell.Quote(newest)
	hasFailed := condition{
		Goal:    d.Name() + " has failed",
		Test:    status + ` | grep -q '"state":"FAILED"'`,
		Failure: failedTaskAdvice("the source connector of "+d.Name(), "restart MirrorMaker 2"),
	}
	const oneRunsAndNoneFailed = `/^status-task.*"state":"RUNNING"/ { ok = 1 } /"state":"FAILED"/ { bad = 1 } END { exit bad || !ok }`
	run := tasksRun(d.Flow, status+" |\n  awk "+shell.Quote(oneRunsAndNoneFailed), status, hasFailed)
	return shell.Await{Condition: run, Limit: dedicatedStartLimit, Steady: steadyPeriod}
}
