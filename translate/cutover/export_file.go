package cutover

// ExportFile names the file for the records that the wave's failover has left behind.
func (w *Wave) ExportFile() string { return w.Name + "-lost.jsonl" }

// exportFile is that of the last failover from the cluster that the groups have left.
func (d aftermath) exportFile() (name string) {
	for _, e := range d.history.written {
		if e.From.Lost && e.From.Alias == d.id.Source {
			name = e.wave.ExportFile()
		}
	}
	return name
}
