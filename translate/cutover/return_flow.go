package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// returnFlow says whether a failback needs a flow that replicates back the records produced since the previous move.
type returnFlow struct {
	isNeeded bool // the topics have such records
	// fault is set if no flow replicates them, and says how to set one up. The other fields are set only with it.
	fault           *finding.Finding
	topics          []string
	hasStartOffsets bool
	toCreate        *snapshot.Flow // nil unless the flow must be deployed outside the input
	// grownTopics have grown on the previous move's source after their producers were stopped.
	grownTopics []string
}

// readReturnFlow finds out whether a failback has records to replicate back, and a flow that does so. With an error, it returns
// what it had read until then.
func (r *route) readReturnFlow(ctx context.Context, topics []string) (back returnFlow, _ error) {
	if r.previous == nil || r.isSourceLost() {
		return back, nil
	}
	ends, _, err := r.from.logEnds(ctx, r.returningTopics(topics))
	if err != nil {
		return back, err
	}
	q, isNeeded := returnFlowQuery(r.previous, ends)
	if !isNeeded {
		return back, nil
	}

	back.isNeeded, q.Brokers = true, r.pair.countBrokers()
	fork := r.Session.Fork()
	defer fork.Close()
	if back.fault, err = operations.CheckReturnFlow(ctx, fork, q); back.fault == nil {
		return back, err
	}
	back.topics, back.hasStartOffsets = q.Topics, len(q.StartOffsets) > 0
	if created, ok := operations.ReturnFlowToCreate(r.Session, r.direction()); ok {
		back.toCreate = &created
	}
	back.grownTopics, err = r.topicsGrownSinceMove(ctx)
	return back, err
}

// returnFlowObstacle is for a failback whose new records no flow replicates back. It says how to set one up.
func (r *route) returnFlowObstacle(back returnFlow) []Obstacle {
	if back.fault == nil {
		return nil
	}
	o := obstacleOf(back.fault, "")
	o.NeedsReturnFlow = true
	o.Title = fmt.Sprintf("Records that were produced on %q must be replicated back", r.previous.To)
	o.Topics = back.topics
	if back.toCreate != nil {
		o.FlowToCreate = describeNewFlow(*back.toCreate)
	}
	if back.hasStartOffsets {
		o.Impact += earlyWritesWarning(r.previous)
	}
	if len(back.grownTopics) > 0 {
		o.Impact += fmt.Sprintf(" %s also grew on %q after the move; if those records were replicated, "+
			"they come back as duplicates.", flow.JoinTruncated(back.grownTopics, 5), r.previous.From)
	}
	return []Obstacle{o}
}

// earlyWritesWarning returns sentences to append if the start offsets of a return flow may be too high, or else "".
func earlyWritesWarning(previous *history.Arrival) string {
	if !previous.MayMissEarlyWrites {
		return ""
	}
	return fmt.Sprintf(" These start offsets are the log ends at %s. If producers wrote to %q before that "+
		"time, lower the start offsets.", previous.Confirmed.Format(time.RFC3339), previous.To)
}

// returnFlowQuery returns the topics that must be replicated back after the previous move, with the offsets to start
// from. ends holds the current log end offsets on that move's target.
//
// In a topic with the same name on both clusters, the records above the log end offsets recorded at that move are new.
// A topic that MirrorMaker 2 renamed holds only replicated records, and is left out.
func returnFlowQuery(previous *history.Arrival, ends map[string][]int64) (q operations.ReturnFlowQuery, hasNewRecords bool) {
	q = operations.ReturnFlowQuery{From: previous.To, To: previous.From, StartOffsets: map[kafka.TopicPartition]int64{}}
	replicas := map[string]history.TopicMove{}
	for _, t := range previous.Topics {
		if !t.IsFromReplica() {
			replicas[t.TargetTopic] = t
		}
	}

	for topic, now := range ends {
		t, isReplica := replicas[topic]
		if isReplica && t.Topic != topic {
			continue
		}
		q.Topics = append(q.Topics, topic)
		for id, end := range now {
			start := int64(0)
			if id < len(t.TargetEnds) {
				start = t.TargetEnds[id]
				q.StartOffsets[kafka.TopicPartition{Topic: topic, Partition: int32(id)}] = start
			}
			hasNewRecords = hasNewRecords || end > start
		}
	}
	slices.Sort(q.Topics)
	return q, hasNewRecords
}

