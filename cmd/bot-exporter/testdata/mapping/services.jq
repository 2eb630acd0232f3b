# A bot, a help desk and a survey tool. Only the first message of a chat names the bot, the channel and the user.
if $subject[1] == "bot" then
  {chat: .session, bot, channel, user}
  + if   .event == "opened"    then {type: "chat.started"}
    elif .event == "turn"      then {type: "message.user"}, {type: "message.bot"}
    elif .event == "escalated" then {type: "handover.requested"}
    else error(.event) end
elif $subject[1] == "desk"   then .[] | {chat: .ref, id: .case, type: {assigned: "handover.accepted", solved: "chat.ended"}[.status]}
elif $subject[1] == "survey" then {chat: .ref, type: "csat.submitted", score: .stars}
elif $subject[1] == "ping"   then empty
else error end
