// node record-voice.mjs FOLDER [NAME...]
//
// Runs the voice agents in voice.json against mock LLM and speech APIs, and records their traces with the time between requests.
// The expected counts come from the calls that the mock received and from the reports of shared/caller.py.
// The calls take place in real time, so a recording takes up to two minutes. Run install.mjs first.
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import {tmpdir} from 'node:os'
import {setTimeout as sleep} from 'node:timers/promises'
import {answer} from './mock.mjs'
import {traces} from './otlp.mjs'
import {program} from './program.mjs'

const [folder, ...only] = process.argv.slice(2)
const mock = `http://127.0.0.1:${process.env.PORT ?? 21400}`
const latency = 300 // of each API call, in milliseconds
let calls, reports, requests // of the program that runs

// speech is two seconds of a 400 Hz tone, as 16-bit samples at 24 kHz.
const speech = Buffer.from(Int16Array.from({length: 48000}, (_, i) => 16000 * Math.sin(2 * Math.PI * i / 60)).buffer)

// reply answers only the last message of a chat, and offers the mock only the tools that this message names.
function reply(path, body) {
  const last = body.messages.at(-1)
  const tools = body.tools?.filter(tool => JSON.stringify(last).includes(tool.function.name.replaceAll('_', ' ')))
  return answer(path, {...body, messages: [last], tools}, calls)
}

const server = createServer(async (req, res) => {
  const body = Buffer.concat(await req.toArray()), path = req.url
  const json = (value, status = 200) => res.writeHead(status, {'Content-Type': 'application/json'}).end(JSON.stringify(value))
  if (path === '/v1/traces') {
    requests.push({at: performance.now(), body: traces(body, req.headers['content-encoding'])})
    return res.setHeader('Content-Type', req.headers['content-type']).end()
  }
  if (path === '/report') {
    reports.push(JSON.parse(body))
    return res.end()
  }
  await sleep(latency)
  if (path === '/v1/audio/transcriptions') return json({text: reports.findLast(r => r.kind === 'user').text})
  if (path === '/v1/audio/speech') return res.setHeader('Content-Type', 'audio/pcm').end(speech)
  if (path !== '/v1/chat/completions') return json({}, 404)
  const result = reply(path, JSON.parse(body))
  if (result.json) return json(result.json, result.status)
  res.setHeader('Content-Type', 'text/event-stream')
  res.end(result.events.map(e => `data: ${e === '[DONE]' ? e : JSON.stringify(e)}\n\n`).join(''))
})

async function run(row) {
  [calls, reports, requests] = [[], [], []]
  const home = mkdtempSync(`${tmpdir()}/home`)
  const env = {
    PATH: process.env.PATH, HOME: home, MOCK: mock, PYTHONPATH: 'shared', PYTHONPYCACHEPREFIX: 'build/pycache', DO_NOT_TRACK: '1',
    OTEL_SERVICE_NAME: 'shop', OTEL_METRICS_EXPORTER: 'none', OTEL_LOGS_EXPORTER: 'none',
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${mock}/v1/traces`, OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/protobuf',
    OPENAI_BASE_URL: `${mock}/v1`, OPENAI_API_KEY: 'none', LOGURU_LEVEL: 'WARNING',
  }
  const [code] = await once(spawn(`build/${row.name}/bin/python`, ['-P', `programs/${program(row)}`], {env, stdio: 'inherit'}), 'exit')
  rmSync(home, {recursive: true})
  if (code !== 0 || !requests.length) throw new Error(`${row.name} ended with ${code} and sent ${requests.length} requests`)
}

function expected() {
  const [said, heard, tools] = ['user', 'bot', 'tool'].map(kind => reports.filter(r => r.kind === kind))
  const distinct = key => new Set(said.map(r => r[key])).size
  const tokens = key => calls.reduce((sum, call) => sum + (call[key] ?? 0), 0)
  return {
    bot_chats_started_total: distinct('chat'),
    'bot_messages_total{sender="user"}': said.length,
    'bot_messages_total{sender="bot"}': heard.length,
    bot_users_new_total: distinct('user'),
    bot_llm_calls_total: calls.length,
    bot_llm_input_tokens_total: tokens('input_tokens'),
    bot_llm_output_tokens_total: tokens('output_tokens'),
    bot_tool_calls_total: tools.length,
    bot_handover_requests_total: tools.filter(r => r.name === 'transfer_to_human').length,
  }
}

// Recordings leave out these attributes and all span events except exceptions, to stay small and to avoid naming the machine.
const omitted = [
  /stacktrace$/,
  /^(tools|gen_ai\.tool\.(definitions|description)|lk\.(function_tools|provider_tools|tool_sets))$/, // tool schemas
  /^(param|settings|lk\.(job|room|room_io|tts|eou|blocking))\./, // settings and diagnostics
  /^lk\.(llm_metrics|tts_metrics|stt\.events|provider_request_ids|pii\.chat_ctx|pii\.input_text)$/, // repeated in other attributes
]
function tidy(request) {
  for (const {resource, scopeSpans} of request.resourceSpans) {
    resource.attributes = resource.attributes.filter(a => /^(service\.name|telemetry\.sdk\.language)$/.test(a.key))
    for (const scope of scopeSpans) {
      // LiveKit reports stalls of the event loop, which depend on the load of the machine and name its files.
      scope.spans = scope.spans.filter(span => span.name !== 'event_loop_blocked')
      for (const span of scope.spans) {
        span.events &&= span.events.filter(event => event.name === 'exception')
        for (const part of [span, ...span.events ?? []]) part.attributes &&= part.attributes.filter(a => !omitted.some(o => o.test(a.key)))
      }
    }
  }
  return request
}

// format writes one span per line. LiveKit derives the provider's name from the API's address, which is replaced with OpenAI's.
function format({at, body}, i) {
  const after = i ? +((at - requests[i - 1].at) / 1000).toFixed(2) : 0
  const text = JSON.stringify(tidy(body)).replaceAll('{"traceId"', '\n$&').replaceAll(new URL(mock).host, 'api.openai.com')
  return `{"after": ${after}, "path": "/v1/traces", "body": ${text}}`
}

await once(server.listen(new URL(mock).port, '127.0.0.1'), 'listening')
for (const row of JSON.parse(readFileSync('voice.json'))) {
  if (only.length && !only.includes(row.name)) continue
  await run(row)
  const about = `${row.packages.join(', ').replace(/\[.*?\]/g, '')}, recorded by record-voice.mjs. ${row.about}`
  const values = Object.fromEntries(Object.entries(expected()).filter(([name]) => !row.notCompared?.includes(name)))
  const head = `"about": ${JSON.stringify(about)},\n"docs": ${JSON.stringify(row.docs)},\n"expected": ${JSON.stringify(values, null, 2)}`
  writeFileSync(`${folder}/${row.name}.json`, `{${head},\n"requests": [\n${requests.map(format).join(',\n')}\n]}\n`)
  console.log(`${row.name}: ${calls.length} calls, ${requests.length} requests`)
}
server.close()
