# BENTO LINT DISABLE, because the linter does not allow settings beside the type that a section selects.
#
# Translates Rasa events from Kafka into bot-exporter events.
# Run it with: bento -c rasa.yaml
# For setup instructions, see deploy/bridges/rasa/README.md.
#
# Bento does not start unless the environment variables listed below are set. Keep each variable at the end of its own
# line, so that a value with a trailing carriage return (from a Windows file) does not break this file.
#   ${NATS_URL}
#   ${KAFKA_URL}
#   ${BOT}

http:
  enabled: false

input:
  kafka:
    addresses: ["${KAFKA_URL}"]
    topics: [rasa_core_events]
    consumer_group: bot-exporter
    checkpoint_limit: 1 # store each event before reading the next, to preserve their order
  processors:
    - mapping: |
        meta owner = "rasa/" + env("BOT").trim()
        meta conversations = [(this.conversation_id | this.sender_id).not_null().string()].catch([])
    - resource: restore_state

cache_resources:
  - label: state # outlasts the week for which the exporter waits for a human agent's answer
    memory: {default_ttl: 192h}
  - label: bucket
    memory: {default_ttl: 24h}

pipeline:
  threads: 1
  processors:
    - try:
        # Convert Mantle events to the CALM format, which the later steps expect. Mantle identifies the event type by a
        # field name, and has skills and memory instead of flows and slots.
        - mapping: |
            map calm {
              let payload = this.key_values().filter(f -> f.value.type() == "object").index(0)
              let skill = $payload.value.skill_id.or("")
              root = this.without($payload.key).assign($payload.value)
              root.sender_id = this.conversation_id
              root.metadata = {"frame_type": "regular"}.assign(this.metadata.parse_json().catch({})) # no skill is a linked flow
              root.event = match $payload.key {
                "skill_activated" => "flow_started",
                "skill_completed" => "flow_completed",
                "skill_cancelled" => "flow_cancelled",
                "memory_set" => "slot",
                _ => $payload.key,
              }
              root.flow_id = if $skill.re_match("(^|_)handoff$") { "pattern_human_handoff" } else { $skill.re_replace_all("^default_", "pattern_") }
              root.name = [$payload.value.name, $payload.value.tool_name, $payload.value.key].filter(name -> name != null).index(0).or("").re_replace_all("^.*[.]", "")
              root.value = $payload.value.value_json.parse_json().catch(null)
            }
            root = if this.conversation_id.type() == "string" { this.apply("calm") } else { this }
        # Load the state saved from earlier events of the conversation, because not every event includes the channel and
        # the user.
        - branch:
            processors:
              - cache: {resource: state, operator: get, key: '${! json("sender_id") }'}
              - catch: [mapping: 'root = {}']
            result_map: meta known = this
        - mapping: |
            let name = this.name.or("")
            let flow = this.flow_id.or("")
            let human = @known.human.or("")
            let new_session = ["session_started", "restart"].contains(this.event)

            # When a widget opens, it sends a hidden payload to make the bot greet the user. The same payload is a click
            # if the bot has offered it as a button.
            let greetings = "get_started|start|greet|greeting|hello|welcome"
            let payload = this.text.re_replace_all("(?s)[ {].*", "").catch("")
            let buttons = @known.buttons.or([])
            meta opens = $payload.re_match("^/(" + $greetings + ")$") && !$buttons.contains($payload)
            let offered = this.data.string().re_find_all_submatch("\"(/(?:" + $greetings + "))[\" {]").map_each(found -> found.index(1))

            # A chat keeps its last topic, so small talk or a request for a human agent would hide the real subject. These
            # regular expressions name the flows that come before the subject, and those that come after it.
            let opening = "^(" + $greetings + "|(main_)?menu|chitchat|small_?talk|bot_challenge|cannot_handle|out_of_scope|pattern_.*)(_flow)?$"
            let closing = "^(thanks|thank_you|(.*_)?((good)?bye|hand(off|over))|pattern_(chitchat|completed|customer_satisfaction))(_flow)?$"
            # A preliminary flow is the subject, unless it links to a flow other than a follow-up.
            let follow_up = "feedback|survey|csat|(^|_)rating|^rate_|anything_else"
            let preliminary = "^(help|intro(duction)?|onboarding|(.*_)?(log_?in|sign_?in|auth|(authentica|identifica|verifica)tion)|(authenticate|identify|verify)(_.*)?)(_flow)?$"
            # The origin is the flow that has called this flow or linked to it. Rasa also names a parent if the user
            # interrupts a flow, so the frame type decides, unless it is missing.
            let parent = this.metadata.parent_flow_id.or("").string()
            let previous = @known.previous.or("")
            let origin = match {
              this.metadata.frame_type == "call" => $parent.not_empty() | "unknown",
              this.metadata.frame_type == "link" => $previous.not_empty() | "unknown",
              this.metadata.frame_type != null => "",
              $parent != "" || $previous.has_prefix("pattern_") => $parent,
              _ => $previous,
            }
            meta topic = match {
              this.event != "flow_started" || $flow.re_match($opening) || $flow.re_match($closing) || $origin.re_match($closing) => "",
              $origin == "" || $origin.re_match($opening) => $flow,
              $origin.re_match($preliminary) && $origin != $parent && !$flow.re_match($follow_up) => $flow,
              _ => @known.topic | $flow, # a subflow repeats the topic, in case a new chat has started
            }

            meta chat = {
              # The greeting payloads that the bot has offered as buttons.
              "buttons": match {
                $new_session => [],
                this.event == "bot" => $buttons.concat($offered).unique(),
                _ => $buttons,
              },
              "topic": if $new_session { null } else { @topic.not_empty() | @known.topic },
              # The last flow that has run since the user's message. A linked flow starts right after its origin.
              "previous": match {
                this.event == "user" => "",
                this.event == "flow_completed" || (this.event == "flow_started" && $previous == "") => $flow,
                _ => $previous,
              },
              "channel": this.input_channel.not_empty() | @known.channel | "web",
              # Before Rasa 3.16, and in phone calls, only user messages identify the user.
              "user": [this.user_id, this.metadata.user_id, this.metadata.user_phone, @known.user, this.sender_id].filter(id -> id != null && id != "").index(0) | null,
              # The value of the slot named segment. A new session starts without it, unless Rasa carries the slots over.
              "segment": match {
                this.event == "slot" && $name == "segment" => if ["string", "number"].contains(this.value.type()) { this.value },
                this.event == "session_started" => null,
                _ => @known.segment,
              },
              # True while a new session replays the slots of the previous session, which it does before the user's
              # first message. A replayed CSAT rating must not be counted again.
              "repeats": if ["session_started", "user"].contains(this.event) { this.event == "session_started" } else { @known.repeats.or(false) },
              # True between a user message and the next action. A slot that is set during this time comes from the
              # user's reply, not from an action.
              "answers": if ["user", "action"].contains(this.event) { this.event == "user" } else { @known.answers.or(false) },
              # The time at which the unanswered survey was first shown. Rasa repeats its question after any other reply.
              "survey": match {
                this.event == "bot" && this.metadata.utter_action.or("") == "utter_ask_csat_score" => @known.survey | this.timestamp,
                $new_session || (this.event == "flow_started" && $flow == "pattern_customer_satisfaction") => null,
                this.event == "slot" && $name == "csat_score" && this.value != null => null,
                _ => @known.survey,
              },
              # The handover state. Rasa may ask the user to confirm a handover, so the state is the flow's name until
              # the handover happens. After that, it is the handover's timestamp until the user writes again. This
              # counts each request once, even if it involves several actions or an event is delivered twice.
              # The parentheses are needed because Bento evaluates && and || from left to right.
              "human": match {
                this.event == "session_started" => "",
                $human.type() == "number" => if this.event == "user" { "" } else { $human },
                this.event == "action" && $name.re_match("^(action_(.*_)?handoff(_to_.*)?|utter_human_handoff_not_available)$") => this.timestamp,
                this.event == "flow_started" && $flow == "pattern_human_handoff" => $flow,
                $human == "" => if this.event == "action" && $name == "action_handoff_metric" { "any" } else { "" },
                this.event == "flow_cancelled" || (this.event == "slot" && this.value == false && @known.answers) => "", # the user declined the handover
                this.event == "pause" || (this.event == "flow_completed" && ($flow == $human || ($human == "any" && !$flow.has_prefix("pattern_")))) => this.timestamp,
                _ => $human,
              },
            }
            meta conversation = this.sender_id.string()
            meta state = @chat.format_json(no_indent: true).string()
        - cache: {resource: state, operator: set, key: '${! @conversation }', value: '${! @state }'}
        - mapping: |
            map events {
              let bot = env("BOT").trim()
              let text = this.text.or("")
              let flow = this.flow_id.or("")
              let reply = this.metadata.utter_action.or("")
              let agent = {"id": $flow, "kind": "workflow"}
              let score = if this.value == "satisfied" { 5 } else if this.value == "unsatisfied" { 1 } else { this.value.number().catch(null) }
              let events = match {
                this.event == "user" && ($text == "/session_start" || @opens) => [{"kind": "chat.started"}],
                # Do not count these as user messages. Other events report the end of a call and CSAT ratings, and the
                # user did not write silence timeouts or reminders.
                this.event == "user" && $text.re_match("^(/session_end$|/restart$|/silence_timeout$|/SetSlots\\(csat_score=|EXTERNAL: )") => [],
                # A button click sends a payload, such as /order{"size": 3}, instead of text.
                this.event == "user" && $text.has_prefix("/") => [
                  {"kind": "element.clicked", "data": {"element": "quick_reply", "target": "answer", "title": $text.re_replace_all("^/(SetSlots\\()?|[=({].*", "")}},
                  {"kind": "message.user", "data": {"input": "button"}},
                ],
                this.event == "user" => [{"kind": "message.user", "data": {"input": "text"}}],
                this.event == "bot" && $reply == "utter_ask_csat_score" && @chat.survey == this.timestamp => [{"kind": "message.bot"}, {"kind": "csat.offered"}],
                this.event == "bot" && $reply.re_match("^(action_default_ask_affirmation|utter_(default|fallback|decline_.*_out_of_scope|model_call_error|.*rephrase|cannot_handle|no_relevant_answer_found|no_knowledge_base|internal_error_rasa))$") => [
                  {"kind": "message.bot", "data": {"fallback": true}},
                ],
                this.event == "bot" => [{"kind": "message.bot"}],
                this.event == "slot" && this.name == "csat_score" && !@chat.repeats && $score != null => [{"kind": "csat.submitted", "data": {"score": $score}}],
                $flow.has_prefix("pattern_") => [],
                this.event == "flow_started" => [{"kind": "agent.triggered", "data": {"agent": $agent, "topic": @topic.not_empty() | null}}],
                this.event == "flow_completed" => [{"kind": "agent.finished", "data": {"agent": $agent, "result": "success"}}],
                this.event == "flow_cancelled" => [{"kind": "agent.finished", "data": {"agent": $agent, "result": "dropped"}}],
                this.event == "tool_executed" => [{"kind": "tool.called", "data": {"tool": this.name, "error": if this.is_error == true { "_OTHER" }}}],
                ["session_ended", "restart"].contains(this.event) => [{"kind": "chat.ended"}],
                this.event.type() == "string" => [],
                _ => throw("unknown format: expected a Rasa event"),
              }
              let channel = match {
                this.sender_id.has_prefix("whatsapp:") => "whatsapp", # WhatsApp through Twilio
                @chat.channel.re_match("^(rest|socketio|webchat|chatroom|studio_chat)$") => "web",
                @chat.channel.re_match("voice|audio|media_streams|jambonz|genesys") => "voice",
                _ => @chat.channel,
              }
              let id = [this.sender_id, this.timestamp, $flow, this.name].format_json(no_indent: true).hash("sha256").encode("hex").slice(0, 32)
              root = (if @chat.human == this.timestamp { [{"kind": "handover.requested"}] } else { [] }).concat($events).map_each(e -> {
                "id": e.kind + "/" + $id,
                "source": "/rasa/" + $bot,
                "type": "bot." + e.kind,
                "time": this.timestamp.ts_format("2006-01-02T15:04:05.999999Z07:00", "UTC"),
                "data": {"bot": $bot, "channel": $channel, "chat": this.sender_id, "user": @chat.user, "segment": @chat.segment}.merge(e.data.or({})),
              })
            }
            # Remove quoted values from error messages, because they can contain message text.
            root = this.apply("events").catch(err -> throw(err.re_replace_all("(?s) *\\(?\".*| \\([^()]*\\)$", "")))
        # Pass the state to save_state in the output.
        - mapping: |
            root = if @owner != null && @chat != @known { this.append({"id": "", "type": "state", "data": {}}) }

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
            root = {"specversion": "1.0", "id": $id, "source": "/rasa", "type": "bot.dead_letter", "data": {"error": error()}}
            meta subject = "bot.events.dead.rasa." + $id.slice(0, 2)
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
  processors: [resource: save_state, split: {}] # publish the events of a message separately, so that none overtakes a refused event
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

