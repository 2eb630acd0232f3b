package manual

import (
	_ "embed"
	"slices"
	"strings"
	"text/template"
)

var (
	//go:embed completion.bash.tmpl
	bashTemplate string
	//go:embed completion.zsh.tmpl
	zshTemplate string
)

// BashCompletion returns a bash script that completes commands, flags and the values of flags.
func (m *Manual) BashCompletion() string { return m.completion(bashTemplate) }

// ZshCompletion returns a zsh completion function for commands, flags and the values of flags.
func (m *Manual) ZshCompletion() string { return m.completion(zshTemplate) }

// completionContext describes what can follow a sequence of command words.
type completionContext struct {
	Path     string // the command words that were typed so far
	Commands []candidate
	Flags    []candidate
}

// candidate is a command word or a flag.
type candidate struct {
	Word        string // ends with "=" if the flag takes a value
	Description string
	Choices     []string // the accepted values of a flag, if they are known
}

func (m *Manual) completion(text string) string {
	var b strings.Builder
	funcs := template.FuncMap{
		"join":       strings.Join,
		"takesValue": func(c candidate) bool { return strings.HasSuffix(c.Word, "=") },
		"zshQuote":   strings.NewReplacer(`\`, `\\`, "'", `'\''`, "[", `\[`, "]", `\]`, ":", `\:`).Replace,
	}
	data := map[string]any{"Name": m.App.Name, "Contexts": m.completionContexts()}
	if err := template.Must(template.New("").Funcs(funcs).Parse(text)).Execute(&b, data); err != nil {
		panic("BUG: " + err.Error())
	}
	return b.String()
}

// completionContexts returns a context for the program and for each of its commands.
func (m *Manual) completionContexts() []*completionContext {
	var contexts []*completionContext
	at := func(path string) *completionContext {
		i := slices.IndexFunc(contexts, func(c *completionContext) bool { return c.Path == path })
		if i < 0 {
			i = len(contexts)
			contexts = append(contexts, &completionContext{Path: path, Flags: flagCandidates(m.globalFlags())})
		}
		return contexts[i]
	}
	root := at("")
	for _, c := range m.allCommands() {
		first, second, nested := strings.Cut(c.FullCommand, " ")
		if !slices.ContainsFunc(root.Commands, func(c candidate) bool { return c.Word == first }) {
			root.Commands = append(root.Commands, candidate{Word: first, Description: summary(m.App.GetCommand(first).Model().Help)})
		}
		if nested {
			parent := at(first)
			parent.Commands = append(parent.Commands, candidate{Word: second, Description: summary(c.Help)})
		}
		own := at(c.FullCommand)
		own.Flags = append(flagCandidates(c.flags), own.Flags...)
		if c.Default {
			root.Flags = own.Flags
		}
	}
	return contexts
}

func flagCandidates(flags []flag) []candidate {
	var list []candidate
	for _, f := range flags {
		sentence, _, _ := strings.Cut(f.Help, ". ")
		c := candidate{Word: "--" + f.Name, Description: strings.TrimSuffix(sentence, "."), Choices: f.choices}
		switch {
		case f.enabledByDefault():
			c.Word = "--no-" + f.Name
			c.Description = "Disable --" + f.Name
		case !f.IsBoolFlag():
			c.Word += "="
		}
		list = append(list, c)
	}
	return list
}
