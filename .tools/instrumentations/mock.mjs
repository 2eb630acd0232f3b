// Models' APIs in the formats of OpenAI, Anthropic, Gemini and Bedrock, which keep what is true of each call.
// Each answer has other numbers of tokens. A request with tools is answered with a use of the first one, and a prompt that
// is "fail" with an error. A streamed chat completion for the prompt "stop" stalls after its first text, so the client must abort it.

const cached = 40, reasoning = 3

export function answer(path, body, calls) {
  const n = calls.length + 1
  const [input, output] = [100 + n, 10 + n]
  const text = JSON.stringify(body)
  const failed = /"fail"/.test(text)
  const done = /"role":"tool"|"function_call_output"|"tool_result"|"functionResponse"|"toolResult"|Calling tools:/.test(text)
  const tools = JSON.stringify(body.tools ?? body.toolConfig ?? '')
  const tool = tools.match(done ? /"name":"(final_answer)"/ : /"name":"(\w+)"/)?.[1]
  const call = (operation, provider, model, more) => calls.push({type: 'llm.called', operation, provider, model, ...(failed ? {error: true} : more)})
  const tokens = {input_tokens: input, output_tokens: output, cache_read_tokens: cached}
  const say = 'It is sunny.', where = done ? {answer: say} : {city: 'Paris'}

  if (path.endsWith('/embeddings')) {
    call('embeddings', 'openai', body.model, {input_tokens: input})
    const vector = [0.1, 0.2]
    const data = [body.input].flat().map((_, index) => ({object: 'embedding', index, embedding: body.encoding_format === 'base64' ? Buffer.from(new Float32Array(vector).buffer).toString('base64') : vector}))
    return {json: {object: 'list', model: body.model, data, usage: {prompt_tokens: input, total_tokens: input}}}
  }
  if (path.endsWith('/chat/completions')) {
    const stalls = body.stream && body.messages.at(-1).content === 'stop'
    call('chat', 'openai', body.model, stalls ? {} : {...tokens, reasoning_tokens: reasoning})
    if (failed) return {status: 400, json: {error: {message: 'It failed.', type: 'invalid_request_error'}}}
    const usage = {prompt_tokens: input, completion_tokens: output, total_tokens: input + output, prompt_tokens_details: {cached_tokens: cached}, completion_tokens_details: {reasoning_tokens: reasoning}}
    const message = tool ? {role: 'assistant', content: null, tool_calls: [{index: 0, id: `call_${n}`, type: 'function', function: {name: tool, arguments: JSON.stringify(where)}}]} : {role: 'assistant', content: say}
    const finish_reason = tool ? 'tool_calls' : 'stop'
    const base = {id: `chatcmpl-${n}`, created: 1800000000, model: `${body.model}-2026-01-01`}
    if (!body.stream) return {json: {...base, object: 'chat.completion', choices: [{index: 0, message, finish_reason}], usage}}
    const chunk = (choices, usage) => ({...base, object: 'chat.completion.chunk', choices, ...(body.stream_options?.include_usage && {usage: usage ?? null})})
    const first = tool ? {role: 'assistant', content: null, tool_calls: [{...message.tool_calls[0], function: {name: tool, arguments: ''}}]} : {role: 'assistant', content: ''}
    const next = tool ? {tool_calls: [{index: 0, function: {arguments: JSON.stringify(where)}}]} : {content: say}
    const start = [chunk([{index: 0, delta: first, finish_reason: null}]), chunk([{index: 0, delta: next, finish_reason: null}])]
    if (stalls) return {events: start, stalls}
    return {events: [...start, chunk([{index: 0, delta: {}, finish_reason}]), ...(body.stream_options?.include_usage ? [chunk([], usage)] : []), '[DONE]']}
  }
  if (path.endsWith('/responses')) {
    call('chat', 'openai', body.model, {...tokens, reasoning_tokens: reasoning})
    if (failed) return {status: 400, json: {error: {message: 'It failed.', type: 'invalid_request_error'}}}
    const item = tool ? {type: 'function_call', id: `fc_${n}`, call_id: `call_${n}`, name: tool, arguments: JSON.stringify(where), status: 'completed'}
      : {type: 'message', id: `msg_${n}`, role: 'assistant', status: 'completed', content: [{type: 'output_text', text: say, annotations: []}]}
    const response = {id: `resp_${n}`, object: 'response', created_at: 1800000000, status: 'completed', model: `${body.model}-2026-01-01`, output: [item], parallel_tool_calls: true, tools: [], tool_choice: 'auto', error: null, incomplete_details: null, instructions: null, metadata: {}, temperature: 1, top_p: 1,
      usage: {input_tokens: input, output_tokens: output, total_tokens: input + output, input_tokens_details: {cached_tokens: cached}, output_tokens_details: {reasoning_tokens: reasoning}}}
    if (!body.stream) return {json: response}
    const started = {...response, status: 'in_progress', output: [], usage: null}
    return {events: [{type: 'response.created', response: started}, {type: 'response.output_item.added', output_index: 0, item: {...item, status: 'in_progress', content: [], arguments: ''}},
      ...(tool ? [{type: 'response.function_call_arguments.delta', item_id: item.id, output_index: 0, delta: item.arguments}, {type: 'response.function_call_arguments.done', item_id: item.id, output_index: 0, name: tool, arguments: item.arguments}]
        : [{type: 'response.content_part.added', item_id: item.id, output_index: 0, content_index: 0, part: {type: 'output_text', text: '', annotations: []}}, {type: 'response.output_text.delta', item_id: item.id, output_index: 0, content_index: 0, delta: say, logprobs: []}]),
      {type: 'response.output_item.done', output_index: 0, item}, {type: 'response.completed', response}].map((e, sequence_number) => ({...e, sequence_number}))}
  }
  if (path.endsWith('/messages')) { // Anthropic counts cached tokens beside the others
    call('chat', 'anthropic', body.model, tokens)
    if (failed) return {status: 400, json: {type: 'error', error: {type: 'invalid_request_error', message: 'It failed.'}}}
    const usage = {input_tokens: input - cached, output_tokens: output, cache_read_input_tokens: cached, cache_creation_input_tokens: 0}
    const part = tool ? {type: 'tool_use', id: `toolu_${n}`, name: tool, input: where} : {type: 'text', text: say}
    const message = {id: `msg_${n}`, type: 'message', role: 'assistant', model: body.model, content: [part], stop_reason: tool ? 'tool_use' : 'end_turn', stop_sequence: null, usage}
    if (!body.stream) return {json: message}
    return {events: [{type: 'message_start', message: {...message, content: [], stop_reason: null, usage: {...usage, output_tokens: 1}}},
      {type: 'content_block_start', index: 0, content_block: tool ? {...part, input: {}} : {type: 'text', text: ''}},
      {type: 'content_block_delta', index: 0, delta: tool ? {type: 'input_json_delta', partial_json: JSON.stringify(where)} : {type: 'text_delta', text: say}},
      {type: 'content_block_stop', index: 0}, {type: 'message_delta', delta: {stop_reason: message.stop_reason, stop_sequence: null}, usage: {output_tokens: output}}, {type: 'message_stop'}]}
  }
  const gemini = path.match(/models\/([^:]+):(\w+)/)
  if (gemini?.[2].includes('mbed')) {
    call('embeddings', 'gcp.gemini', gemini[1], {})
    return {json: {embedding: {values: [0.1, 0.2]}, embeddings: (body.requests ?? [0]).map(() => ({values: [0.1, 0.2]}))}}
  }
  if (gemini) {
    call('chat', 'gcp.gemini', gemini[1], tokens)
    if (failed) return {status: 400, json: {error: {code: 400, message: 'It failed.', status: 'INVALID_ARGUMENT'}}}
    const part = tool ? {functionCall: {name: tool, args: where}} : {text: say}
    const json = {candidates: [{index: 0, content: {role: 'model', parts: [part]}, finishReason: 'STOP'}], modelVersion: gemini[1], responseId: `r${n}`,
      usageMetadata: {promptTokenCount: input, candidatesTokenCount: output, totalTokenCount: input + output, cachedContentTokenCount: cached}}
    return gemini[2] === 'streamGenerateContent' ? {events: [json]} : {json}
  }
  const bedrock = path.match(/\/model\/([^/]+)\/converse$/)
  if (bedrock) {
    const model = decodeURIComponent(bedrock[1])
    call('chat', 'aws.bedrock', model, {input_tokens: input, output_tokens: output})
    if (failed) return {status: 400, json: {message: 'It failed.'}, headers: {'x-amzn-errortype': 'ValidationException'}}
    const part = tool ? {toolUse: {toolUseId: `t${n}`, name: tool, input: where}} : {text: say}
    return {json: {output: {message: {role: 'assistant', content: [part]}}, stopReason: tool ? 'tool_use' : 'end_turn', metrics: {latencyMs: 5},
      usage: {inputTokens: input, outputTokens: output, totalTokens: input + output}}}
  }
  return {status: 404, json: {error: {message: `The mock has no ${path}.`}}}
}
