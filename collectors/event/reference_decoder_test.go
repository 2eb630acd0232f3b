package event

import (
	"cmp"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"math/big"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// oracle is a slow but simple reference decoder that tests compare with the real decoder. It
// follows the rules in the package comment, and shares only the field table with the real decoder.
// The verdict result is the expected error text, or "" for a valid event.
func oracle(header map[string][]string, payload []byte) (e Event, verdict string) {
	if len(payload) > 65536 {
		return e, "too_large"
	}
	attr, mode := oracleHeader(header)
	wellFormed := json.Unmarshal(payload, new(jsontext.Value)) == nil && oracleDepth(payload) <= 64
	if !wellFormed && (mode != "binary" || len(payload) > 0) {
		return e, "malformed"
	}
	data := jsontext.Value(payload)
	if mode != "binary" {
		attr = nil
		if json.Unmarshal(payload, &attr) != nil || attr == nil || mode == "batch" {
			return e, "not_cloudevent"
		}
		data = attr["data"]
	}
	if len(data) > 0 && data.Kind() == 'n' {
		data = nil
	}
	unpackable := true
	if len(data) == 0 && mode == "structured" && oracleIsJSON(attr["datacontenttype"]) {
		data, unpackable = oracleDecodeBase64(attr["data_base64"])
	}
	if v, ok := oracleString(attr["specversion"]); !ok || v != "1.0" {
		return e, "not_cloudevent: specversion"
	}
	o := &fieldReader{object: attr}
	o.name(&e.ID, "id", true)
	o.name(&e.Source, "source", true)
	typ := o.text("type", true)
	if o.verdict == "" {
		kind, found := strings.CutPrefix(typ, "bot.")
		e.Kind = Kind(slices.Index(kindNamesInOrder(), kind) + 1)
		if !found || e.Kind == None {
			o.verdict = "unknown_type: type"
		}
	}
	if s := o.text("time", false); s != "" {
		if e.Time, e.HasTime = oracleTime(s); !e.HasTime {
			o.fail("invalid_value", "time")
		}
	}
	if mode == "structured" {
		o.text("data_base64", false)
	}
	if !unpackable {
		o.fail("invalid_value", "data_base64")
	}
	if len(data) == 0 {
		o.fail("missing_field", "data")
	} else if data.Kind() != '{' {
		o.fail("invalid_value", "data")
	}
	if o.verdict != "" {
		return e, o.verdict
	}
	d := &fieldReader{path: "data."}
	if err := json.Unmarshal(data, &d.object); err != nil {
		panic(err)
	}
	oracleData(d, &e)
	return e, d.verdict
}

// oracleData decodes the data fields of e's kind. It takes the list of fields from the field table,
// but implements the rules for each type independently.
func oracleData(d *fieldReader, e *Event) {
	d.fields("data", e)
	e.Error = ErrorType(e.Error)
	switch {
	case e.Kind == EvaluationGiven && e.Label == "" && !e.HasGrade:
		d.fail("missing_field", "label")
	case e.Kind == CSATSubmitted && e.Score > e.Scale:
		d.fail("invalid_value", "score")
	}
}

func (o *fieldReader) fields(in string, e *Event) {
	for _, f := range Fields() {
		if f.In == in && f.On(e.Kind) {
			o.field(&f, f.Required(e.Kind), e)
		}
	}
}

func (o *fieldReader) field(f *Field, required bool, e *Event) {
	switch f.Type {
	case TypeName:
		o.name(f.text(e), f.Name, required)
	case TypeText:
		*f.text(e) = o.normalizedText(f.Name, required)
	case TypeLenient:
		*f.text(e) = o.lenientText(f.Name)
	case TypeBool:
		*f.flag(e) = o.bool(f.Name)
		if f.present != nil {
			v, _ := o.get(f.Name)
			*f.present(e) = string(v) == "false"
		}
	case TypeChoice:
		*f.code(e) = o.choice(f, required)
	case TypeScore:
		*f.code(e) = o.integer(f.Name, required, 1, 0)
	case TypeScale:
		*f.code(e) = o.integer(f.Name, required, 2, 5)
	case TypeTokens:
		if given, exact := o.number(f.count(e), f.Name, 1, 1<<53); given && !exact {
			o.fail("invalid_value", f.Name)
		}
	case TypeSeconds, TypeCost, TypeGrade:
		most := map[Type]int64{TypeSeconds: 1e6, TypeCost: 1e9, TypeGrade: 1}[f.Type]
		if given, _ := o.number(f.count(e), f.Name, 1e9, most); f.present != nil {
			*f.present(e) = given
		}
	case TypeCurrency:
		currency := cmp.Or(o.text(f.Name, required), "USD")
		if !regexp.MustCompile(`^[A-Z]{3}$`).MatchString(currency) {
			o.fail("invalid_value", f.Name)
		}
		*f.text(e) = currency
	case TypeObject:
		o.agent(e, required)
	default:
		panic("BUG: the oracle reads no field of the type of " + f.Path())
	}
}

// fieldReader reads the fields of one object and records the first error.
type fieldReader struct {
	object  map[string]jsontext.Value
	path    string
	verdict string
}

func (o *fieldReader) fail(reason, name string) {
	if o.verdict == "" {
		o.verdict = reason + ": " + o.path + name
	}
}

// get returns the value of a field, treating null as absent.
func (o *fieldReader) get(name string) (v jsontext.Value, found bool) {
	v, found = o.object[name]
	return v, found && string(v) != "null"
}

func (o *fieldReader) text(name string, required bool) string {
	v, found := o.get(name)
	s, ok := oracleString(v)
	switch {
	case required && (!found || ok && s == ""):
		o.fail("missing_field", name)
	case found && !ok:
		o.fail("invalid_value", name)
	}
	return s
}

// normalizedText reads a string and normalizes its whitespace.
func (o *fieldReader) normalizedText(name string, required bool) string {
	s := o.text(name, required)
	if s != "" {
		if s = strings.Trim(whitespaceRun.ReplaceAllString(s, " "), " "); s == "" && required {
			o.fail("missing_field", name)
		}
	}
	return s
}

// lenientText reads a string or the text of a number, and ignores values of all other types.
func (o *fieldReader) lenientText(name string) string {
	switch v, _ := o.get(name); v.Kind() {
	case '"':
		return o.normalizedText(name, false)
	case '0':
		return string(v)
	}
	return ""
}

func (o *fieldReader) name(to *string, name string, required bool) {
	if len(o.text(name, required)) > 128 {
		o.fail("invalid_value", name)
	}
	*to = o.normalizedText(name, required)
}

func (o *fieldReader) bool(name string) bool {
	v, found := o.get(name)
	if found && string(v) != "true" && string(v) != "false" {
		o.fail("invalid_value", name)
	}
	return string(v) == "true"
}

// integer reads an integer field that must be between the given minimum and 100. If the field is
// absent, it returns the default value def.
func (o *fieldReader) integer(name string, required bool, least, def uint64) uint8 {
	n := def
	switch given, exact := o.number(&n, name, 1, 100); {
	case !given && required:
		o.fail("missing_field", name)
	case given && (!exact || n < least):
		o.fail("invalid_value", name)
	}
	return uint8(n)
}

// number reads a numeric field and stores it in *to as a fixed-point integer, rounded half up. The
// last two arguments are the scale factor, such as 1e9 for billionths, and the largest valid
// number. The results report whether the field is present and whether it needed no rounding.
func (o *fieldReader) number(to *uint64, name string, parts, most int64) (given, exact bool) {
	v, found := o.get(name)
	if !found {
		return false, false
	}
	// Handle the exponent separately, because big.Rat would expand a huge exponent in full.
	mantissa, exponent, _ := strings.Cut(strings.ToLower(string(v)), "e")
	n, err := strconv.Atoi(cmp.Or(exponent, "0"))
	r, ok := new(big.Rat).SetString(mantissa)
	if v.Kind() != '0' || !ok {
		o.fail("invalid_value", name)
		return true, false
	}
	if r.Sign() == 0 {
		*to = 0
		return true, true
	}
	if err != nil || n > 1e5 || n < -1e5 { // with a huge exponent, only a tiny positive number such as 1e-999999 is in range
		if n > 0 || r.Sign() < 0 {
			o.fail("invalid_value", name)
		}
		return true, false
	}
	ten := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(max(n, -n))), nil)
	if n >= 0 {
		r.Mul(r, new(big.Rat).SetInt(ten))
	} else {
		r.Quo(r, new(big.Rat).SetInt(ten))
	}
	if r.Sign() < 0 || r.Cmp(big.NewRat(most, 1)) > 0 {
		o.fail("invalid_value", name)
		return true, false
	}
	r.Mul(r, big.NewRat(parts, 1))
	exact = r.IsInt()
	r.Add(r, big.NewRat(1, 2))
	*to = new(big.Int).Quo(r.Num(), r.Denom()).Uint64()
	return true, exact
}

