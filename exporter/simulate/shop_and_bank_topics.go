package simulate

import "github.com/bot-exporter/bot-exporter/collectors/event"

// roleProfile holds the topics and custom events of a Role.
type roleProfile struct {
	topics          []topic
	weights         distribution // frequency of each topic
	handoverWeights distribution // frequency of each topic among chats with a handover request
	standalone      []string     // custom events that happen outside of chats
}

// topic is a user intent and the agent or workflow that serves it.
type topic struct {
	agent      event.Agent
	weight     float64
	latency    float64   // median seconds until the reply
	fallback   float64   // multiplier for Behavior.FallbackShare
	elements   []element // clickable elements in the replies
	conversion string    // custom event sent after a successful chat; empty for none
	handover   float64   // how prone the topic is to handovers; scales its weight in chats that request one
	tool       string    // tool that many replies use; empty for none
	model      *model    // model that writes the replies; nil for workflows
}

// name returns the topic's name in events.
func (t *topic) name() string { return t.agent.ID[len("wf-"):] }

// quickReply returns the topic's first quick reply, or nil if it has none.
func (t *topic) quickReply() *element {
	if len(t.elements) > 0 && t.elements[0].kind == event.QuickReply {
		return &t.elements[0]
	}
	return nil
}

type element struct {
	kind        event.Element
	title       string
	target      event.Target
	destination string
}

func workflow(id, name string) event.Agent {
	return event.Agent{ID: "wf-" + id, Name: name, Kind: event.KindWorkflow}
}

func agent(id, name string) event.Agent {
	return event.Agent{ID: "ag-" + id, Name: name, Kind: event.KindAgent}
}

func reply(title, answer string) element {
	return element{event.QuickReply, title, event.TargetAnswer, answer}
}

func link(title string, to event.Target, destination string) element {
	return element{event.Link, title, to, destination}
}

// knowledgeTool is the tool that searches the help center.
const knowledgeTool = "knowledge_base"

// operatorButton is the handover button. It is the only clickable element that requests a human
// agent.
var operatorButton = element{event.QuickReply, "Talk to an operator", event.TargetOther, "operator"}

// ticketDesk is the topic of the reply that confirms a support ticket.
var ticketDesk = topic{agent: workflow("ticket", "Support ticket"), latency: 0.5}

