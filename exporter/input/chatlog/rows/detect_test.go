package rows

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const cloudEvent = `{"specversion":"1.0","id":"1","source":"shop","type":"bot.chat.started","time":"2026-01-05T09:00:00Z","data":{"chat":"c"}}`

func TestEventFilesAreNotTables(t *testing.T) {
	encoded := base64.StdEncoding.EncodeToString([]byte(cloudEvent))
	unversioned := replaced(cloudEvent, `"specversion":"1.0",`, "")
	for name, text := range map[string]string{
		"empty":                     "",
		"blank":                     byteOrderMark + "\r\n",
		"empty array":               "[ ]\n",
		"empty object":              "{}",
		"event":                     cloudEvent,
		"array":                     "[\n" + cloudEvent + "]",
		"after zero bytes":          "\x00\x00" + cloudEvent,
		"after garbage":             "connecting, please wait, or press a key\n" + cloudEvent,
		"after a table":             csvTable + cloudEvent,
		"after a message":           expand("$Q\n") + cloudEvent,
		"cut off":                   cloudEvent[:9],
		"start cut off":             cloudEvent[20:] + "\n",
		"single quotes":             replaced(cloudEvent, `"`, "'"),
		"no specversion":            unversioned,
		"no specversion, pretty":    replaced(unversioned, ",", ",\n  ", "{", "{\n  "),
		"no specversion or type":    replaced(unversioned, `"type":"bot.chat.started",`, ""),
		"unknown type":              replaced(unversioned, "bot.chat.started", "started"),
		"no specversion, broken":    replaced(unversioned, `"id":"1"`, `"id":1x`),
		"two attributes":            expand(`{"id":1,"data":$Q}`),
		"array without specversion": expand("[$Q," + unversioned + "]"),
		"escaped specversion":       `{"\u0073pecversion":"1.0","role":"user","text":"q"}`,
		"a time and one value":      `{"time":"2026-01-05 09:00","x":1}`,
		"only attributes":           `{"id":1,"source":"shop","time":"2026-01-05T09:00:00Z"}`,
		"mostly attributes":         `{"id":1,"seq":1,"time":"2026-01-05 09:00","Data":{},"a":1,"b":1,"c":1}`,
		"only data":                 `{"chat":"c","user":"u","assistant":"shop","channel":"web"}`,
		"headers":                   `{"subject":"s","headers":{"ce-id":"1"},"data":{"role":"user","text":"q"},"time":"2026-01-05T09:00:00Z"}`,
		"JetStream API":             `{"message":{"subject":"s","seq":1,"data":"` + encoded + `","time":"2026-01-05T09:00:00Z"}}`,
		"nats sub --dump":           `{"Subject":"s","Reply":"","Header":null,"Data":"` + encoded + `"}` + "\x00",
		"envelope with extras":      `{"received":"2026-01-05T09:00:00Z","host":"h","stream":"s","data":"` + encoded + `"}`,
		"event as a string":         `{"received":"2026-01-05T09:00:00Z","host":"h","data":"` + replaced(cloudEvent, `"`, `\"`) + `"}`,
		"OTLP":                      `{"resourceSpans":[{"scopeSpans":[{"spans":[{"name":"chat","kind":3,"startTimeUnixNano":"1"}]}]}]}`,
		"log lines":                 `{"time":"2026-01-05T09:00:00Z","level":"INFO","msg":"connected"}`,
		"prose":                     "not JSON\nHello, world\n",
		"nats sub":                  "09:00:00 Subscribing on events.>\n[#1] Received on \"events\"\n",
		"brackets":                  strings.Repeat("[", 60_000),
	} {
		require.False(t, IsTable([]byte(text)), name)
	}
}

func TestTablesThatResembleEventsAreTables(t *testing.T) {
	for name, text := range map[string]string{
		"header only":           csvHeader,
		"JSON in cells":         "time,request\n2026-01-05 09:00,\"{\n\"\"type\"\": \"\"a.b\"\"}\"\n",
		"mentions events":       csvTable + "c,2026-01-05 11:00,user,What is specversion?\n",
		"Rasa rows":             `{"id":1,"sender_id":"s","type_name":"user","timestamp":1.5,"data":"{}"}`,
		"type and source":       `{"id":1,"source":"web","type":"user","time":"2026-01-05 09:00","text":"q"}`,
		"LangChain":             `{"id":1,"session_id":"s","message":{"type":"human","data":{"content":"q"}},"created_at":"2026-01-05 09:00"}`,
		"dotted type":           `{"id":1,"type":"message.created","role":"user","time":"2026-01-05 09:00","text":"q"}`,
		"user and assistant":    `{"time":"2026-01-05 09:00","user":"q","assistant":"a"}`,
		"a time and two values": `{"time":"2026-01-05 09:00","x":1,"y":2}`,
		"day numbers":           "c,46343.5,user\nc,46343.6,bot\n",
		"indented":              expand(" \t$Q\n"),
		"attributes and text":   `{"id":1,"source":"web","time":"2026-01-05 09:00","text":"q"}`,
		"three attributes":      `{"id":1,"time":"2026-01-05 09:00","data":{},"role":"user"}`,
		"as many others":        `{"id":1,"seq":1,"time":"2026-01-05 09:00","data":{},"a":1,"b":1,"c":1,"d":1}`,
		"one attribute":         expand(`{"id":$Q}`),
		"cut off by prefix":     expand(`[{"id":"x","messages":[$Q,{"role":"b`),
	} {
		require.True(t, IsTable([]byte(text)), name)
	}
}