# These steps copy the cache named state to the NATS key-value bucket bot_bridges and back, so that a restart loses nothing.
# They use the JetStream API, because Bento's nats_kv cache can neither create a bucket nor start without it.
processor_resources:
  # Restores the state of each conversation in the list @conversations, unless it is in memory.
  - label: restore_state
    branch:
      request_map: root = @conversations.unique().not_empty().catch(deleted())
      processors:
        - unarchive: {format: json_array}
        - for_each:
            - mapping: meta conversation = this
            - cache: {resource: state, operator: get, key: '${! @conversation }'}
            - catch:
                - mapping: |
                    meta subject = "$JS.API.STREAM.MSG.GET.KV_bot_bridges"
                    meta retries = @retries.or(10)
                    root.last_by_subj = "$KV.bot_bridges." + (@owner + "/" + @conversation.string()).hash("sha256").encode("hex")
                - resource: bucket_request
                - switch:
                    - check: this.message.data != null
                      processors:
                        - cache: {resource: state, operator: set, key: '${! @conversation }', value: '${! this.message.data.decode("base64").parse_json().state }'}
                    - check: this.error.err_code == 10059 # stream not found
                      processors: [resource: create_bucket]
        - catch: []
        - archive: {format: lines} # a branch must end with one message

  - label: create_bucket
    try:
      - mapping: |
          meta subject = "$JS.API.STREAM.CREATE.KV_bot_bridges"
          meta retries = 0
          meta bucket = {
            "name": "KV_bot_bridges",
            "subjects": ["$KV.bot_bridges.>"],
            "max_age": "192h".parse_duration(),
            "max_msgs": 1000000,
            "max_msgs_per_subject": 1,
            "allow_direct": true,
            "allow_rollup_hdrs": true,
          }
          root = @bucket.assign({"num_replicas": 3})
      - resource: bucket_request
      - switch:
          - check: this.error != null # NATS has fewer than three servers
            processors: [mapping: root = @bucket, resource: bucket_request]

  # Stores and removes the state that the pipeline has added to the events.
  - label: save_state
    switch:
      - check: this.type == "state"
        processors:
          - mapping: |
              meta subject = "$KV.bot_bridges." + (@owner + "/" + @conversation.string()).hash("sha256").encode("hex")
              root = {"id": uuid_v4(), "state": @state} # NATS deduplicates by the ID
          - resource: bucket_request
          - mapping: root = deleted()

  # Sends a request to @subject, and returns the reply or {}. After a failure, the bridge uses only its memory for a minute,
  # because each request without permission would delay the events until it times out.
  - label: bucket_request
    for_each:
      - catch: [] # a cache miss is no failed attempt
      - mapping: meta access = if @subject.has_prefix("$KV.") { "write" } else { "read" }
      - branch:
          processors:
            - cache: {resource: bucket, operator: get, key: '${! @access }'}
            - catch: [mapping: root = "unknown"]
          result_map: meta status = content().string()
      - switch:
          - check: '@status == "failed"'
            processors: [mapping: 'root = {}']
          - processors:
              - while: # wait for NATS only if the bucket has worked before
                  at_least_once: true
                  check: 'errored() && @status == "works" && @retries.or(0) > 0 && !error().or("").contains("connection closed")'
                  processors:
                    - catch:
                        - log: {level: WARN, message: 'Failed to read the NATS bucket bot_bridges; retrying: ${! error() }'}
                        - sleep: {duration: 1s}
                        - mapping: meta retries = @retries - 1
                    - nats_request_reply: *nats
              - try:
                  # These errors are expected: message not found, stream not found, stream exists, and too few servers for the replicas.
                  - mapping: root = if ![null, 10037, 10059, 10058, 10074, 10005].contains(this.error.err_code) { throw(this.error.description) }
                  - cache: {resource: bucket, operator: set, key: '${! @access }', value: works}
              - catch:
                  - log:
                      level: WARN
                      message: 'Failed to use the NATS bucket bot_bridges, so a restart would lose the state of conversations: ${! error() }; check the permissions of the NATS user'
                  - switch: # keep writing during an outage, because the client sends the writes when it has reconnected
                      - check: '@status != "works" || @access == "read"'
                        processors: [cache: {resource: bucket, operator: set, key: '${! @access }', value: failed, ttl: 1m}]
                  - mapping: root = {}
