package snapshot

// DeclaredHomes says where groups live, by the operator's word. The first entry that matches a group applies.
type DeclaredHomes []DeclaredHome

type DeclaredHome struct {
	Pattern  string
	Matches  func(group string) bool
	Clusters []string // aliases
}

// Of returns the aliases of the group's clusters, or nil.
func (homes DeclaredHomes) Of(group string) []string {
	for _, home := range homes {
		if home.Matches(group) {
			return home.Clusters
		}
	}
	return nil
}
