# Writes incident.ndjson for the guides to the why and verdict commands, and makes the commands read it.
# After a release at 08:00, the orders tool of the shop times out, and the bot stops replying in those chats.
bot-exporter simulate --start=2026-11-08T00:00:00Z --chats-per-hour=200 --events=105000 --output=- | awk '
  { late = $0 ~ /"storedtime":"2026-11-09T(0[89]|[12])/; match($0, /"chat":"[^"]*/); chat = substr($0, RSTART, RLENGTH) }
  late && !released++ {
    print "{\"specversion\":\"1.0\",\"id\":\"r\",\"source\":\"/bots/shop\",\"type\":\"bot.custom\",\"time\":\"2026-11-09T08:00:00Z\"," \
      "\"data\":{\"bot\":\"shop\",\"channel\":\"web\",\"event\":\"release\"}}"
  }
  late && /"bot":"shop"/ && sub(/"tool":"orders"/, "&,\"error\":\"timeout\"") { broken[chat] = 1 }
  !(chat in broken && /"bot.message.bot"/)' > incident.ndjson
export BOT_EXPORTER_EVENTS=incident.ndjson
