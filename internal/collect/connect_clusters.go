package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// ConnectCluster is one Kafka Connect cluster, as one of its workers has described it.
type ConnectCluster struct {
	Client     *ConnectClient // reaches only the workers of this cluster
	Worker     ConnectWorker
	Connectors []MirrorConnector
}

// RunsFlow reports whether the cluster has a source or checkpoint connector of a flow, such as "a->b".
func (c ConnectCluster) RunsFlow(name string) bool {
	return name != "" && slices.ContainsFunc(c.Connectors, func(m MirrorConnector) bool { return m.FlowName() == name })
}

// isSameAs reports whether two workers are of one Connect cluster. The REST API does not show a worker's group.id, and
// several Connect clusters can share a Kafka cluster, so the connectors tell those apart.
func (c ConnectCluster) isSameAs(other ConnectCluster) bool {
	sharesFlow := slices.ContainsFunc(other.Connectors, func(m MirrorConnector) bool { return c.RunsFlow(m.FlowName()) })
	return c.Worker.ClusterID == other.Worker.ClusterID && (sharesFlow || len(c.Connectors)+len(other.Connectors) == 0)
}

// ConnectSurvey is what all the URLs of --connect-url have shown. They may lead to several Connect clusters, since each
// direction usually has its own.
type ConnectSurvey struct {
	Clusters []ConnectCluster // in the order of the URLs
	Failures []WorkerFailure
}

// WorkerFailure says why a worker has not listed its connectors.
type WorkerFailure struct {
	Worker ConnectWorker // as far as it has answered
	Err    error
}

// Err is nil if any worker has listed its connectors.
func (s ConnectSurvey) Err() (err error) {
	if len(s.Clusters) > 0 {
		return nil
	}
	for _, failure := range s.Failures {
		err = errors.Join(err, failure.Err)
	}
	return err
}

// FirstWorker returns the first worker that has listed its connectors, or else the first that has answered at all.
func (s ConnectSurvey) FirstWorker() (first ConnectWorker) {
	if len(s.Clusters) > 0 {
		return s.Clusters[0].Worker
	}
	for _, failure := range s.Failures {
		first = cmp.Or(first, failure.Worker)
	}
	return first
}

// ClusterOf returns the first Connect cluster that runs a flow.
func (s ConnectSurvey) ClusterOf(flow string) (_ ConnectCluster, isFound bool) {
	return lists.Find(s.Clusters, func(c ConnectCluster) bool { return c.RunsFlow(flow) })
}

// Connectors returns the connectors of all clusters. Of a flow that several run, it takes those of the first.
func (s ConnectSurvey) Connectors() (all []MirrorConnector) {
	for _, c := range s.Clusters {
		for _, m := range c.Connectors {
			if first, _ := s.ClusterOf(m.FlowName()); m.FlowName() == "" || first.Client == c.Client {
				all = append(all, m)
			}
		}
	}
	return all
}

// WithSilentClusters adds the clusters of an earlier survey of which no worker answers now.
func (s ConnectSurvey) WithSilentClusters(earlier ConnectSurvey) ConnectSurvey {
	answering := s.Clusters
	for i, old := range earlier.Clusters {
		isOld := func(c ConnectCluster) bool {
			worker := old.Client.URLs[0]
			hasWorker := slices.Contains(c.Client.URLs, worker) && !slices.Contains(c.Client.unidentified, worker)
			return hasWorker || c.isSameAs(old)
		}
		if !slices.ContainsFunc(answering, isOld) {
			s.Clusters = slices.Insert(slices.Clone(s.Clusters), min(i, len(s.Clusters)), old)
		}
	}
	return s
}

// Survey asks each worker for its connectors. Once one has answered, the others have the retry budget to do so, since a
// worker that hangs must not hold up an incident.
func (c *ConnectClient) Survey(ctx context.Context) (survey ConnectSurvey) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	answers, errs := make([]ConnectCluster, len(c.URLs)), make([]error, len(c.URLs))
	var asking task.Group
	for i, address := range c.URLs {
		asking.Go(func() {
			if answers[i], errs[i] = c.askWorker(ctx, address); errs[i] == nil {
				time.AfterFunc(c.retryBudget(), func() { cancel(context.DeadlineExceeded) })
			}
		})
	}
	asking.Wait()
	var unanswered []secret.URL
	for i, answer := range answers {
		switch at := slices.IndexFunc(survey.Clusters, answer.isSameAs); {
		case errs[i] != nil:
			survey.Failures, unanswered = append(survey.Failures, WorkerFailure{answer.Worker, errs[i]}), append(unanswered, c.URLs[i])
		case at >= 0:
			survey.Clusters[at].Client.URLs = append(survey.Clusters[at].Client.URLs, c.URLs[i])
		default:
			survey.Clusters = append(survey.Clusters, answer)
		}
	}
	for _, cluster := range survey.Clusters {
		client := cluster.Client
		client.URLs, client.unidentified, client.kafkaClusterID = append(client.URLs, unanswered...), unanswered, cluster.Worker.ClusterID
	}
	if errors.Is(survey.Err(), context.DeadlineExceeded) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.allHungAt = time.Now()
	}
	return survey
}

func (c *ConnectClient) askWorker(ctx context.Context, address secret.URL) (answer ConnectCluster, err error) {
	answer.Client = &ConnectClient{URLs: []secret.URL{address}, HTTP: c.HTTP}
	if answer.Worker, err = answer.Client.Worker(ctx); err == nil {
		answer.Connectors, err = answer.Client.ListMirrorConnectors(ctx)
	}
	return answer, err
}

// checkMembership keeps a worker that was silent in the survey from answering for another Connect cluster, whose
// connectors would then seem to be deleted.
func (c *ConnectClient) checkMembership(ctx context.Context, address secret.URL) error {
	if !slices.Contains(c.unidentified, address) {
		return nil
	}
	var worker ConnectWorker
	if err := c.getFrom(ctx, c.client(), address, "/", &worker); err != nil {
		return err
	}
	if worker.ClusterID != c.kafkaClusterID {
		return fmt.Errorf("the Connect worker at %s belongs to another Connect cluster", workerAddress(address))
	}
	return nil
}

// connectOf returns the client of the Connect cluster that runs a flow, or nil.
func (c *collector) connectOf(f *snapshot.Flow) *ConnectClient {
	if client, isKnown := c.ConnectByFlow[f.Name()]; isKnown {
		return client
	}
	return c.Connect
}
