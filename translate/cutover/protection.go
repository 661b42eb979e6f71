package cutover

// Protection says what would become of the groups that run on one cluster, if that were lost now.
type Protection struct {
	Cluster string `json:"cluster"`
	// Standby is the cluster that protects most of the groups. It is empty if no flow leads to one that can be read.
	Standby string `json:"standby,omitempty"`
	// Protected are the groups that would get every record there, and Unprotected the others.
	Protected   []string `json:"protected"`
	Unprotected []string `json:"unprotected"`
	// Unsaved are in neither list: they have safe offsets there, but a failover would find neither a checkpoint nor saved offsets
	// for them. SaveCommand keeps a state file.
	Unsaved     []string `json:"unsaved,omitempty"`
	SaveCommand string   `json:"saveCommand,omitempty"`
	// FailoverCommand takes the groups to Standby. DiagnoseCommand says why some are not protected there.
	FailoverCommand string `json:"failoverCommand,omitempty"`
	DiagnoseCommand string `json:"diagnoseCommand,omitempty"`
}
