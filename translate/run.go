package translate

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

const defaultMaxBytes = 1 << 30

// plan runs the same steps as the translate command: read metadata, pair topics by content, and translate the offsets.
func (m Mirror) plan(ctx context.Context, positions []Position) (*plan.Plan, error) {
	fields, err := search.ParseFields(m.Match...)
	if err != nil {
		return nil, fmt.Errorf("Mirror.Match: %w", err)
	}
	sel, err := m.selection(positions, fields)
	if err != nil {
		return nil, err
	}
	saved, err := m.readState()
	if err != nil {
		return nil, fmt.Errorf("Mirror.StateFile: %w", err)
	}
	source, err := m.connect(ctx, "source", m.Source)
	if err != nil {
		return nil, err
	}
	defer source.Client.Close()
	target, err := m.connect(ctx, "target", m.Target)
	if err != nil {
		return nil, err
	}
	defer target.Client.Close()

	snap, budget := readTopics(ctx, source, target), cmp.Or(max(m.MaxBytes, 0), defaultMaxBytes)
	copies, rest, err := fetch.FindTargetTopics(ctx, fetch.TargetTopicQuery{
		From:            source,
		To:              target,
		Topics:          planner.TopicsNeedingTargetTopic(snap, source.Alias, sel),
		TopicMap:        m.Topics,
		PreservedFields: fields,
		Budget:          fetch.ReadBudget{Bytes: budget},
	})
	if err != nil {
		return nil, err
	}
	sel.Flow, sel.TargetCandidates = snap.Flows[0].Name(), copies
	draft, err := planner.NewDraft(snap, sel)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotTranslated, err)
	}
	options := fetch.Options{CompareRecords: true, Budget: rest, Ledgers: ledgersFor(saved, snap)}
	answers, _, err := fetch.TranslateOffsets(ctx, []fetch.Cluster{source, target}, draft.OffsetsToTranslate(), options)
	if err != nil {
		return nil, err
	}
	return planner.Build(draft, answers, finding.ToolInfo{}), nil
}

// readState returns nil without a state file.
func (m Mirror) readState() (statefile.Flows, error) {
	if m.StateFile == "" {
		return nil, nil
	}
	file, err := os.Open(m.StateFile)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return statefile.ReadFlows(file)
}

// ledgersFor tells the flows of a state file apart by their cluster IDs, since a Mirror has no aliases.
func ledgersFor(saved statefile.Flows, snap *snapshot.Snapshot) *fetch.Ledgers {
	ids := map[string]string{}
	for _, c := range snap.Clusters {
		ids[c.Alias] = c.ID.OrZero()
	}
	for _, s := range saved {
		if len(saved) == 1 || s.IsBetween(ids[snap.Flows[0].Source], ids[snap.Flows[0].Target]) {
			return fetch.LedgersOf(s)
		}
	}
	return nil
}

func (m Mirror) selection(positions []Position, fields search.RecordFields) (planner.Selection, error) {
	sel := planner.Selection{NoMirrorMaker: true, TopicMap: m.Topics, Now: time.Now().UTC().Format(time.RFC3339),
		Options: plan.Options{ByContent: true, AllGroups: true, MatchFields: fields.String()}}
	for _, p := range positions {
		if p.Topic == "" || p.Partition < 0 || p.Offset < 0 {
			return sel, fmt.Errorf("invalid offset %s: it needs a topic, and a partition and an offset of 0 or more", p)
		}
		sel.GrouplessOffsets = append(sel.GrouplessOffsets, plan.GrouplessOffset{TopicPartition: kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}, Offset: p.Offset})
	}
	return sel, nil
}

func (m Mirror) connect(ctx context.Context, alias string, c Cluster) (fetch.Cluster, error) {
	client, err := wire.NewClient(wire.Config{Alias: alias, Bootstrap: c.Brokers, TLS: c.TLS, SASL: c.SASL, Timeout: m.Timeout})
	if err != nil {
		return fetch.Cluster{}, err
	}
	if err := client.Connect(ctx); err != nil {
		client.Close()
		return fetch.Cluster{}, err
	}
	return fetch.Cluster{Alias: alias, Client: client}, nil
}

// readTopics takes a snapshot of both clusters' topics, without groups. Its Flow only says which cluster is the source.
func readTopics(ctx context.Context, source, target fetch.Cluster) *snapshot.Snapshot {
	return collect.TakeSnapshot(ctx, collect.Request{
		Flows:       []snapshot.Flow{collect.NonMM2Flow(source.Alias, target.Alias)},
		Now:         time.Now,
		GroupFilter: func(string) bool { return false },
		Clusters:    []collect.Cluster{{Alias: source.Alias, Client: source.Client}, {Alias: target.Alias, Client: target.Client}},
	})
}
