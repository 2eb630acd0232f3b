# BENTO LINT DISABLE, because the linter does not allow settings beside the type that a section selects.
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
        let header = this.header

        # START OF THE TABLE. $json is your message, $subject.0 is the first token of its subject, and $header has its headers.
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
      root = this.without("json", "header")
      root.row = if this.json.type() == "object" {
        this.apply("table").catch(err -> {"error": "the table failed: " + err.apply("redact")})
      } else {
        {"error": "the message is not a JSON object"}
      }

http:
  enabled: false

input:
  type: read_until
  # nats_jetstream gives up after an outage of two minutes, so replace its connection whenever no messages arrive.
  read_until:
    restart_input: true
    check: "false"
    input:
      read_until:
        idle_timeout: 1m
        input:
          # Bind to an existing consumer. If Bento created the consumer, it could delete it on shutdown and lose its position.
          nats_jetstream: &source
            urls: ["${NATS_URL}"]
            stream: ${BRIDGE_STREAM:unset}
            durable: bot-bridge
            bind: true
  "nats_jetstream": *source # lets --set input.nats_jetstream.NAME=VALUE change the settings above
  # Reads the output of "nats sub --dump=-". Never use Bento's own "nats" input, because it answers requests with "+ACK".
  stdin:
    scanner:
      lines: {custom_delimiter: "\0", omit_empty: true, max_buffer_size: 100000000}

cache_resources:
  - label: warnings
    memory: {default_ttl: 1h}

