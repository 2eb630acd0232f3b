// An application that can only export to Langfuse.
import assert from 'node:assert/strict'
import {LangfuseClient} from '@langfuse/client'
import {LangfuseSpanProcessor} from '@langfuse/otel'
import {propagateAttributes, startActiveObservation} from '@langfuse/tracing'
import {NodeSDK} from '@opentelemetry/sdk-node'

const sdk = new NodeSDK({spanProcessors: [new LangfuseSpanProcessor()]})
sdk.start()
const langfuse = new LangfuseClient()
assert.equal((await langfuse.api.projects.get()).data.length, 1)
for (const [sessionId, calls, fails] of [['c-1', 1], ['c-1', 2], ['c-2', 1, true]]) {
  propagateAttributes({sessionId, userId: 'u-1'}, () => startActiveObservation('turn', turn => {
    for (let i = 0; i < calls; i++) turn.startObservation('chat', {model: 'm'}, {asType: 'generation'}).end()
    if (fails) return turn.update({level: 'ERROR'})
    langfuse.score.activeTrace({name: 'user-feedback', value: 1, dataType: 'BOOLEAN', comment: 'Thank you'})
    langfuse.score.activeObservation({name: 'accuracy', value: 0.5})
  }))
}
langfuse.score.create({name: 'csat', value: 4, sessionId: 'c-1'})
await langfuse.flush()
await sdk.shutdown()
await assert.rejects(langfuse.prompt.get('greeting'), /bot-exporter accepts only traces and scores/)
