package finding

// IncompleteGroupList is a source cluster that may have groups which the report does not cover.
type IncompleteGroupList struct {
	Cluster string         `json:"cluster"`
	Cause   GroupListCause `json:"cause"`
	Why     string         `json:"why"`
	// UsesMM2Credentials is set if the groups were listed with MirrorMaker 2's credentials, so that it misses the same ones.
	UsesMM2Credentials bool `json:"mm2Credentials,omitempty"`
	// IsInStages is set if a stage of the report is unknown for this reason, and says so.
	IsInStages bool `json:"-"`
}

// GroupListCause is why a list of groups may be incomplete.
type GroupListCause string

const (
	// GroupListDenied means that the principal lacks Describe on the cluster.
	GroupListDenied GroupListCause = "denied"
	// GroupListUnconfirmed means that the cluster did not report whether the principal has it.
	GroupListUnconfirmed GroupListCause = "unconfirmed"
	// GroupListFailed means that a broker did not list its groups, or was still loading them.
	GroupListFailed GroupListCause = "failed"
)
