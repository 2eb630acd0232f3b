package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// changedLines returns the line numbers that a change adds, keyed by file path. The arguments are
// an optional base commit followed by optional paths. All lines of untracked files count as added.
func changedLines(args []string) (map[string]map[int]bool, error) {
	top, err := output("", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	top = strings.TrimSpace(top)
	base, paths := "", []string{"*.go"}
	if len(args) > 0 {
		base = args[0]
	} else {
		for _, main := range []string{"origin/main", "main"} {
			if base, err = output(top, "git", "merge-base", "HEAD", main); err == nil {
				break
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("name a commit to compare with: %w", err)
	}
	if len(args) > 1 {
		paths = args[1:]
	}
	diff, err := output(top, "git", append([]string{"diff", "--unified=0", "--no-ext-diff", "--no-color", strings.TrimSpace(base), "--"},
		paths...)...)
	if err != nil {
		return nil, err
	}
	lines := addedLines(top, diff)
	untracked, err := output(top, "git", append([]string{"ls-files", "--others", "--exclude-standard", "--"}, paths...)...)
	for path := range strings.Lines(untracked) {
		path = filepath.Join(top, strings.TrimSpace(path))
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		lines[path] = map[int]bool{}
		for i := range strings.Count(string(text), "\n") + 1 {
			lines[path][i+1] = true
		}
	}
	return lines, err
}

var hunk = regexp.MustCompile(`^@@ \S+ \+(\d+)(?:,(\d+))? @@`)

// addedLines returns the line numbers that a unified diff adds, keyed by file path.
func addedLines(top, diff string) map[string]map[int]bool {
	all, path := map[string]map[int]bool{}, ""
	for text := range strings.Lines(diff) {
		if name, ok := strings.CutPrefix(text, "+++ b/"); ok {
			path = filepath.Join(top, strings.TrimSpace(name))
			all[path] = map[int]bool{}
		} else if m := hunk.FindStringSubmatch(text); m != nil {
			first, _ := strconv.Atoi(m[1])
			n, err := strconv.Atoi(m[2])
			if err != nil { // the count is omitted for a single line
				n = 1
			}
			for i := range n {
				all[path][first+i] = true
			}
		}
	}
	return all
}

func output(dir, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, failed.Stderr)
	}
	return string(out), err
}