// roles defines the topics of each role. LLM agents are slow and often fall back. Workflows are
// fast and reliable, except that two of them use a slow tool. Some links have a query string, which
// the exporter must strip.
var roles = [...]roleProfile{
	Shop: newRole([]string{"newsletter_signup", "back_in_stock_alert"},
		topic{workflow("order-status", "Order status"), 30, 0.5, 0.4, []element{
			reply("Track my parcel", "order-tracking"), reply("It is late", "delivery-delay"),
			link("Open my orders", event.TargetURL, "https://shop.example/account/orders?utm_source=bot"),
		}, "", 0.8, "orders", nil},
		topic{agent("product-advisor", "Product advisor"), 20, 1.9, 1.3, []element{
			reply("Show me cheaper ones", "advisor-cheaper"), reply("More like this", "advisor-similar"),
			link("See the product", event.TargetURL, "https://shop.example/p/running-shoe-42?ref=bot#reviews"),
			link("Add to basket", event.TargetURL, "https://shop.example/basket"),
		}, "purchase", 0.5, "product_search", &shopAdvisor},
		topic{workflow("returns", "Returns"), 16, 0.6, 0.7, []element{
			reply("Print a label", "return-label"), reply("Where is my refund?", "refund-status"),
			link("Return policy", event.TargetURL, "https://shop.example/help/returns"),
			link("Write to us", event.TargetEmail, "returns@shop.example"),
		}, "return_registered", 1.8, "returns", nil},
		topic{agent("faq", "FAQ"), 14, 1.6, 1.8, []element{
			reply("Yes, that helped", "faq-helped"), reply("No", "faq-more"),
			link("Help center", event.TargetURL, "https://shop.example/help"),
			link("Call us", event.TargetPhone, "+44 20 7946 0117"),
		}, "", 1.2, knowledgeTool, &shopModel},
		topic{workflow("opening-hours", "Opening hours"), 8, 0.4, 0.3, []element{
			reply("Nearest store", "store-finder"),
			link("Show on the map", event.TargetOther, "geo:51.5072,-0.1276"),
		}, "", 0.1, "stores", nil},
		topic{workflow("voucher", "Voucher"), 7, 2.5, 0.9, []element{
			link("Use my voucher", event.TargetURL, "https://shop.example/checkout?code=WELCOME"),
		}, "voucher_redeemed", 1, "loyalty", nil},
		topic{agent("size-guide", "Size guide"), 4, 1.4, 1.1, []element{
			reply("Size table", "size-table"),
		}, "", 0.4, knowledgeTool, &shopModel},
		topic{event.Agent{ID: "ag-smalltalk", Kind: event.KindAgent}, 2, 1.2, 2, nil, "", 1, "", &shopModel}, // an agent without a name
	),
	Bank: newRole([]string{"branch_visit_reminder", "document_requested"},
		topic{workflow("balance", "Account balance"), 24, 0.5, 0.4, []element{
			reply("Last transactions", "transactions"), reply("Savings account", "balance-savings"),
			link("Open the app", event.TargetOther, "bankapp://accounts"),
		}, "", 0.4, "accounts", nil},
		topic{workflow("card-blocked", "Card blocked"), 18, 0.6, 0.6, []element{
			reply("Unblock my card", "card-unblock"), reply("Order a new card", "card-replacement"),
			link("Emergency line", event.TargetPhone, "+44 20 7946 0118"),
		}, "card_ordered", 2, "cards", nil},
		topic{agent("general", "General enquiries"), 16, 1.8, 1.9, []element{
			reply("Ask something else", "start"),
			link("Help center", event.TargetURL, "https://bank.example/help?channel=bot"),
		}, "", 1.2, knowledgeTool, &bankModel},
		topic{workflow("login", "Online banking login"), 14, 0.7, 1, []element{
			reply("Reset my password", "password-reset"), reply("New phone", "device-change"),
			link("Login", event.TargetURL, "https://user@bank.example/login?session=none"),
		}, "", 1.4, "identity", nil},
		topic{workflow("appointment", "Appointment"), 10, 2.8, 0.6, []element{
			reply("Tomorrow", "appointment-tomorrow"), reply("Next week", "appointment-next-week"),
			link("Find a branch", event.TargetURL, "https://bank.example/branches"),
		}, "appointment_booked", 0.6, "calendar", nil},
		topic{agent("mortgage", "Mortgage advisor"), 7, 2.2, 1.3, []element{
			reply("Calculate my rate", "mortgage-rate"),
			link("Mortgage calculator", event.TargetURL, "https://bank.example/mortgage#calculator"),
			link("Write to an advisor", event.TargetEmail, "mortgages@bank.example"),
		}, "lead_created", 1.6, "rates", &bankAdvisor},
		topic{workflow("fees", "Fees and limits"), 7, 0.5, 0.7, []element{
			reply("Transfer limit", "transfer-limit"), reply("Fees abroad", "fees-abroad"),
		}, "", 0.7, "accounts", nil},
		topic{workflow("opening-hours", "Opening hours"), 4, 0.4, 0.3, []element{
			link("Find a branch", event.TargetURL, "https://bank.example/branches"),
		}, "", 0.1, "stores", nil},
	),
}

func newRole(standalone []string, topics ...topic) roleProfile {
	r := roleProfile{topics: topics, standalone: standalone}
	for i := range topics {
		r.weights = append(r.weights, topics[i].weight)
		r.handoverWeights = append(r.handoverWeights, topics[i].weight*topics[i].handover)
	}
	r.weights = weights(r.weights...)
	r.handoverWeights = weights(r.handoverWeights...)
	return r
}
