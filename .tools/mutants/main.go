// Command mutants runs mutation tests on the Go lines that a change adds, and prints the mutations that no test detects. The mutations
// imitate common mistakes: using a similar field, swapping arguments, omitting a condition, element or statement, and using the wrong
// operator.
//
//	go run -C .tools/mutants . [-for=20m] [-max=N] [-seed=N] [-tests=own|fast|all] [-retry=FILE] [COMMIT [PATH...]]
//
// The change is the difference from COMMIT, which defaults to the merge base with the main branch, restricted to the given paths. A
// surviving mutation means that the code either lacks a test or is unnecessary.
//
// All mutations are compiled into one test binary per package, and an environment variable activates one at a time. Only the tests
// that execute the mutated function are run, fastest first. If the package's own tests pass, the tests of the packages that import it
// are run too, unless -tests is "own". Slow tests run only if it is "all", because "make test" should notice a mistake.
//
// Tests run without network access, and can write only to their temporary directory and the Go build cache.
package main

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// Values of the flag -tests.
const (
	ownTests  = "own"
	fastTests = "fast"
	allTests  = "all"
)

type options struct {
	limit     time.Duration
	max, seed int
	tests     string
	retry     string
}

func main() {
	var o options
	flag.DurationVar(&o.limit, "for", 20*time.Minute, "time limit; the remaining mutations stay untried")
	flag.IntVar(&o.max, "max", 0, "largest number of mutations to try; 0 means as many as the time allows")
	flag.IntVar(&o.seed, "seed", 1, "seed for the order of the mutations")
	flag.StringVar(&o.tests, "tests", fastTests, "tests to run: own (the fast tests of the mutated package), fast or all")
	flag.StringVar(&o.retry, "retry", "", "absolute path of the output of an earlier run, whose survivors are tried again")
	flag.Parse()
	if err := run(o, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(o options, args []string) error {
	if !slices.Contains([]string{ownTests, fastTests, allTests}, o.tests) {
		return fmt.Errorf("invalid -tests=%s; use own, fast or all", o.tests)
	}
	ctx, stop := context.WithTimeout(context.Background(), o.limit)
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
	if o.retry != "" {
		survivors, err := os.ReadFile(o.retry)
		if err != nil {
			return err
		}
		all = slices.DeleteFunc(all, func(m *mutation) bool { return !bytes.Contains(survivors, []byte(m.identity())) })
	}
	schedule(all, o.seed)
	maxMutations := cmp.Or(o.max, int(2*o.limit.Seconds())) // more could not be tested in time and would only slow down compilation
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
	t := &tester{packages: packages, dir: dir, cache: strings.TrimSpace(cache), ctx: ctx, tests: o.tests}
	tried, survived, err := t.try(compiled)
	if err != nil {
		return err
	}
	fmt.Printf("%d mistakes tried, %d not noticed", tried, survived)
	if untried += len(compiled) - tried; untried > 0 {
		fmt.Printf("; %d not tried", untried)
	}
	fmt.Println()
	return nil
}
