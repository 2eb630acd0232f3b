// An agent of LangChain that uses a tool, an embedding, a run that the user stops, and a tool that asks for approval.
import {createRequire} from 'node:module'
const require = createRequire(import.meta.url)

export async function useLangChain() {
  const {createAgent, tool} = require('langchain')
  const {ChatOpenAI, OpenAIEmbeddings} = require('@langchain/openai')
  const {MemorySaver, interrupt} = require('@langchain/langgraph')
  const definition = {name: 'weather', description: 'Tells the weather.', schema: {type: 'object', properties: {city: {type: 'string'}}}}
  const weather = tool(() => 'sunny', definition)
  const model = new ChatOpenAI({model: 'gpt-5-mini', maxRetries: 0})
  await createAgent({name: 'clerk', model, tools: [weather]}).invoke({messages: [{role: 'user', content: 'weather?'}]})
  for await (const _ of await model.stream('hello'));
  await model.invoke('fail').catch(() => {})
  await new OpenAIEmbeddings({model: 'text-embedding-3-small'}).embedQuery('hello')

  const stop = new AbortController()
  const reply = await createAgent({name: 'talker', model}).stream({messages: [{role: 'user', content: 'stop'}]}, {streamMode: 'messages', signal: stop.signal})
  try {
    for await (const [chunk] of reply) if (chunk.text) stop.abort()
  } catch (error) {
    if (!stop.signal.aborted) throw error
  }

  const asker = createAgent({name: 'asker', model, tools: [tool(() => interrupt('May I?'), definition)], checkpointer: new MemorySaver()})
  await asker.invoke({messages: [{role: 'user', content: 'weather?'}]}, {configurable: {thread_id: 'chat'}})
}
