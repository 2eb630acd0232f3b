// Command genkit-go is a sample agent built with Genkit for Go. It exports its traces as OTLP/JSON.
package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/firebase/genkit/go/ai"
	"github.com/firebase/genkit/go/genkit"
	"github.com/firebase/genkit/go/plugins/googlegenai"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/sdk/trace"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
)

type client struct{}

func (client) Start(context.Context) error { return nil }
func (client) Stop(context.Context) error  { return nil }

func (client) UploadTraces(ctx context.Context, spans []*otlp.ResourceSpans) error {
	for _, r := range spans {
		for _, scope := range r.ScopeSpans {
			for _, s := range scope.Spans {
				for _, id := range []*[]byte{&s.TraceId, &s.SpanId, &s.ParentSpanId} { // OTLP/JSON uses hex, but protojson writes base64
					*id, _ = base64.StdEncoding.DecodeString(hex.EncodeToString(*id))
				}
			}
		}
	}
	body, err := protojson.Marshal(&otlp.TracesData{ResourceSpans: spans})
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, os.Getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"), bytes.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	exporter, err := otlptrace.New(ctx, client{})
	if err != nil {
		return err
	}
	provider := trace.NewTracerProvider(trace.WithBatcher(exporter))
	otel.SetTracerProvider(provider)
	g := genkit.Init(ctx, genkit.WithPlugins(&googlegenai.GoogleAI{}), genkit.WithDefaultModel("googleai/gemini-2.5-flash"))
	weather := genkit.DefineTool(g, "weather", "Tells the weather.", func(_ *ai.ToolContext, _ struct {
		City string `json:"city"`
	}) (string, error) {
		return "sunny", nil
	})
	clerk := genkit.DefineFlow(g, "clerk", func(ctx context.Context, ask string) (string, error) {
		return genkit.GenerateText(ctx, g, ai.WithPrompt(ask), ai.WithTools(weather))
	})
	if _, err := clerk.Run(ctx, "weather?"); err != nil {
		return err
	}
	if _, err := genkit.GenerateText(ctx, g, ai.WithPrompt("hello"),
		ai.WithStreaming(func(context.Context, *ai.ModelResponseChunk) error { return nil })); err != nil {
		return err
	}
	if _, err := genkit.GenerateText(ctx, g, ai.WithPrompt("fail")); err == nil {
		return fmt.Errorf("the mock did not fail")
	}
	return provider.Shutdown(ctx)
}
