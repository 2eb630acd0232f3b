package event

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestErrorKeepsItsTypeButNotItsMessage(t *testing.T) {
	for _, name := range []string{
		"timeout", "429", "http_503", "RateLimitError", "openai.APIConnectionError", "*net.OpError", "ORA-00942", "-32603", "131026",
		"auth/invalid-token", "rate limit exceeded", "429 Too Many Requests", "Error 500", "Zeitüberschreitung", "none_found", OtherError,
	} {
		assert.Equal(t, name, ErrorType(name))
	}
	for _, success := range []string{"", "None", "null", "<nil>", "FALSE", "0", "NO_ERROR", "N/A"} {
		assert.Empty(t, ErrorType(success), success)
	}
	for _, message := range []string{
		"No customer with email jane@example.org", "jane@example.org", "Order 70001 missing", "4915112345678", "jane: not found",
		"Unknown user 'jane'", "ECONNREFUSED 10.0.0.5:443", "10.0.0.5", "Invalid key sk-a1b2c3", "/users/jane", "https://example.org/jane",
		"user=jane", "找不到客户张三", "550e8400-e29b-41d4-a716-446655440000", "Error: jane", strings.Repeat("x", MaxName+1),
	} {
		assert.Equal(t, OtherError, ErrorType(message), message)
	}
	assert.Equal(t, "TimeoutError", ErrorType("TimeoutError: no reply for jane@example.org"))
	assert.Equal(t, "openai.APIError", ErrorType("<class 'openai.APIError'>"))
	assert.Equal(t, "429", ErrorType("Error code: 429 - {'error': {'message': 'Rate limit reached for org-jane'}}"))
}

func TestDestinationLosesTokensAndLongNumbers(t *testing.T) {
	for path, want := range map[string]string{
		"/faq/2024-returns":                               "/faq/2024-returns",
		"/blog/2024-05-01/iphone15-b2b/v2/resetMyPin":     "/blog/2024-05-01/iphone15-b2b/v2/resetMyPin",
		"/de/gr%C3%B6%C3%9Fe":                             "/de/gr%C3%B6%C3%9Fe",
		"/orders/70001/k9000000000000000000000000000a":    "/orders/*/*",
		"/articles/360001234567-How-to-return":            "/articles/*-How-to-return",
		"/orders/112-3456-789":                            "/orders/*",
		"/reset/550e8400-e29b-41d4-a716-446655440000":     "/reset/*",
		"/Return-policy-0f3a9c2e71b84d5a9e6f1c2b3a4d5e6f": "/Return-policy-*",
		"/users/jane-doe@example.org":                     "/users/*",
		"/t/X7K2P9/details":                               "/t/*/details",
		"/t/xKqPzLmNvBtRwYsA":                             "/t/*",
		"/users/jane%40example.org":                       "/users/*",
	} {
		got := SanitizeDestination("https://s3b1.example:44300" + path)
		assert.Equal(t, "https://s3b1.example:44300"+want, got)
		assert.Equal(t, got, SanitizeDestination(got), "the receiver and the exporter both sanitize it")
	}
}
