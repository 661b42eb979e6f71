// Package gate decides whether a step may be printed. People follow advice to the letter, so a step that changes something
// declares that as an Effect, whichever command prints it and whoever carries it out. Judge passes the effect, puts it under a
// condition that only the operator can confirm, or refuses it.
//
// The package reads neither files nor clusters. Its callers supply the Facts.
package gate

import "github.com/mm2doctor/mm2doctor/internal/lists"

// Effect is one change that a step makes.
type Effect struct {
	Action Action
	Object Object
	// Field and Value are a setting and its new value for Set, and the type of resource and the operation for Grant.
	Field, Value string
	// IsBelowCheckpoint is set if a Rewind leaves a group below a wrong checkpoint that MirrorMaker 2 keeps.
	IsBelowCheckpoint bool
}

// Action says what happens to an object.
type Action string

const (
	Set     Action = "set"
	Start   Action = "start" // also to resume or to create
	Restart Action = "restart"
	Stop    Action = "stop"
	Rewind  Action = "rewind" // a group's offsets are lowered or deleted
	Delete  Action = "delete"
	Grant   Action = "grant"
)

// Object is what an effect changes.
type Object struct {
	Kind    ObjectKind
	Flow    string // of a connector, such as a->b
	Cluster string // the alias of the cluster that has the object; for a connector, only if a worker is meant
	// Name is a connector's class, a topic, a group, or the resource of an ACL. For a connector, it may be empty: the whole flow.
	Name     string
	IsPrefix bool // the effect is on names that begin with Name
}

type ObjectKind string

const (
	KindConnector ObjectKind = "connector"
	KindTopic     ObjectKind = "topic"
	KindGroup     ObjectKind = "group" // its consumers and its offsets
	KindACL       ObjectKind = "ACL"
)

func Connector(flow, class string) Object {
	return Object{Kind: KindConnector, Flow: flow, Name: class}
}
func Topic(cluster, name string) Object { return Object{Kind: KindTopic, Cluster: cluster, Name: name} }
func Group(cluster, name string) Object { return Object{Kind: KindGroup, Cluster: cluster, Name: name} }

// OnGroups returns the effects of an action on the consumers or offsets of groups on one cluster.
func OnGroups(action Action, alias string, groups ...string) []Effect {
	return lists.Map(groups, func(group string) Effect { return Effect{Action: action, Object: Group(alias, group)} })
}
