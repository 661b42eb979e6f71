package watch

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/prometheus"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// Server serves the result of the latest diagnosis over HTTP: a page, metrics and a health check. An HTTP request never
// causes a request to Kafka.
type Server struct {
	Watcher *Watcher     // nil if nothing is diagnosed
	Pacers  *wire.Pacers // of the process; may be nil
	// WriteOwnMetrics and Health are for a command that does other work besides watching. WriteOwnMetrics adds that
	// command's metrics to /metrics, and Health replaces the default check behind /healthz. Both may be nil.
	WriteOwnMetrics func(io.Writer)
	Health          func() (text string, isHealthy bool)
}

// Start serves in the background until stop is called.
func (s *Server) Start(l net.Listener) (stop func()) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", s.servePage)
	mux.HandleFunc("GET /metrics", s.serveMetrics)
	mux.HandleFunc("GET /healthz", s.serveHealth)
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, IdleTimeout: 5 * time.Minute,
		MaxHeaderBytes: 64 << 10}
	task.Detach(func() { server.Serve(l) }, task.Ignore) // net/http recovers from the panic of a handler itself
	return func() { server.Close() }
}

func (s *Server) status() *Status {
	if s.Watcher == nil {
		return nil
	}
	return s.Watcher.Status()
}

func (s *Server) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", prometheus.ContentType)
	if s.WriteOwnMetrics != nil {
		s.WriteOwnMetrics(w)
	}
	writeReadMetrics(w, s.Pacers.Totals())
	if status := s.status(); status != nil {
		_ = render.WriteMetrics(w, status.Report, status.LastSuccess) // fails only if the HTTP client has gone
	}
}

func (s *Server) serveHealth(w http.ResponseWriter, _ *http.Request) {
	health := s.Health
	if health == nil {
		health = s.defaultHealth
	}
	text, isHealthy := health()
	if !isHealthy {
		http.Error(w, text, http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, text)
}

// maxDiagnosisDuration is how long one diagnosis may take before /healthz reports a failure. It allows for several
// Kafka requests that time out.
const maxDiagnosisDuration = 10 * time.Minute

// defaultHealth reports the process as healthy as long as diagnoses keep finishing, whatever they find. A failed health
// check gets the process restarted, which would not repair a Kafka cluster. Time spent waiting for --read-rate or a quota
// does not count.
func (s *Server) defaultHealth() (text string, isHealthy bool) {
	status, config := s.status(), s.Watcher.config
	heldBack := s.Watcher.heldBack()
	if status == nil && heldBack > maxDiagnosisDuration/2 {
		return "the first round is slowed by --read-rate or a quota", true
	}
	if status == nil {
		return "the first round has not finished", false
	}
	age := config.Now().Sub(status.FinishedAt)
	allowed := config.Interval + maxDiagnosisDuration + heldBack - status.heldBack
	return fmt.Sprintf("the last round finished %s ago", age.Round(time.Second)), age < allowed
}

func (s *Server) servePage(w http.ResponseWriter, _ *http.Request) {
	status := s.status()
	if status == nil {
		w.Header().Set("Refresh", "2")
		http.Error(w, "no diagnosis yet; see also /metrics and /healthz", http.StatusServiceUnavailable)
		return
	}
	options := render.PageOptions{Samples: status.Samples, Refresh: s.Watcher.config.Interval, LastSuccess: status.LastSuccess,
		Problem: secret.MaskLogins(status.failure())}
	var page bytes.Buffer
	if err := render.WritePage(&page, status.Report, options); err != nil {
		http.Error(w, "the page cannot be rendered: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = page.WriteTo(w) // fails only if the HTTP client has gone
}
