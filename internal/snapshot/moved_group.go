package snapshot

// MovedGroup says on which cluster the history of cutover has a group.
type MovedGroup struct {
	Group   string `json:"group"`
	Cluster string `json:"cluster"` // alias
}
