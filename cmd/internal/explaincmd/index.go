package explaincmd

// index is what explain prints without arguments. It fits one screen.
const index = `The manual, offline.

Look something up
  mm2doctor explain 302                     a code from a report
  mm2doctor explain checkpoint              a word on a screen
  mm2doctor explain offset.lag.max          a setting of MirrorMaker 2
  mm2doctor explain exit 3                  an exit code
  mm2doctor explain group does not exist    a symptom, or a line of a log
  mm2doctor explain --list                  all codes

Read a guide
  mm2doctor explain install                 try it without Kafka
  mm2doctor explain incident                offsets or records do not arrive
  mm2doctor explain translate               move consumers once
  mm2doctor explain ci                      check configurations in CI
  mm2doctor explain prepare                 be ready to lose the source
  mm2doctor explain failover                the source is lost
  mm2doctor explain way-back                the source has returned
  mm2doctor explain planned-migration       move whole applications
  mm2doctor explain security                TLS, SASL and ACLs
  mm2doctor explain strimzi                 MirrorMaker 2 on Kubernetes
`
