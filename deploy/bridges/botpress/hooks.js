// Code snippets for Botpress Studio. Copy each snippet into the hook or card given in the comment above it.

// Copy this function above every snippet. In the URL, replace bridge.example with the bridge's address, and shop with the
// bot name to show on the dashboards. It retries for at most retrySeconds, and leaves unsent events in the session for the
// conversation's next hook.
async function send(fields, retrySeconds = 0) {
  const session = event.state?.session ?? {}
  const maxAge = 50 * 60 * 1000 // keeps retries within the exporter's dedup.window
  const maxEvents = 100 // Botpress limits the size of the session
  const unsent = (session.unsentEvents ?? []).filter((e) => Date.now() - e.time < maxAge)
  if (fields) {
    const body = { ...fields, conversationId: event.conversationId, userId: event.userId, integration: event.integration }
    unsent.push({ json: JSON.stringify(body), time: Date.now() })
  }
  session.unsentEvents = unsent.slice(-maxEvents)

  const headers = { Authorization: 'Bearer ' + env.BRIDGE_TOKEN }
  const turnEnd = new Date(event.createdOn ?? Date.now()).getTime() + 50000 // Botpress aborts a turn after 60 seconds
  const deadline = Math.max(Math.min(Date.now() + retrySeconds * 1000, turnEnd), Date.now() + 1000)
  while (session.unsentEvents.length > 0 && Date.now() < deadline) {
    const { json } = session.unsentEvents[0]
    try {
      const timeout = Math.max(deadline - Date.now(), 1)
      await axios.post('https://bridge.example/shop', JSON.parse(json), { headers, timeout })
    } catch (error) {
      console.error('failed to send event to the bridge: ' + error.message)
      const status = error.response?.status
      const isPermanent = status < 500 && ![408, 429].includes(status)
      if (!isPermanent) {
        if (retrySeconds === 0) return
        await new Promise((resolve) => setTimeout(resolve, 1000))
        continue
      }
    }
    session.unsentEvents = session.unsentEvents.filter((e) => e.json !== json)
  }
}

// Reports messages. Copy this into both the "After Incoming" hook and the "Before Outgoing" hook.
const said = typeof outgoingEvent === 'undefined' ? event : outgoingEvent // outgoingEvent exists only in "Before Outgoing"
const { value, text } = event.payload ?? {}
await send({ id: said.id, type: said.type, direction: said.direction, createdOn: said.createdOn, button: value && text })

// Reports the end of a chat. Copy this into the "After Conversation End" hook.
await send({ id: event.id, type: 'conversation:ended', createdOn: new Date() }, 50)

// Reports LLM calls, and retries the turn's unsent events while the user reads the reply. Copy this into the "After Turn End" hook.
const usages = (metadata.tokens?.usages ?? []).filter((u) => !u.cached).map(({ count, spend, duration }) => ({ count, spend, duration }))
await send(usages.length ? { id: event.id, type: 'turn:ended', createdOn: new Date(), usages } : null, 15)

// Reports a handover request. Copy this into an "Execute Code" card before the HITL (human in the loop) node.
await send({ id: event.id, type: 'hitl:startHitl', createdOn: new Date() })

// Reports when a human agent accepted the handover and sent messages. It works with any help desk.
// Copy this into an "Execute Code" card after the HITL node.
try {
  const { conversation: chat } = await client.getConversation({ id: event.conversationId })
  const { conversation: desk } = await client.getConversation({ id: chat.tags['hitl#downstream'] })
  let page, answers = []
  do { // Botpress lists the newest messages first
    page = await client.listMessages({ conversationId: chat.id, afterDate: desk.createdAt, nextToken: page?.meta.nextToken })
    answers = page.messages.filter((m) => m.tags['hitl#downstream']).map((m) => ({ id: m.id, createdOn: m.createdAt })).reverse().concat(answers)
  } while (page.meta.nextToken)
  const accepted = Number(desk.tags['hitl:assignedAt']) || answers[0]?.createdOn // only the built-in help desk sets hitl:assignedAt
  if (accepted || desk.tags['hitl#humanAgentId']) {
    await send({ id: event.id, type: 'hitl:assigned', createdOn: new Date(accepted || Date.now()), answers })
  }
} catch {} // ignore errors, which also occur if no human agent accepted the handover
