# A message is an array of entries, or has one entry on each line.
if type == "array" then .[] end
| {bot: "shop", channel: "web", chat: .c, user: .u, time: .t}
+ if   .k == 1 then {type: "chat.started"}
  elif .k == 2 then {type: "message.user"}
  elif .k == 3 then {type: "message.bot", fallback: .f}
  elif .k == 4 then {type: "handover.requested"}
  elif .k == 5 then {type: "csat.submitted", score: .s}
  elif .k == 6 then {type: "chat.ended"}
  else error end
