package session

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// addClientPasswords remembers the secrets with which a client authenticates, also those from config providers.
func (o *Config) addClientPasswords(s *Session, properties []security.Property) {
	for _, p := range properties {
		if !secret.IsKey(p.Key) {
			continue
		}
		if value, err := o.Secrets.ResolvePlaceholders(p); err == nil {
			s.Request.Passwords.AddSetting(p.Key, value)
		}
	}
}

// maskPasswords hides the deployment's passwords in the log messages and stack traces of a snapshot. That cannot be done
// while a log is read, since the running connectors reveal theirs only later.
func (s *Session) maskPasswords(snap *snapshot.Snapshot) {
	passwords := s.Request.Passwords
	if s.kubernetes != nil {
		passwords.Add(s.kubernetes.secrets.Passwords()...)
	}
	for _, flows := range [][]snapshot.Flow{snap.Flows, snap.UnselectedFlows} {
		for i := range flows {
			maskTraces(&flows[i], passwords)
			maskLog(flows[i].Log.OrZero(), passwords)
		}
	}
}

func maskTraces(f *snapshot.Flow, passwords *secret.Passwords) {
	tasks := slices.Clone(f.Tasks.OrZero()) // concurrent snapshots may share them
	for i := range tasks {
		tasks[i].Trace = passwords.Mask(tasks[i].Trace)
	}
	if len(tasks) > 0 {
		f.Tasks = snapshot.KnownFact(tasks)
	}
}

// maskLog includes the field Exception, because a password in capitals can pass for one of Kafka's error codes.
func maskLog(log snapshot.LogSummary, passwords *secret.Passwords) {
	for _, messages := range [][]snapshot.LogMessage{log.Problems, log.Events} {
		for i, m := range messages {
			messages[i].Text, messages[i].Exception = passwords.Mask(m.Text), passwords.Mask(m.Exception)
		}
	}
	for i, e := range log.Errors {
		log.Errors[i].Text, log.Errors[i].Exception = passwords.Mask(e.Text), passwords.Mask(e.Exception)
	}
	for i, m := range log.Recurring {
		log.Recurring[i].LocalText = passwords.Mask(m.LocalText)
	}
}
