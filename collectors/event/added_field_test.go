package event

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const printTopics = `package main

import (
	"fmt"
	"os"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func main() {
	decoder := event.NewDecoder(event.Config{})
	for _, payload := range os.Args[1:] {
		var e event.Event
		err := decoder.Decode(nil, []byte(payload), &e)
		fmt.Printf("%q %v\n", e.Topic, err)
	}
}
`

// The decoder's tables have fixed sizes, so this test compiles the package with an additional field. The field is stored in
// Event.Topic, so that only one file has to change.
func TestDecoderHasRoomForAnotherField(t *testing.T) {
	testutil.Slow(t)
	const field = `{In: "data", Name: "added", Type: TypeName, on: allKinds, text: func(e *Event) *string { return &e.Topic }},`
	table := strings.TrimSuffix(testutil.ReadText(t, "fields.go"), "}\n") + field + "\n}\n"
	overlay := fmt.Sprintf(`{"Replace": {"fields.go": %q}}`, testutil.TempFile(t, "fields.go", table))
	with := func(members string) string { return strings.Replace(typical, `"reviewable":true`, members, 1) }

	output, err := exec.CommandContext(t.Context(), "go", "run",
		"-overlay", testutil.TempFile(t, "overlay.json", overlay), testutil.TempFile(t, "main.go", printTopics),
		with(`"added":"a value"`),
		typical,
		with(`"added":"once","added":"twice"`),
	).CombinedOutput()

	require.NoError(t, err, "%s", output)
	require.Equal(t, `"a value" <nil>
"" <nil>
"" malformed
`, string(output))
}
