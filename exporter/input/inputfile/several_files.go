package inputfile

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// maxArguments is a number of file names that safely fits the system's limit on the length of a command.
const maxArguments = 2000

// dataExtension matches the end of a file name that suggests events or a chat log.
var dataExtension = regexp.MustCompile(`(?i)\.(csv|tsv|json|jsonl|ndjson|transcript)(\.gz|\.zst)?$`)

// fileSet is an export that consists of several files. A command reads only one input, so the error for such an export shows how to
// combine its files in a shell.
type fileSet struct {
	names []string
	words string // shell words that expand to the files
	utf16 bool
}

// printCommand returns a shell command that prints the files. Unlike cat, it separates files that lack a final newline.
func (s fileSet) printCommand() string {
	var printFile string
	switch {
	case s.hasExtension(".zst"):
		printFile = "zstd -dcf"
	case s.hasExtension(".gz"):
		printFile = "gzip -dcf"
	case s.utf16:
		printFile = "iconv -f UTF-16 -t UTF-8"
	case len(s.names) > maxArguments:
		printFile = "cat"
	default:
		return "awk 1 " + s.words
	}
	return fmt.Sprintf(`for f in %s; do %s "$f"; echo; done`, s.words, printFile)
}

func (s fileSet) hasExtension(extension string) bool {
	return slices.ContainsFunc(s.names, func(name string) bool { return strings.EqualFold(filepath.Ext(name), extension) })
}

// ExplainArguments adds advice to the error for several file arguments, provided that they all name files.
func ExplainArguments(err error, names []string, commandForPipe string) error {
	set := fileSet{names: names}
	var words []string
	for _, name := range set.names {
		if !isRegular(name) || strings.ContainsFunc(name, unicode.IsControl) {
			return err
		}
		words = append(words, quotePath(name))
	}
	set.words = strings.Join(words, " ")

	// Restore the most common kind of glob, to keep the command short.
	first := set.names[0]
	dir := filepath.Dir(first)
	pattern := "*" + dataExtension.FindString(first)
	matches, _ := filepath.Glob(filepath.Join(dir, pattern)) // An invalid pattern has no matches.
	if slices.Equal(matches, set.names) && !slices.ContainsFunc(matches, isHidden) {
		set.words = quotePath(dir) + "/" + pattern
	}
	set.utf16 = isUTF16(os.DirFS(dir), filepath.Base(first))
	return fmt.Errorf("%w. To combine files that have the same columns in the same order, run:\n  %s | %s",
		err, set.printCommand(), commandForPipe)
}

// explainContainer replaces the error for a directory or a zip archive with advice. It returns any other error unchanged.
func (f *File) explainContainer(err error) error {
	if errors.Is(err, syscall.EISDIR) && f.Name != "-" {
		return f.containerError("a directory", os.DirFS(f.Name), f.Name, "")
	}
	if !errors.Is(err, textinput.ErrZipArchive) || !f.IsRegular() {
		return err
	}
	archive, zipErr := zip.OpenReader(f.Name)
	if zipErr != nil {
		return err
	}
	defer func() { _ = archive.Close() }()
	dir := unusedName(strings.TrimSuffix(filepath.Base(f.Name), filepath.Ext(f.Name)) + "-unzipped")
	// With -n, the command can be repeated without questions about existing files.
	unpack := fmt.Sprintf("unzip -qn %s -d %s && ", quotePath(f.Name), quotePath(dir))
	return f.containerError("a zip archive", archive, dir, unpack)
}

// containerError returns the error for a container whose files are in dir, once the shell text in unpack has run.
func (f *File) containerError(kind string, container fs.FS, dir, unpack string) error {
	pattern, names, total := mostCommonPattern(container)
	if total == 0 {
		const remedy = "pass a single file with events or a chat log, or save a workbook as CSV"
		return console.UnreadableError{Err: fmt.Errorf("%s is %s without CSV, TSV or JSON files; %s", f.Name, kind, remedy)}
	}
	set := fileSet{names: names, words: quotePath(filepath.Clean(dir)) + "/" + pattern, utf16: isUTF16(container, names[0])}
	goal := fmt.Sprintf("combine its %d data files, if they have the same columns in the same order", total)
	if total == 1 {
		goal = "read its only data file"
	} else if len(names) < total {
		goal = fmt.Sprintf("combine %d of its %d data files, if they have the same columns in the same order", len(names), total)
	}
	return console.UnreadableError{Err: fmt.Errorf("%s is %s; pass a single file. To %s, run:\n  %s%s | %s",
		f.Name, kind, goal, unpack, set.printCommand(), f.CommandForPipe)}
}

// mostCommonPattern returns the glob, such as */*.json, that matches the most data files. The other files usually describe the
// export, and hold no messages. It also returns the matches and the number of all data files.
func mostCommonPattern(container fs.FS) (best string, names []string, total int) {
	const maxDepth = 5 // limits the search if the directory is not an export
	matches := map[string][]string{}
	// The callback skips unreadable directories, so the walk cannot fail.
	_ = fs.WalkDir(container, ".", func(name string, entry fs.DirEntry, _ error) error {
		if name == "." {
			return nil
		}
		depth := strings.Count(name, "/")
		if entry.IsDir() && (isHidden(name) || depth >= maxDepth) {
			return fs.SkipDir
		}
		extension := dataExtension.FindString(name)
		if entry.IsDir() || isHidden(name) || extension == "" {
			return nil
		}
		total++
		pattern := strings.Repeat("*/", depth) + "*" + extension
		matches[pattern] = append(matches[pattern], name)
		if len(matches[pattern]) > len(matches[best]) {
			best = pattern
		}
		return nil
	})
	return best, matches[best], total
}

// isHidden reports whether a shell's * skips the file.
func isHidden(name string) bool { return strings.HasPrefix(filepath.Base(name), ".") }

// isUTF16 reports whether a file starts with a UTF-16 byte-order mark.
func isUTF16(container fs.FS, name string) bool {
	info, err := fs.Stat(container, name)
	if err != nil || !info.Mode().IsRegular() { // Opening a named pipe could block.
		return false
	}
	file, err := container.Open(name)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	mark, _ := io.ReadAll(io.LimitReader(file, 2))
	return string(mark) == "\xff\xfe" || string(mark) == "\xfe\xff"
}

// unusedName returns base, with a number appended if such a file exists.
func unusedName(base string) string {
	name := base
	for n := 2; ; n++ {
		if _, err := os.Lstat(name); err != nil {
			return name
		}
		name = fmt.Sprintf("%s-%d", base, n)
	}
}

// quotePath quotes a path for a shell, in a form that awk takes for neither an option nor an assignment.
func quotePath(path string) string {
	first, _, _ := strings.Cut(path, "/")
	if strings.HasPrefix(first, "-") || strings.Contains(first, "=") {
		path = "./" + path
	}
	return console.ShellQuote(path)
}