// choice returns the 1-based index of the field's value in f.Values.
func (o *fieldReader) choice(f *Field, required bool) uint8 {
	v, found := o.get(f.Name)
	s, ok := oracleString(v)
	if !found || ok && s == "" {
		if required {
			o.fail("missing_field", f.Name)
		}
		return f.Default
	}
	i := slices.Index(f.Values, s) + 1
	if i == 0 {
		o.fail("invalid_value", f.Name)
	}
	return uint8(i)
}

func (o *fieldReader) agent(e *Event, required bool) {
	v, found := o.get("agent")
	if !found {
		if required {
			o.fail("missing_field", "agent")
		}
		return
	}
	a := &fieldReader{path: o.path + "agent."}
	if json.Unmarshal(v, &a.object) != nil || a.object == nil {
		o.fail("invalid_value", "agent")
		return
	}
	a.fields("data.agent", e)
	if o.verdict == "" {
		o.verdict = a.verdict
	}
}

// oracleIsJSON reports whether the datacontenttype v implies JSON.
func oracleIsJSON(v jsontext.Value) bool {
	s, ok := oracleString(v)
	return len(v) == 0 || string(v) == "null" || ok && (s == "" || jsonMedia.MatchString(s))
}

// oracleDecodeBase64 decodes the data_base64 value v. It returns no data if v is absent or is not a
// string.
func oracleDecodeBase64(v jsontext.Value) (data jsontext.Value, ok bool) {
	s, isString := oracleString(v)
	if !isString || s == "" {
		return nil, true
	}
	b, err := base64.StdEncoding.DecodeString(s)
	if err != nil || strings.ContainsAny(s, "\r\n") || json.Unmarshal(b, new(jsontext.Value)) != nil || oracleDepth(b) > 64 {
		return nil, false
	}
	if data = b; data.Kind() == 'n' {
		return nil, true
	}
	return data, true
}

