# BENTO LINT DISABLE, because the linter does not allow the second input, which --set input.type=stdin selects.
#
# Reads your own JSON events from NATS, and publishes them to NATS in the format of bot-exporter.
# Edit the table below, set NATS_URL and BRIDGE_STREAM, and run: bento -c nats.yaml
# For setup instructions, see deploy/bridges/nats/README.md.

processor_resources:
  - label: table
    mapping: |
      map table {
        let json = this.json
        let subject = this.subject.split(".")

        # START OF THE TABLE. $json is your message, and $subject.0 is the first token of its subject.
        root.name = $json.event
        root.fields = {
          "bot": $json.bot,
          "channel": "web",
          "chat": $json.conversation_id,
          "user": $json.user_id,
          "time": $json.timestamp,
        }
        root.events = match root.name {
          "conversation_started" => {"type": "chat.started"},
          "user_message" => {"type": "message.user"},
          "bot_message" => {"type": "message.bot", "fallback": $json.fallback},
          "agent_message" => {"type": "message.operator"},
          "escalated" => {"type": "handover.requested"},
          "agent_joined" => {"type": "handover.accepted"},
          "thumbs" => {"type": "feedback.given", "rating": $json.value, "message": $json.message_id},
          "survey_answered" => {"type": "csat.submitted", "score": $json.stars},
          "conversation_ended" => {"type": "chat.ended"},
          "typing" => [], # ignored
        }
        # END OF THE TABLE. You do not need to edit anything below.
      }
      map redact {
        # Error messages show values in quotes or parentheses, and these values can contain message text.
        root = this.re_replace_all("failed assignment \\(line \\d+\\): ", "").re_replace_all("(?s) *[(\"].*", "")
      }
      root = this.without("json")
      root.row = if this.json.type() == "object" {
        this.apply("table").catch(err -> {"error": "the table failed: " + err.apply("redact")})
      } else {
        {"error": "the message is not a JSON object"}
      }

http:
  enabled: false

input:
  type: nats_jetstream
  # Bind to an existing consumer. If Bento created the consumer, it could delete it on shutdown and lose its position.
  nats_jetstream:
    urls: ["${NATS_URL}"]
    stream: ${BRIDGE_STREAM:unset}
    durable: bot-bridge
    bind: true
  # Reads the output of "nats sub --dump=-". Never use Bento's own "nats" input, because it answers requests with "+ACK".
  stdin:
    scanner:
      lines: {custom_delimiter: "\0", omit_empty: true, max_buffer_size: 100000000}

