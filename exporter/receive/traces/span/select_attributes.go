package span

import (
	"strings"
)

// attributeSelector decides during decoding which attributes of one span, span event, log record
// or resource are kept. The protobuf decoder and the JSON decoder share it.
type attributeSelector struct {
	*Decoder
	attrs   attributes
	anyName bool // keep all attributes, because their names are not known in advance

	// The remaining fields apply only to the attributes of a span.
	span          *Span
	readsMessages bool
	messages      messageSummary
}

// attributeUse says what happens to the value of an attribute. The zero value skips it.
type attributeUse struct {
	keep    bool
	unpack  unpacker       // replaces a kept attribute with the fields that its text contains
	custom  []customSource // the user's own attribute names that the value provides
	message messagePart
	index   int  // position of the message that a flattened attribute belongs to
	findIDs bool // the value may be a JSON object whose members may be unread IDs
}

func (u *attributeUse) needsValue() bool {
	return u.keep || u.custom != nil || u.message != 0 || u.findIDs
}

// forSpan returns a selector for the attributes of a span. It appends them to attrs.
func (d *Decoder) forSpan(s *Span, attrs attributes) attributeSelector {
	return attributeSelector{
		Decoder: d, attrs: attrs, anyName: s.scope == logfireFeedback, span: s, readsMessages: d.AlwaysReadMessages || s.OptedIn(),
	}
}

// selectName names the attribute a if this package uses it, and returns how its value is used.
func (sel *attributeSelector) selectName(a *attribute, name []byte) (use attributeUse) {
	if sel.custom != nil {
		use.custom = sel.custom[string(name)]
	}
	if sel.readsMessages {
		use.message, use.index = messagePartOf(name)
	} else if sel.span != nil && recordsResponse(name) {
		sel.messages.hasReply = true // without chats, this only keeps a stop from counting as a timeout, so the name is enough
	}
	// Only chat metrics need IDs, and they also decide whether messages are read.
	if sel.span != nil {
		isContainer := sel.readsMessages && mayHoldIDs(name)
		use.findIDs = isContainer || string(name) == "metadata"
	}
	switch known := keptAttributes[string(name)]; {
	case known != nil:
		a.name = known.name
		a.fields = known.fields
		a.sharedName = true
		use.keep = true
		use.unpack = known.unpack
	case sel.anyName || isEvaluationAttribute(name):
		a.name = strings.ToValidUTF8(string(name), "\uFFFD")
		a.fields = 0
		a.sharedName = false
		use.keep = true
	case use.findIDs:
		a.name = string(name)
	case sel.span != nil && use.custom == nil:
		sel.span.noteUnreadID("", name)
	}
	return use
}

// add uses the value of an attribute as selectName has decided.
func (sel *attributeSelector) add(a attribute, use attributeUse) {
	for _, source := range use.custom {
		sel.addCustom(source, a)
	}
	if use.message != 0 {
		sel.messages.add(use.message, use.index, a.text)
	}
	if use.findIDs {
		sel.span.noteUnreadMembers(a.name, a.text)
	}
	switch {
	case !use.keep || a.isList:
	case use.unpack != nil && a.kind == isText:
		use.unpack(a.text, &sel.attrs)
	default:
		sel.attrs.keep(a)
	}
}

// finish returns the selected attributes.
func (sel *attributeSelector) finish() attributes {
	sel.messages.appendTo(&sel.attrs)
	return sel.attrs
}
