// Command mutants runs mutation tests on the Go lines that a change adds, and prints the mutations that no test detects. The mutations
// imitate common mistakes: using a similar field, swapping arguments, omitting a condition, element or statement, and using the wrong
// operator.
//
//	go run -C .tools/mutants . [-for=20m] [-seed=N] [COMMIT [PATH...]]
//
// The change is the difference from COMMIT, which defaults to the merge base with the main branch, restricted to the given paths. A
// surviving mutation means that the code either lacks a test or is unnecessary.
//
// All mutations are compiled into one test binary per package, and an environment variable activates one at a time. Only the tests
// that execute the mutated function are run, fastest first. If the package's own tests pass, the tests of the packages that import it
// are run too. Tests run without network access, and can write only to their temporary directory and the Go build cache.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	limit := flag.Duration("for", 20*time.Minute, "end after this time; the rest stays untried")
	seed := flag.Int("seed", 1, "try others first")
	flag.Parse()
	if err := run(*limit, *seed, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(limit time.Duration, seed int, args []string) error {
	ctx, stop := context.WithTimeout(context.Background(), limit)
	defer stop()
	lines, err := changedLines(args)
	if err != nil {
		return err
	}
	packages, err := load(lines)
	if err != nil {
		return err
	}
	var all []*mutation
	for _, p := range packages.changed {
		all = append(all, p.mutations(lines)...)
	}
	schedule(all, seed)
	maxMutations := int(2 * limit.Seconds()) // more could not be tested in time and would only slow down compilation
	untried := max(0, len(all)-maxMutations)
	all = all[:len(all)-untried]

	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	compiled, err := packages.write(dir, all)
	if err != nil {
		return err
	}
	fmt.Printf("%d mistakes in %d packages\n", len(compiled), len(packages.changed))
	cache, err := output("", "go", "env", "GOCACHE")
	if err != nil {
		return err
	}
	t := &tester{packages: packages, dir: dir, cache: strings.TrimSpace(cache), ctx: ctx}
	tried, survived, err := t.try(compiled)
	if err != nil {
		return err
	}
	fmt.Printf("%d mistakes tried, %d not noticed", tried, survived)
	if untried += len(compiled) - tried; untried > 0 {
		fmt.Printf("; %d not tried for lack of time", untried)
	}
	fmt.Println()
	return nil
}