pipeline:
  threads: 1
  processors:
    - label: unwrap
      mapping: |
        map parse {
          root = this.parse_json(use_number: true).catch(null) # use_number keeps 64-bit IDs exact
        }
        map from_dump {
          # The reply subject of a stored message ends with STREAM_SEQUENCE.CONSUMER_SEQUENCE.TIMESTAMP.PENDING.
          let ack = this.Reply.re_find_object("^\\$JS\\.ACK\\..*\\.(?P<sequence>\\d+)\\.\\d+\\.(?P<stored>\\d{19})\\.")
          # Messages from streams with interest or work queue retention have headers instead.
          root.sequence = $ack.sequence | this.Header."Nats-Sequence".0
          root.stored = $ack.stored | this.Header."Nats-Time-Stamp".0.ts_unix_nano().string().catch(null)
          root.subject = this.Subject
          root.json = this.Data.or("").decode("base64").apply("parse")
        }
        let json = content().apply("parse")
        let message = match {
          @nats_subject != null => {
            "subject": @nats_subject, "sequence": @nats_sequence_stream, "stored": @nats_timestamp_unix_nano, "json": $json,
          },
          ["Subject", "Reply", "Data"].all(key -> $json.exists(key)) => $json.apply("from_dump").catch({"subject": ""}),
          _ => {"subject": "", "json": $json},
        }
        root = $message
        # A redelivered message gets the same ID. The timestamp tells apart the messages of a recreated stream.
        root.id = [$message.sequence, $message.stored].join("-").catch(uuid_v4())
    - label: filter
      mapping: |
        # Translating the bridge's own events or their acknowledgments would cause a loop. Ticks and spans are not JSON.
        let ours = this.subject.re_match("^bot\\.(events|events_spans|spans|p)\\b") && (this.json == null || this.json.specversion != null)
        let system = this.subject.re_match("^(_INBOX|\\$)")
        root = if $ours || $system { deleted() }
    - try:
        - label: cutoff
          mapping: |
            let before = env("BRIDGE_BEFORE")
            root = if $before != null && this.stored.int64() >= $before.ts_unix_nano() { deleted() }
        - resource: table
        - label: translate
          mapping: |
            map unix_time {
              # Divide milliseconds, microseconds and nanoseconds down to seconds, and round to whole microseconds.
              root = if this > 100000000000 { (this / 1000).apply("unix_time") } else { this.ts_round(1000) }
            }
            map time {
              let text = this.string().replace_all(" ", "T")
              let time = match {
                $text.re_match("^[0-9.]+([eE]\\+?\\d+)?$") => $text.number().apply("unix_time"),
                $text.re_match("[+-]\\d{4}$") => $text.ts_parse("2006-01-02T15:04:05Z0700"),
                $text.re_match("(Z|[+-]\\d\\d:\\d\\d)$") => $text.ts_parse("2006-01-02T15:04:05Z07:00"),
                _ => $text.ts_parse("2006-01-02T15:04:05"),
              }
              root = $time.ts_format(tz: "UTC")
            }
            map number {
              root = this.string().parse_json().number() # JSON excludes NaN and infinity
            }
            map rating {
              let word = this.string().lowercase()
              root = match {
                ["positive", "up", "thumbs_up", "like", "true", "1"].contains($word) => "positive",
                ["negative", "down", "thumbs_down", "dislike", "false", "-1"].contains($word) => "negative",
                ["neutral", "none"].contains($word) => $word,
                _ => throw("unknown rating"),
              }
            }
            map field {
              root = match {
                this.key == "agent" => this.value.with("id", "name", "kind").map_each(f -> f.apply("field")),
                this.value == null => null,
                ["object", "array"].contains(this.value.type()) => throw("nested values can contain message text"),
                this.key == "time" => this.value.apply("time"),
                this.key == "rating" => this.value.apply("rating"),
                this.key.re_match("^(score|scale|cost|duration|time_to_first_chunk|.*_tokens)$") => this.value.apply("number"),
                this.key.re_match("^(resolved|transferred|fallback|reviewable|proactive|operator)$") => this.value.bool(),
                _ => this.value.string(),
              }
            }
            map event {
              let present = this.fields.filter(f -> f.value != null && f.value.string() != "")
              let fields = $present.map_each(f -> f.apply("field").catch(throw(f.key + " has the wrong type or format")))
              # The bot's own IDs may be unique only within a chat or an event type.
              let id = if $fields.id != null { [$fields.bot, $fields.chat, $fields.type, $fields.id].string() } else { this.id }
              root.id = $id + "-" + this.index.string()
              root.source = "/nats"
              root.type = "bot." + $fields.type
              root.time = $fields.time | if this.stored != null { this.stored.apply("time") } else { null }
              root.data = $fields.without("id", "type", "time")
              # Without the ID of the rated message, each rating counts separately.
              root.data.message = if $fields.type == "feedback.given" { $fields.message | root.id }
            }
            # Show the name of an unknown event only if it looks like an identifier instead of message text.
            let name = if this.row.name.string().re_match("^[\\w.:/-]{1,64}$") { this.row.name.string() } else { "(hidden)" }
            root = match {
              this.row.error != null => throw(this.row.error),
              this.row.name == null => throw("the message has no event name; check root.name in the table"),
              this.row.events == null => throw("unknown event " + $name + "; add it to the table"),
              _ => [this.row.events].flatten().enumerated().map_each(e -> {
                "id": this.id, "stored": this.stored, "index": e.index, "fields": this.row.fields.assign(e.value),
              }.apply("event")).catch(err -> throw("event " + $name + ": " + err.split(": ").index(-1))),
            }

        # The rest of this file is the same in every bridge, except for the bridge's name.
        - unarchive: {format: json_array}
        - mapping: |
            map id {
              root = if this.bytes().length() > 128 { this.hash("sha256").encode("hex") } else { this }
            }
            map event {
              root = this.filter(f -> f.value != null)
              root.specversion = "1.0"
              root.id = this.id.not_null().string().apply("id")
              root.data = this.data.filter(f -> f.value != null).map_each(f -> if ["chat", "user", "message"].contains(f.key) { f.value.string().apply("id") } else { f.value })
            }
            map token {
              root = if this == "" { "_" } else { this.re_replace_all("[^A-Za-z0-9_-]", "_").slice(0, 128) }
            }
            let event = this.apply("event").catch(throw("invalid event: expected an id and a data object"))
            root = if $event.format_json(no_indent: true).length() > 65536 { throw("invalid event: larger than 64 KiB") } else { $event }
            # The subject ends with a hash of the user ID, so that all events of a user go to the same partition.
            # Events without a user or chat share 256 subjects, because NATS keeps every subject in memory.
            let digits = if ($event.data.user | $event.data.chat) == null { 2 } else { 16 }
            let person = ($event.data.user | $event.data.chat | $event.id).string().hash("sha256").encode("hex").slice(0, $digits)
            meta subject = ["bot.events", $event.data.bot.or("").string().apply("token"), $event.data.channel.or("").string().apply("token"), $person].join(".")
    - catch: # store untranslatable input as a dead letter, without its content; the exporter counts it as rejected
        - mapping: |
            let id = content().hash("sha256").encode("hex")
            root = {"specversion": "1.0", "id": $id, "source": "/nats", "type": "bot.dead_letter", "data": {"error": error()}}
            meta subject = "bot.events.dead.nats." + $id.slice(0, 2)

output:
  nats_jetstream:
    urls: ["${NATS_URL}"]
    subject: ${! @subject }
    headers:
      Content-Type: application/cloudevents+json
      Nats-Msg-Id: ${! json("source") } ${! json("id") }
    max_in_flight: 1 # publish one event at a time, to preserve their order