func oracleString(v jsontext.Value) (s string, ok bool) {
	if v.Kind() != '"' {
		return "", false
	}
	return s, json.Unmarshal(v, &s) == nil
}

var (
	whitespaceRun = regexp.MustCompile(`[\p{Z}\p{Cc}]+`)
	jsonMedia     = regexp.MustCompile(`^[^;]*[/+][Jj][Ss][Oo][Nn][ \t]*(;|$)`)
	jsonString    = regexp.MustCompile(`"(\\.|[^"\\])*"`)
	dateTime      = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[Tt](\d\d:\d\d):(\d\d)(\.\d+)?([Zz]|[+-]\d\d:\d\d)$`)
)

func oracleDepth(payload []byte) (deepest int) {
	depth := 0
	for _, c := range jsonString.ReplaceAll(payload, nil) {
		switch c {
		case '{', '[':
			depth++
			deepest = max(deepest, depth)
		case '}', ']':
			depth--
		}
	}
	return deepest
}

func oracleTime(s string) (int64, bool) {
	m := dateTime.FindStringSubmatch(s)
	if m == nil {
		return 0, false
	}
	leap := m[3] == "60"
	if leap {
		m[3] = "59"
	}
	t, err := time.Parse(time.RFC3339, m[1]+"T"+m[2]+":"+m[3]+strings.ToUpper(m[5]))
	if err != nil || len(m[5]) == 6 && (m[5][1:3] > "23" || m[5][4:] > "59") {
		return 0, false
	}
	if leap {
		t = t.Add(time.Second)
	}
	if m[4] != "" {
		nanos, _ := strconv.Atoi((m[4][1:] + "000000000")[:9])
		t = t.Add(time.Duration(nanos))
	}
	least, most := time.Unix(0, -1<<63), time.Unix(0, 1<<63-1)
	if t.Before(least) {
		t = least
	} else if t.After(most) {
		t = most
	}
	return t.UnixNano(), true
}

// oracleKind returns the Reject.Kind that the decoder should report for a message. The verdict
// argument is the message's error text.
func oracleKind(header map[string][]string, payload []byte, verdict string) Kind {
	if !strings.HasPrefix(verdict, "missing_field") && !strings.HasPrefix(verdict, "invalid_value") {
		return None
	}
	attr, mode := oracleHeader(header)
	if mode != "binary" && json.Unmarshal(payload, &attr) != nil {
		return None
	}
	typ, _ := oracleString(attr["type"])
	name, found := strings.CutPrefix(typ, "bot.")
	if !found {
		return None
	}
	return Kind(slices.Index(kindNamesInOrder(), name) + 1)
}

// oracleHeader returns the content mode and, in binary mode, the attributes as JSON strings.
func oracleHeader(header map[string][]string) (attr map[string]jsontext.Value, mode string) {
	values := map[string]string{}
	for _, key := range slices.Sorted(func(yield func(string) bool) {
		for k := range header {
			if !yield(k) {
				return
			}
		}
	}) {
		if len(header[key]) > 0 {
			values[strings.ToLower(key)] = strings.Trim(header[key][0], " \t")
		}
	}
	media := strings.ToLower(values["content-type"])
	switch {
	case strings.HasPrefix(media, "application/cloudevents-batch"):
		return nil, "batch"
	case strings.HasPrefix(media, "application/cloudevents"):
		return nil, "structured"
	}
	if _, ok := values["ce-specversion"]; !ok {
		return nil, "structured"
	}
	attr = map[string]jsontext.Value{}
	for key, v := range values {
		name, found := strings.CutPrefix(key, "ce-")
		if !found {
			continue
		}
		if len(v) > 1 && v[0] == '"' && v[len(v)-1] == '"' {
			v = regexp.MustCompile(`(?s)\\(.)`).ReplaceAllString(v[1:len(v)-1], "$1")
		}
		if u, err := url.PathUnescape(v); err == nil && utf8.ValidString(u) {
			v = u
		}
		attr[name] = jsontext.Value("[]") // invalid UTF-8 counts as a value of the wrong type
		if q, err := jsontext.AppendQuote(nil, v); err == nil {
			attr[name] = q
		}
	}
	return attr, "binary"
}
