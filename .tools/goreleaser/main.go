// Command goreleaser validates GoReleaser configuration files with GoReleaser's own loader, which
// rejects unknown fields. The real GoReleaser depends on the clients of every cloud provider, and
// is needed only to make a release.
package main

import (
	"fmt"
	"os"

	"github.com/goreleaser/goreleaser/v2/pkg/config"
)

func main() {
	for _, file := range os.Args[1:] {
		if _, err := config.Load(file); err != nil {
			fmt.Fprintf(os.Stderr, "%s: %s\n", file, err)
			os.Exit(1)
		}
		fmt.Printf("%s: valid\n", file)
	}
}
