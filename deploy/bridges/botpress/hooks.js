// Code snippets for Botpress Studio. Copy each snippet into the hook or card given in the comment above it.

// Copy this function above every snippet. In the URL, replace bridge.example with the bridge's address, and shop with the
// bot name to show on the dashboards. It gives up after 5 seconds and never throws, so that the bot still replies.
async function send(fields) {
  const body = { ...fields, conversationId: event.conversationId, userId: event.userId, integration: event.integration }
  const headers = { Authorization: 'Bearer ' + env.BRIDGE_TOKEN }
  const deadline = Date.now() + 5000
  for (let pause = 250; ; pause *= 2) {
    try {
      const timeout = Math.max(deadline - Date.now(), 1)
      await axios.post('https://bridge.example/shop', body, { headers, timeout })
      return
    } catch (error) {
      const status = error.response?.status
      const isPermanent = status < 500 && ![408, 429].includes(status)
      if (isPermanent || Date.now() + pause >= deadline) {
        console.error('failed to send event to the bridge: ' + error.message)
        return
      }
    }
    await new Promise((resolve) => setTimeout(resolve, pause))
  }
}

// Reports messages. Copy this into both the "After Incoming" hook and the "Before Outgoing" hook.
const said = typeof outgoingEvent === 'undefined' ? event : outgoingEvent // outgoingEvent exists only in "Before Outgoing"
const { value, text } = event.payload ?? {}
await send({ id: said.id, type: said.type, direction: said.direction, createdOn: said.createdOn, button: value && text })

// Reports the end of a chat. Copy this into the "After Conversation End" hook.
// To report handover requests, also copy it into an "Execute Code" card before the HITL (human in the loop) node.
// In that copy, change the type from 'conversation:ended' to 'hitl:startHitl'.
await send({ id: event.id, type: 'conversation:ended', createdOn: new Date() })

// Reports LLM calls. Copy this into the "After Turn End" hook.
const usages = (metadata.tokens?.usages ?? []).filter((u) => !u.cached).map(({ count, spend, duration }) => ({ count, spend, duration }))
if (usages.length) await send({ id: event.id, type: 'turn:ended', createdOn: new Date(), usages })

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
