package watch

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/prometheus"
)

// Server answers from the latest round alone: no request reaches Kafka.
type Server struct {
	Watcher *Watcher // nil if nothing is diagnosed
	// WriteOwnMetrics and Health belong to a command that does more than watch. Health replaces the default; both may be nil.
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
	go server.Serve(l)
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
	if status := s.status(); status != nil {
		_ = render.WriteMetrics(w, status.Report, status.LastSuccess) // the client has gone
	}
}

func (s *Server) serveHealth(w http.ResponseWriter, _ *http.Request) {
	health := s.Health
	if health == nil {
		health = s.roundsHealth
	}
	text, isHealthy := health()
	if !isHealthy {
		http.Error(w, text, http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, text)
}

// longestRound allows for several requests that wait for their timeout.
const longestRound = 10 * time.Minute

// roundsHealth says whether rounds keep finishing, whatever they find: restarting the process would not bring a cluster back.
func (s *Server) roundsHealth() (text string, isHealthy bool) {
	status, config := s.status(), s.Watcher.config
	if status == nil {
		return "the first round has not finished", false
	}
	age := config.Now().Sub(status.FinishedAt)
	return fmt.Sprintf("the last round finished %s ago", age.Round(time.Second)), age < config.Interval+longestRound
}

func (s *Server) servePage(w http.ResponseWriter, _ *http.Request) {
	status := s.status()
	if status == nil {
		w.Header().Set("Refresh", "2")
		http.Error(w, "no diagnosis yet; see also /metrics and /healthz", http.StatusServiceUnavailable)
		return
	}
	options := render.PageOptions{Samples: status.Samples, Refresh: s.Watcher.config.Interval, LastSuccess: status.LastSuccess,
		Problem: finding.MaskURLPasswords(status.failure()), HasComparedRecords: s.Watcher.config.Diagnose.CompareRecords != nil}
	var page bytes.Buffer
	if err := render.WritePage(&page, status.Report, options); err != nil {
		http.Error(w, "the page cannot be rendered: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = page.WriteTo(w) // the client has gone
}