pipeline:
  threads: 1
  processors:
    - label: unwrap
      mapping: |
        map from_dump {
          # The reply subject of a stored message ends with STREAM_SEQUENCE.CONSUMER_SEQUENCE.TIMESTAMP.PENDING.
          let ack = this.Reply.re_find_object("^\\$JS\\.ACK\\..*\\.(?P<sequence>\\d+)\\.\\d+\\.(?P<stored>\\d{19})\\.")
          # Messages from streams with interest or work queue retention have headers instead.
          root.sequence = $ack.sequence | this.Header."Nats-Sequence".0
          root.stored = $ack.stored | this.Header."Nats-Time-Stamp".0.ts_unix_nano().string().catch(null)
          root.subject = this.Subject
          root.header = this.Header.or({}).map_each(h -> h.value.0)
          root.body = this.Data.or("").decode("base64").string()
        }
        let body = content().string()
        let json = if @nats_subject == null { $body.parse_json().catch(null) } else { null }
        let message = match {
          @nats_subject != null => {
            "subject": @nats_subject, "sequence": @nats_sequence_stream, "stored": @nats_timestamp_unix_nano, "body": $body,
            "header": @.filter(m -> !m.key.has_prefix("nats_")),
          },
          ["Subject", "Reply", "Data"].all(key -> $json.exists(key)) => $json.apply("from_dump").catch({"subject": ""}),
          _ => {"subject": "", "body": $body},
        }
        root = $message
        # Clients differ in how they capitalize header names, so each header is also available in lowercase.
        let headers = $message.header.or({}).filter(h -> h.value != "")
        root.header = $headers.map_each_key(name -> name.lowercase()).assign($headers)
        # A redelivered message gets the same ID. The timestamp tells apart the messages of a recreated stream.
        root.id = [$message.sequence, $message.stored].join("-").catch(uuid_v4())
    - label: filter
      mapping: |
        # Translating the bridge's own events or their acknowledgments would cause a loop. Ticks and spans are not JSON.
        let ours = this.subject.re_match("^bot\\.(events|events_spans|spans|p)\\b") && this.body.parse_json().(json -> json == null || json.specversion != null).catch(true)
        let system = this.subject.re_match("^(_INBOX|\\$)")
        root = if $ours || $system { deleted() }
    - label: batches
      mapping: |
        # Each map returns a list of JSON values, in which null stands for invalid text. use_number keeps 64-bit IDs exact.
        map whole {
          # parse_json ignores everything after the first value, so a marker shows whether it has read the whole text.
          let values = ("[" + this + ", \"END\"]").parse_json(use_number: true)
          root = if $values.index(-1) == "END" { $values.slice(0, -1) } else { throw("trailing text") }
        }
        map damaged {
          # Continue at each line that starts an object, so that a broken line does not cost the lines after it.
          root = this.replace_all("\n{", "\u0000{").split("\u0000").map_each(text -> text.apply("whole").catch(
            [text.parse_json(use_number: true).catch(deleted()), null]
          )).flatten()
        }
        map sequence {
          # Put a NUL between adjacent objects or arrays. Strings are matched only to skip the brackets in them.
          let marked = this.re_replace_all("(\"(?:[^\"\\\\\\n]|\\\\.)*\")|([}\\]])\\s*([{\\[])", "$1$2\u0000$3").replace_all("\"\u0000", "\"")
          let texts = $marked.split("\u0000").filter(text -> text.trim() != "")
          root = $texts.map_each(text -> text.apply("whole").catch(text.apply("damaged"))).flatten()
        }
        let body = this.body.or("")
        let values = $body.apply("whole").catch(if $body.re_match("^\\s*[{\\[]") { $body.apply("sequence") } else { [null] })
        let message = this.without("body")
        # The first value has the ID of the message, as in earlier versions, so that it is deduplicated across an upgrade.
        root = $values.flatten().enumerated().map_each(v -> $message.assign({
          "json": v.value, "id": if v.index == 0 { $message.id } else { $message.id + "." + v.index.string() },
        }))
    - unarchive: {format: json_array}
    - try:
        - label: cutoff
          mapping: |
            let before = env("BRIDGE_BEFORE")
            root = if $before != null && this.stored.int64() >= $before.ts_unix_nano() { deleted() }
        - resource: table
        - label: events
          mapping: |
            root = this.without("row")
            # Show the name of an event only if it looks like an identifier instead of message text.
            root.name = if this.row.name.string().re_match("^[\\w.:/-]{1,64}$") { this.row.name.string() } else { "(hidden)" }
            root.events = match {
              this.row.error != null => throw(this.row.error),
              this.row.name == null => throw("the message has no event name; check root.name in the table"),
              this.row.events == null => throw("unknown event " + root.name + "; add it to the table"),
              _ => [this.row.events].flatten().filter(e -> e != null),
            }
            root.events = root.events.map_each(e -> this.row.fields.assign(e)).catch(throw("event " + root.name + ": expected fields in braces"))
        - label: times
          mapping: |
            map unix_time {
              # Divide milliseconds, microseconds and nanoseconds down to seconds, and round to whole microseconds.
              root = if this > 100000000000 { (this / 1000).apply("unix_time") } else { this.ts_round(1000) }
            }
            map text_time {
              let clock = "(?P<hour>\\d\\d?):?(?P<minute>\\d\\d)(:?(?P<second>\\d\\d([.,]\\d+)?))?"
              # A name such as CET or [Europe/Paris] can follow the offset, but an abbreviation alone is ambiguous.
              let zone = " ?(?P<zone>Z|UTC?|GMT)?((?P<hours>[+-]\\d\\d):?(?P<minutes>\\d\\d)?( [A-Z]+| [+-]\\d+)?)?(\\[.*\\]| \\(.*\\)| M=.*)*"
              let formats = [
                "(?P<year>\\d{4})[-/]?(?P<month>\\d\\d)[-/]?(?P<day>\\d\\d)[T ]" + $clock + $zone,
                "(\\w+, )?(?P<day>\\d\\d?) (?P<month>[A-Z]{3}) (?P<year>\\d{4}) " + $clock + $zone, # HTTP and email
                "\\w+ (?P<month>[A-Z]{3}) (?P<day>\\d\\d) (?P<year>\\d{4}) " + $clock + $zone, # JavaScript
                "\\w+ (?P<month>[A-Z]{3}) +(?P<day>\\d\\d?) " + $clock + $zone + " (?P<year>\\d{4})", # Java and Unix
              ]
              let text = this.string().trim().uppercase()
              let part = $formats.fold({}, f -> if f.tally == {} { $text.re_find_object("^" + f.value + "$") } else { f.tally }).filter(p -> p.value != "")
              let date = [$part.year, $part.month, $part.day, $part.hour, $part.minute, $part.second | "00"].join(" ")
              let offset = ($part.hours | "+00") + ($part.minutes | "00")
              let layout = if $part.month.length() == 3 { "2006 Jan 2 15 04 05-0700" } else { "2006 01 2 15 04 05-0700" }
              root.time = ($date + $offset).ts_parse($layout)
              root.zoneless = ($part.zone | $part.hours) == null
            }
            map time {
              let unix = this.string().re_match("^[0-9.]+([eE]\\+?\\d+)?$")
              let parsed = if $unix { {"time": this.string().number().apply("unix_time"), "zoneless": false} } else { this.apply("text_time") }
              # Placeholders such as 0 and 0001-01-01 are not times.
              root = if $parsed.time.ts_format("2006", "UTC").has_prefix("20") { $parsed } else { throw("not a time") }
            }
            map zone_offset {
              # Returns the UTC offset, in seconds, that explains why a time is this many seconds ahead of its message's
              # arrival. It allows for a delay of five minutes, and for a clock that is two minutes fast.
              let zones = range(-12, 15).concat([-9.5, -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 8.75, 9.5, 10.5, 12.75, 13.75])
              root = $zones.map_each(hours -> hours * 3600).filter(offset -> this >= offset - 300 && this <= offset + 120).index(0).catch(0)
            }
            let stored = if this.stored != null { this.stored.number().apply("unix_time") } else { null }
            let times = this.events.map_each(e -> if e.time.or("").string() == "" { {} } else { e.time.apply("time").catch({"unreadable": true}) })
            # A message from core NATS has just arrived. For a line of a file, which has no subject, the arrival is unknown.
            let arrival = $stored | if this.subject != "" { now() } else { null }
            # The newest time determines the offset for all events of a message, so that their distances stay the same.
            let zoneless = $times.filter(t -> t.zoneless == true).map_each(t -> t.time.ts_unix())
            let offset = if $arrival != null && $zoneless != [] { ($zoneless.max() - $arrival.ts_unix()).apply("zone_offset") } else { 0 }
            root = this
            root.times = $times.map_each(t -> match {
              t.time == null => $stored,
              t.zoneless && $offset != 0 => (t.time.ts_unix_micro() - $offset * 1000000).apply("unix_time"),
              _ => t.time,
            }).map_each(time -> if time != null { time.ts_format(tz: "UTC") })
            root.warning = match {
              $times.any(t -> t.unreadable == true) => "Cannot read the time of event " + this.name + "; using the time at which NATS stored it",
              $offset != 0 => "Event %s has a time without a zone that looks like local time; reading it as UTC%+g".format(this.name, $offset / 3600),
              _ => null,
            }
        - label: warn
          switch:
            - check: this.warning != null
              processors:
                - try: # the cache rejects a warning that was logged in the last hour
                    - cache: {resource: warnings, operator: add, key: '${! this.warning }', value: logged}
                    - log: {level: WARN, message: '${! this.warning }'}
                - catch: []
        - label: translate
          mapping: |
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
                this.key == "rating" => this.value.apply("rating"),
                this.key.re_match("^(score|scale|cost|duration|time_to_first_chunk|.*_tokens)$") => this.value.apply("number"),
                this.key.re_match("^(resolved|transferred|fallback|reviewable|proactive|operator)$") => this.value.bool(),
                _ => this.value.string(),
              }
            }
            map event {
              let present = this.fields.without("time").filter(f -> f.value != null && f.value.string() != "")
              let fields = $present.map_each(f -> f.apply("field").catch(throw(f.key + " has the wrong type or format")))
              # The bot's own IDs may be unique only within a chat or an event type.
              let id = if $fields.id != null { [$fields.bot, $fields.chat, $fields.type, $fields.id].string() } else { this.id }
              root.id = $id + "-" + this.index.string()
              root.source = "/nats"
              root.type = "bot." + $fields.type
              root.time = this.time
              root.botversion = $fields.botversion
              root.data = $fields.without("id", "type", "botversion")
              # Without the ID of the rated message, each rating counts separately.
              root.data.message = if $fields.type == "feedback.given" { $fields.message | root.id }
            }
            root = this.events.enumerated().map_each(e -> {
              "id": this.id, "index": e.index, "fields": e.value, "time": this.times.index(e.index),
            }.apply("event")).catch(err -> throw("event " + this.name + ": " + err.split(": ").index(-1)))

        # The steps from here through the output are the same in every bridge, except for the bridge's name and the retries in the output.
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
    # At startup, Bento copies this file without the output's unselected settings, and fails if the copy lacks their anchor.
    - noop: &nats {}