// topicsGrownSinceMove returns the topics with the same name on both clusters that have grown on the previous move's
// source after their producers were stopped for that move.
func (r *route) topicsGrownSinceMove(ctx context.Context) ([]string, error) {
	var names []string
	recorded := map[string][]int64{}
	for _, t := range r.previous.Topics {
		if t.Topic == t.TargetTopic && t.SourceEnds != nil && t.Producers == history.ProducersMove {
			names = append(names, t.Topic)
			recorded[t.Topic] = t.SourceEnds
		}
	}
	ends, _, err := r.to.logEnds(ctx, names)
	return clusterActivity{ends: ends}.grownTopics(recorded), err
}

// explainByReturnLag replaces the obstacles about missing records and untranslatable offsets by one about replication
// lag. They arise in a failback while the flow that replicates records back is still starting. A plan cannot tell its
// records from ones that will never be replicated, and would advise giving them up.
func explainByReturnLag(obstacles []Obstacle, p *plan.Plan) []Obstacle {
	for i, o := range obstacles {
		if o.ID == codes.Untranslatable.String() {
			obstacles[i].Fix.Text = fmt.Sprintf("If the flow %s->%s has just been started, "+
				"try again in a minute or two. Otherwise: %s",
				p.From.Alias, p.To.Alias, o.Fix.Text)
		}
	}

	lag := replicationLagWait(p)
	rest := slices.DeleteFunc(slices.Clone(obstacles), func(o Obstacle) bool {
		return o.ID == MissingRecords || o.ID == codes.Untranslatable.String() && overlaps(o.Topics, lag.Names)
	})
	if lag.Records == 0 || len(rest) == len(obstacles) {
		return obstacles
	}
	return append(rest, Obstacle{
		ID:     AcceptLag,
		Title:  "Records have not been replicated yet",
		Topics: lag.Names,
		Cause:  fmt.Sprintf("%s on %q only", finding.CountWithNoun(int(lag.Records), "record"), p.From.Alias),
		Fix: textFix("Make sure that MirrorMaker 2 runs, and try again. A flow needs two or three minutes to "+
			"start, and the lag grows until then. If the lag lasts longer, mm2doctor diagnose --flow %s:%s shows "+
			"why.", p.From.Alias, p.To.Alias),
	})
}

// requireReturnFlow returns an error if records were produced since the previous move, but no flow replicates them
// back. The readiness check tests this too, but the first such record may have arrived after it.
func (r *runner) requireReturnFlow(ctx context.Context, topics []string) error {
	back, err := r.readReturnFlow(ctx, topics)
	obstacles := r.returnFlowObstacle(back)
	if err != nil || len(obstacles) > 0 {
		return cmp.Or(err, r.stopOnObstacles(obstacles, nil))
	}
	r.move.UsesReturnFlow = r.move.UsesReturnFlow || back.isNeeded
	return nil
}

// NewFlow identifies a flow that the operator is advised to deploy, so that the next run can be pointed at it.
type NewFlow struct {
	Connector     string // the name of its source connector
	Resource      string // the name of its KafkaMirrorMaker2 resource; empty without Strimzi
	ExportCommand string // prints that resource; empty if mm2doctor reads resources from Kubernetes itself
}

func describeNewFlow(f snapshot.Flow) *NewFlow {
	created := &NewFlow{Connector: f.SourceConnector}
	if f.Resource == nil {
		return created
	}
	created.Resource = f.Resource.Name
	if f.Resource.Live == nil {
		created.ExportCommand = repair.KubectlCommand(modelOf(f), "get", "-o yaml")
	}
	return created
}
