// Package exports holds the rules for the exports of particular products. All other rules of the chat log reader are general.
//
// The rules are frozen. Users can override them, and describe other exports, with --column and --role.
package exports

// Export describes how a product's export differs from what the general rules assume. Role values and kinds are written in lower case
// and without punctuation.
type Export struct {
	Name string

	// HasColumns identifies the export. The next three rules apply only to a table with all of these columns.
	HasColumns []string
	// Columns acts like the flag --column. For the fallback and the segment, an empty name only says that the product's own keys do not
	// have that meaning, because users also add such columns to an export.
	Columns map[string]string
	// Messages lists, for a column, the only values that messages have in it.
	Messages map[string][]string
	// Notices lists, for a column, the values that messages never have in it.
	Notices map[string][]string

	// Roles acts like the flag --role.
	Roles []Roles

	// The remaining rules apply to every table, because users also export only some columns of a product's database.

	Steps        string   // role values that stand for internal steps, separated by spaces
	StepKinds    string   // kinds of rows that stand for internal steps, separated by spaces
	ButtonPrefix string   // the start of a kind that stands for a pressed button
	Opening      *Opening // where a chat keeps its first message, if not in the list of messages
}

// Roles assigns roles to the values of a role column that meets all conditions.
type Roles struct {
	Column string   // the name of the column, in lower case and without punctuation; empty for any name
	Has    []string // values that occur in the column
	Lacks  []string // values that do not occur in the column

	Values map[string]string // the key "*" stands for all other values
}

// Opening describes a first message that is stored in the chat itself.
type Opening struct {
	Keys      []string // the keys that the message can have in the chat
	AuthorKey string   // a key of the message
	ListKey   string   // the key of the other messages in the chat
	TimeKey   string   // the key of the chat's time, which the message lacks
	KindKey   string   // the key of the kind, which the message lacks too
	Kind      string
}

// Known lists the exports that need rules of their own. The reference on chat logs has the same list.
var Known = []Export{
	{
		Name:       "Bot Framework",
		HasColumns: []string{"type", "channelId", "conversation.id", "from.id"},
		Messages:   map[string][]string{"type": {"message"}},
	},
	{
		Name:  "Chainlit",
		Steps: "run llm embedding rerank",
	},
	{
		Name:       "ChatGPT",
		HasColumns: []string{"author.role", "content.content_type", "recipient"},
		Messages:   map[string][]string{"recipient": {"all"}}, // every other recipient is a tool
		StepKinds:  "usereditablecontext modeleditablecontext reasoningrecap",
	},
	{
		Name:       "Chatwoot",
		HasColumns: []string{"inbox_id", "message_type"},
		Notices:    map[string][]string{"message_type": {"2"}}, // an activity, such as an assignment
		Roles: []Roles{
			{Has: []string{"contact", "agentbot"}, Values: map[string]string{"user": "operator"}},
			{Has: []string{"contact"}, Column: "sendertype", Values: map[string]string{"user": "operator"}},
		},
	},
	{
		Name:       "Copilot Studio",
		HasColumns: []string{"type", "from.role", "valueType"},
		Columns:    map[string]string{"fallback": "", "segment": ""},
		Messages:   map[string][]string{"type": {"message"}},
		Roles:      []Roles{{Column: "fromrole", Has: []string{"0", "1"}, Values: map[string]string{"0": "bot", "1": "user"}}},
	},
	{
		Name:       "Flowise",
		HasColumns: []string{"chatflowid", "chatId"},
		Columns:    map[string]string{"chat": "chatId"}, // sessionId identifies the memory of the bot
	},
	{
		Name: "Intercom",
		Opening: &Opening{
			Keys: []string{"source", "conversation_message"}, AuthorKey: "author", ListKey: "conversation_parts",
			TimeKey: "created_at", KindKey: "part_type", Kind: "comment",
		},
		StepKinds: "noteandreopen",
	},
	{
		Name: "Rasa",
		Steps: "action slot sessionstarted sessionended rewind restart undo export followup pause resume reminder cancelreminder form " +
			"formvalidation activeloop loopinterrupted resetslots userfeaturization entities actionexecutionrejected stack " +
			"flowstarted flowinterrupted flowresumed flowcompleted flowcancelled routingsessionended",
	},
	{
		Name:       "Slack",
		HasColumns: []string{"type", "ts", "user", "bot_id", "client_msg_id"},
		Columns:    map[string]string{"role": "bot_id", "user": ""}, // a bot has a user ID of its own, and does not name its recipient
		Roles:      []Roles{{Column: "botid", Values: map[string]string{"": "user", "*": "bot"}}},
		StepKinds:  "channeltopic channelpurpose channelname channelarchive botadd botremove pinneditem",
	},
	{
		Name:       "Telegram",
		HasColumns: []string{"type", "from_id", "actor_id"},
		Messages:   map[string][]string{"type": {"message"}},
	},
	{
		Name: "Voiceflow",
		Roles: []Roles{{
			Has:    []string{"trace"},
			Lacks:  []string{"user"},
			Values: map[string]string{"action": "user", "trace": "bot", "end": "skip"},
		}},
		StepKinds:    "launch block flow path goto end noreply",
		ButtonPrefix: "path-",
	},
	{
		Name:      "Zendesk Chat",
		StepKinds: "chatmemberjoin chatmemberleave chatcomment chatrating chatrequestrating chattag",
	},
}