output:
  type: drop_on
  nats_jetstream: &nats
    urls: ["${NATS_URL}"]
    subject: ${! @subject }
    headers:
      Content-Type: application/cloudevents+json
      Nats-Msg-Id: ${! json("source") } ${! json("id") }
    max_in_flight: 1 # publish one event at a time, to preserve their order
  processors: [split: {}] # publish the events of a message separately, so that none overtakes a refused event
  # drop_on drops nothing without conditions, but it holds back the next event until NATS has stored the current one.
  drop_on:
    output:
      # Retry here, for example while the stream is full. A queue would redeliver a rejected message without a pause.
      retry:
        backoff: {initial_interval: 500ms, max_interval: 3s, max_elapsed_time: 0s}
        output:
          # If NATS is down for two minutes, nats_jetstream closes its connection and never opens another. The bridge then exits
          # with an error, so that systemd, Kubernetes or Docker restarts it.
          fallback:
            - nats_jetstream: *nats
            - switch:
                cases:
                  - check: '!@fallback_error.contains("nats: connection closed")'
                    output: {reject: '${! @fallback_error }'}
                  - output:
                      broker:
                        pattern: fan_out_fail_fast
                        outputs:
                          # An idle bridge notices the closed connection only at its next event, which the sender may not retry.
                          # This output reconnects and saves that event, but it gets no acknowledgment, so it cannot confirm it.
                          - nats: *nats
                          - reject: ${! @fallback_error }
                            processors:
                              - log: {level: ERROR, message: Lost the connection to NATS; exiting so that the bridge is restarted}
                              - sleep: {duration: 2s}
                              # Bento has no processor that exits. In a container, it is PID 1, which only the second signal ends.
                              - command: {name: /bin/sh, args_mapping: 'root = ["-c", "kill -KILL $PPID; kill -HUP $PPID"]'}
