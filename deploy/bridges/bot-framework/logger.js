// Sends every activity of the bot to the bridge. Add this code after you create the adapter.
// In the URL, replace 127.0.0.1:8080 with the bridge's address, and shop with the bot name to show on the dashboards.
const { TranscriptLoggerMiddleware } = require('botbuilder') // or '@microsoft/agents-hosting'

async function sendToBridge(body, deadline) {
  let failure = 'earlier activities took too long'
  for (let pause = 500; Date.now() < deadline; pause = Math.min(2 * pause, 10000)) {
    try {
      const answer = await fetch('http://127.0.0.1:8080/shop', {
        method: 'POST', body, signal: AbortSignal.timeout(60000),
        headers: { 'Content-Type': 'application/json', Authorization: 'Bearer ' + process.env.BRIDGE_TOKEN },
      })
      await answer.text()
      if (answer.ok) return
      failure = 'HTTP status ' + answer.status
      if (answer.status < 500 && ![408, 429].includes(answer.status)) break
    } catch (error) {
      failure = error.cause?.message ?? error.message
    }
    console.warn('failed to send activity to the bridge; retrying: ' + failure)
    await new Promise((resolve) => setTimeout(resolve, pause))
  }
  console.error('failed to send activity to the bridge: ' + failure)
}

let last = Promise.resolve() // chains the requests to keep them in order, because the SDK does not wait for the logger
adapter.use(new TranscriptLoggerMiddleware({
  logActivity: (activity) => {
    const body = JSON.stringify(activity)
    const deadline = Date.now() + 30 * 60 * 1000 // bounds the queue, and keeps retries within the exporter's dedup.window
    last = last.then(() => sendToBridge(body, deadline))
  },
}))
