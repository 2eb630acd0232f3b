package receive

import (
	"encoding/json"
	"net/http"
	"strings"
)

// langfuseAPI is the start of all paths of Langfuse's API.
const langfuseAPI = "/api/public/"

// The responses have the fields that Langfuse's SDKs require.
const (
	langfuseHealth   = `{"status":"OK","version":"bot-exporter"}`
	langfuseProjects = `{"data":[{"id":"bot-exporter","name":"bot-exporter","metadata":{},` +
		`"organization":{"id":"bot-exporter","name":"bot-exporter"}}]}`
)

// routeLangfuse registers the part of Langfuse's API that an application needs besides the OTLP
// endpoint. Each path can be prefixed with /BOT/CHANNEL. The result handles all unknown paths.
func (s *server) routeLangfuse(public, protected *http.ServeMux) http.HandlerFunc {
	for _, api := range []string{langfuseAPI, "/{bot}/{channel}" + langfuseAPI} {
		public.HandleFunc("GET "+api+"health", staticJSON(langfuseHealth))
		protected.HandleFunc("GET "+api+"projects", staticJSON(langfuseProjects)) // the SDKs' auth_check()
		protected.HandleFunc("POST "+api+"scores", s.scoreHandler(s.ingestScores))
		protected.HandleFunc("DELETE "+api+"scores/{id}", s.scoreHandler(s.deleteScore))
		protected.HandleFunc("POST "+api+"ingestion", s.scoreHandler(s.ingestLangfuseBatch))
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, langfuseAPI) || strings.Contains(r.URL.Path, langfuseAPI+"otel") {
			s.unknownPath(w, r)
			return
		}
		s.rejectionLog.warn(s.Log, "rejected a call to an unsupported part of the Langfuse API", "remedy", keepLangfuse)
		s.rejected.WithLabelValues(notFound).Inc()
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusNotFound)
		_, _ = w.Write(langfuseMessage("unsupported Langfuse API call: " + keepLangfuse))
	}
}

const keepLangfuse = "bot-exporter accepts only traces and scores, at http://HOST:PORT or http://HOST:PORT/BOT/CHANNEL as the base URL. " +
	"To use prompts, datasets or media, point LANGFUSE_BASE_URL at Langfuse, and send traces to bot-exporter with a second " +
	"OpenTelemetry exporter"

func staticJSON(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(body))
	}
}

// langfuseMessage returns the body of a response that consists of a message, such as an error.
func langfuseMessage(text string) []byte {
	body, _ := json.Marshal(map[string]string{"message": text})
	return body
}
