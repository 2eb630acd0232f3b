package receive

import (
	"context"
	"fmt"
	"net/http"
)

// checkReady returns nil if the receiver would store a sender's events now.
func (s *server) checkReady(ctx context.Context) error {
	if s.tokens != nil {
		if _, err := s.currentTokens(); err != nil {
			return err
		}
	}
	return s.publisher.Ready(ctx)
}

// ready serves /-/ready.
func (s *server) ready(w http.ResponseWriter, r *http.Request) {
	if err := s.checkReady(r.Context()); err != nil {
		http.Error(w, "not ready: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}
