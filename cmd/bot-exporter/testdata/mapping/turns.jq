# The subject names the bot and the event. A turn has a question and usually its answer.
{bot: $subject[1], channel: .meta.channel, chat: .conversation.id, user: .customer.id, time: .ts, botversion: .meta.release}
+ if   $subject[2] == "opened"    then {type: "chat.started"}
  elif $subject[2] == "turn"      then {type: "message.user"},
                                       (select(.answer) | {type: "message.bot", time: .answer.ts, fallback: (.intent == "unknown")})
  elif $subject[2] == "escalated" then {type: "handover.requested"}
  elif $subject[2] == "survey"    then {type: "csat.submitted", score: .stars}
  elif $subject[2] == "closed"    then {type: "chat.ended"}
  elif $subject[2] == "typing"    then empty
  else error end
