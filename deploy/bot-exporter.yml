# All settings with their defaults. To change a setting, remove the # before its name. The setting
# then overrides flags and environment variables.

events:
  # Prefix that the type attribute of every event must start with. For example, the type
  # bot.message.user has the prefix "bot.".
  #type_prefix: bot.
  # Maximum size of an event in bytes. Larger events are rejected.
  #max_bytes: 65536
  # Whether to count the events whose field env is test, and those from the staging or development
  # copy of a bot that also runs in production.
  #include_test: false

chats:
  # Time without activity after which a chat closes, for channels that are not listed in
  # chats.idle_timeouts. If you set this value, it also applies to the web channel, unless your
  # chats.idle_timeouts has an entry for web.
  #idle_timeout: 30m
  # Idle timeouts for individual channels. Your entries are merged with the defaults. Channel names
  # are case-insensitive, but an exact match takes precedence.
  #idle_timeouts: {email: 3d, facebook: 1d, facebookpage: 1d, instagram: 1d, line: 1d, messenger: 1d, rcs: 1d, sms: 1d, telegram: 1d, twiliosms: 1d, viber: 1d, voice: 2h, web: 30m, wechat: 1d, whatsapp: 1d}
  # Minimum idle timeout of a chat after the user has asked for a human agent to take over. Later
  # answers still count for a week, so it need not cover the hours in which the help desk is closed.
  #operator_timeout: 4h
  # Channels on which only the user's activity keeps a chat open, typically messaging apps. Channel
  # names are case-insensitive.
  #user_sessions: [whatsapp, messenger, instagram, telegram, viber, line, wechat, rcs, sms, email, facebook, facebookpage, twiliosms]
  # A new chat is a repeat contact if it starts within this time after the last activity in the same
  # user's previous chat. Must be a whole number of minutes.
  #recontact_window: 3d
  # Maximum number of open chats. At the limit, the chat that is closest to its idle timeout is
  # closed early.
  #max_open: 1000000

feedback:
  # How long the exporter remembers a bot response or a CSAT rating after it was last sent or rated.
  # Within this time, another rating replaces the earlier rating. After this time, it is counted as
  # a new rating. Mapped events can also inherit from a closed chat for this long.
  #window: 7d
  # Maximum number of bot responses to remember for feedback ratings. The same limit applies
  # separately to CSAT ratings, and to the chats that mapped events inherit from. At the limit, the
  # least recently used entry is removed.
  #max_messages: 1000000

users:
  # Rolling windows over which unique users are counted, in ascending order. Each window must be a
  # whole number of hours.
  #windows: [1d, 7d, 30d]
  # Time without activity after which a user's next action starts a new visit. Must be a whole
  # number of minutes.
  #visit_gap: 30m
  # How long the exporter remembers an inactive user. A user who comes back later is counted as new.
  # Must be a whole number of hours, and at least as long as the longest window in users.windows.
  #retention: 400d

dedup:
  # How long the exporter remembers event IDs for deduplication. Within this time, events with the
  # same source and id are counted only once.
  #window: 1h
  # Maximum number of event IDs to remember for deduplication. At the limit, the oldest ID is
  # removed.
  #max_ids: 1000000

time:
  # IANA time zone, such as Europe/Rome, that determines the hours, days and months in the KPIs.
  # Without this setting, a data directory keeps its zone, and a new directory takes the zone in the
  # variable TZ.
  #zone: UTC
  # Maximum age of an event when NATS stores it. An older event is counted at the time when it was
  # stored, instead of at its own timestamp.
  #max_past: 1d
  # Maximum time by which an event's timestamp may be ahead of the NATS server's clock. An event
  # that is further ahead is counted at the time when it was stored.
  #max_future: 5m
  # Largest forward jump in the NATS server's clock that the exporter accepts without confirmation.
  # A larger jump is ignored if the event's own timestamp contradicts it, unless the next message
  # jumps too.
  #max_jump: 1d

limits:
  # Maximum number of values of the bot label. As with all limits in this section, additional values
  # are counted under __other__, so totals stay exact. Except for bots, channels, devices and
  # browsers, a value that has been unused for 30 days makes room for a new value.
  #bots: 100
  # Maximum number of values of the channel label.
  #channels: 20
  # Maximum number of values of the device label, including devices detected from the user agent.
  #devices: 20
  # Maximum number of values of the browser label, including browsers detected from the user agent.
  #browsers: 50
  # Maximum number of click titles per bot and channel, and of destinations besides the first of
  # each title.
  #clicks: 1000
  # Maximum number of AI agent and workflow names (the agent label) per bot and channel.
  #agents: 1000
  # Maximum number of custom event names (the event label).
  #custom_events: 1000
  # Maximum number of values of the topic label per bot and channel.
  #topics: 1000
  # Maximum number of values of the segment label per bot and channel.
  #segments: 1000
  # Maximum number of combinations of the provider and model labels per bot and channel.
  #models: 1000
  # Maximum number of values of the error label per bot and channel. The limit applies separately to
  # LLM calls and tool calls.
  #errors: 1000
  # Maximum number of values of the currency label.
  #currencies: 1000
  # Maximum number of values of the tool label per bot and channel.
  #tools: 1000
  # Maximum number of values of the guardrail label.
  #guardrails: 1000
  # Maximum number of combinations of an evaluator and the label that it assigned in an evaluation.
  #evaluations: 1000
  # Maximum number of evaluators whose scores are tracked separately.
  #evaluators: 1000
  # Maximum total number of series in all KPI metrics, counting each histogram bucket as a series.
  # At the limit, all new label values are counted under __other__.
  #series: 500000

log:
  # Minimum severity of the messages to log: debug, info, warn or error.
  #level: info

checkpoint:
  # Maximum time between checkpoints while messages are arriving, such as 30s. A checkpoint saves
  # the exporter's state to disk.
  #interval: 2m
