# Headers name the bot and the event. The bot may publish an event twice, and numbers its events within each chat.
{bot: $header["x-bot"], channel: "web", chat: .session, user: .visitor, time: .created, id: .n}
+ ({
    start:    {type: "chat.started"},
    question: {type: "message.user"},
    answer:   {type: "message.bot", fallback: .misunderstood},
    transfer: {type: "handover.requested"},
    rating:   {type: "csat.submitted", score: .value},
    "end":    {type: "chat.ended"},
  }[$header["x-event"]] // error("unknown event"))
