// Runs the code in the manual's pages on traces with the real SDKs, against bot-exporter and a mock tracing backend.
// The snippets use fixed ports, so "make check-snippets" runs this file in its own network namespace. BOT_EXPORTER holds
// the path of bot-exporter. OTELCOL holds the path of an OpenTelemetry Collector that includes the otlp_http exporter.
//
// Every program has three turns in two chats, with four LLM calls. The last turn fails. If a program uses the
// guide's helpers, its second turn also calls a tool that fails, and then the handover tool.
import assert from 'node:assert/strict'
import {execFile, spawn} from 'node:child_process'
import {copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import {after, test} from 'node:test'
import {setTimeout} from 'node:timers/promises'
import {promisify} from 'node:util'
import {answer} from '../mock.mjs'
import {traces} from '../otlp.mjs'

const deployFile = path => readFileSync(`../../../deploy/${path}`, 'utf8')
const pages = deployFile('docs/how-to/send-traces.md') + deployFile('docs/reference/frameworks.md')
const blocks = [...pages.matchAll(/^ *```\w+\n(.*?)^ *```$/gms)].map(match => match[1])
const folder = mkdtempSync('build/run'), token = '0123456789abcdef0123456789abcdef', backend = 'http://127.0.0.1:4400'

// snippet returns the only code block that contains the text. If the text starts with "=", the rest must be the whole block.
function snippet(text) {
  const found = blocks.filter(block => block.includes(text) || text === `=${block.trim()}`)
  assert.equal(found.length, 1, `number of code blocks with "${text}"`)
  return found[0]
}

function write(name, text) {
  writeFileSync(`${folder}/${name}`, text)
  return `${folder}/${name}`
}

// fill writes a program. It replaces each {{TEXT}} in the template with parts[TEXT], or else with the snippet that contains TEXT.
const fill = (name, parts = {}) =>
  write(name, readFileSync(`${name}.tmpl`, 'utf8').replace(/{{(.*?)}}/g, (_, text) => parts[text] ?? snippet(text)))

const backendSpans = {} // number of spans by service name
const llmCalls = [] // the calls that the mock LLM API has answered
const server = createServer(async (request, response) => {
  const body = Buffer.concat(await request.toArray())
  if (request.url.startsWith('/api/public/v2/prompts/')) {
    const prompt = {name: 'greeting', type: 'text', prompt: 'Hello', version: 1, config: {}, labels: [], tags: []}
    return response.setHeader('Content-Type', 'application/json').end(JSON.stringify(prompt))
  }
  if (request.url.endsWith('/chat/completions')) {
    const {status, json, events} = answer(request.url, JSON.parse(body), llmCalls)
    if (!events) return response.writeHead(status, {'Content-Type': 'application/json'}).end(JSON.stringify(json))
    const lines = events.map(event => `data: ${typeof event === 'string' ? event : JSON.stringify(event)}\n\n`)
    return response.setHeader('Content-Type', 'text/event-stream').end(lines.join(''))
  }
  for (const {resource, scopeSpans} of traces(body, request.headers['content-encoding']).resourceSpans) {
    const service = resource.attributes.find(attribute => attribute.key === 'service.name').value.stringValue
    backendSpans[service] = (backendSpans[service] ?? 0) + scopeSpans.flatMap(scope => scope.spans).length
  }
  response.setHeader('Content-Type', request.headers['content-type']).end(request.headers['content-type'].endsWith('json') ? '{}' : '')
}).listen(new URL(backend).port, '127.0.0.1')

const daemons = []
const start = (command, ...args) => daemons.push(spawn(command, args, {env: {}, stdio: 'ignore'}))
after(async () => {
  await Promise.all(daemons.map(daemon => new Promise(done => daemon.kill() ? daemon.on('exit', done) : done())))
  server.close()
  rmSync(folder, {recursive: true})
})

// eventually calls check until it stops throwing. It gives up after two minutes, so that a failure shows the last error.
async function eventually(check) {
  for (let attempts = 600; ; await setTimeout(200)) {
    try {
      return await check()
    } catch (error) {
      if (--attempts === 0) throw error
    }
  }
}

const withoutBackend = ['langfuse-only-python', 'langfuse-only-python-3', 'langfuse-only-javascript']
start(process.env.BOT_EXPORTER, '--nats.embedded', `--storage.path=${folder}/data`, '--receive',
  `--receive.tokens-file=${write('tokens', token)}`, ...withoutBackend.map(bot => `--receive.chats=${bot}`))
await eventually(async () => assert.ok((await fetch('http://127.0.0.1:4318/-/ready')).ok))

const environment = (service, env) => ({
  PATH: process.env.PATH, OTEL_SERVICE_NAME: service, OTEL_RESOURCE_ATTRIBUTES: 'bot.chats=true', RECEIVER_TOKEN: token,
  OTEL_METRICS_EXPORTER: 'none', OTEL_LOGS_EXPORTER: 'none', OTEL_NODE_RESOURCE_DETECTORS: 'env', ...env,
})
const run = (service, env, command, ...args) => promisify(execFile)(command, args, {env: environment(service, env)})

// expectMetrics waits until the bot's series add up to the expected values. A key is a metric's name, optionally with a label.
const expectMetrics = (bot, more) => eventually(async () => {
  const want = {
    bot_chats_started_total: 2, bot_users_new_total: 1, bot_llm_calls_total: 4,
    'bot_messages_total sender="user"': 3, 'bot_messages_total sender="bot"': 2, ...more,
  }
  const lines = (await (await fetch('http://127.0.0.1:9850/metrics')).text()).split('\n').filter(line => line.includes(`bot="${bot}"`))
  const sum = (name, label = '') => lines.filter(line => line.startsWith(`${name}{`) && line.includes(label))
    .reduce((total, line) => total + Number(line.split(' ').pop()), 0)
  assert.deepEqual(Object.fromEntries(Object.keys(want).map(key => [key, sum(...key.split(' '))])), want)
})

const toolsAndTokens = {
  bot_tool_calls_total: 2, 'bot_tool_calls_total tool="track_parcel"': 1, 'bot_tool_calls_total error=""': 1,
  bot_handover_requests_total: 1, bot_llm_input_tokens_total: 400, bot_llm_output_tokens_total: 80,
}

// expectNoWarning waits until the summary of the service's traces contains the text, and has no warning.
const expectNoWarning = (service, text) => eventually(async () => {
  const {stdout} = await promisify(execFile)(process.env.BOT_EXPORTER, ['check', '--nats'], {env: {}})
  const summary = stdout.split('Traces of service ').find(section => section.startsWith(`${service}:`))
  assert.ok(summary?.includes(text), `expected "${text}" for ${service} in:\n${stdout}`)
  assert.doesNotMatch(summary, /Warning:/)
})

// The guide describes how to derive the synchronous form of stream_turn.
const synchronous = snippet('def stream_turn').match(/def stream_turn.*span.end\(\)/s)[0].replace('await anext', 'next')
const python = (setup, finish = '') =>
  ['build/python/bin/python', fill('agent.py', {setup: setup.map(snippet).join('\n'), finish, 'synchronous stream_turn': synchronous})]
const node = (setup, finish = '') => [process.execPath, fill('agent.mjs', {setup: setup.map(snippet).join('\n'), finish})]
const instrumented = command => ['build/python/bin/opentelemetry-instrument', ...command]
const otlp = {
  OTEL_EXPORTER_OTLP_ENDPOINT: backend, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
  OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20backend', // the receiver's token must take precedence
}
const langfuse = {LANGFUSE_BASE_URL: backend, LANGFUSE_PUBLIC_KEY: 'pk', LANGFUSE_SECRET_KEY: 'sk'}

const withBackend = {
  'python': () => [otlp, ...instrumented(python(['OTLPSpanExporter(', '=trace.get_tracer_provider().add_span_processor(receiver)']))],
  'python-langfuse': () => [langfuse,
    ...python(['OTLPSpanExporter(', 'get_client()'], 'assert langfuse.get_prompt("greeting").prompt == "Hello"')],
  'python-phoenix': () => [{PHOENIX_COLLECTOR_ENDPOINT: `${backend}/v1/traces`}, ...python(['OTLPSpanExporter(', 'phoenix.otel'])],
  'javascript': () => [otlp, ...node(['const receiver', 'const backend'])],
  'javascript-langfuse': () => [langfuse, ...node(['const receiver', 'LangfuseSpanProcessor'],
    'await new (await import("@langfuse/client")).LangfuseClient().prompt.get("greeting");')],
  'java': () => [otlp, 'java', '-cp', 'build/java/*', fill('Agent.java')],
  'go': async () => {
    await promisify(execFile)('go', ['build', '-o', `${folder}/agent`, fill('agent.go')])
    return [otlp, `${folder}/agent`]
  },
  'collector': async () => {
    const config = deployFile('otel-collector.yaml').replace('http://backend.example:4318', backend)
    // A minimal build of the Collector cannot read files or environment variables.
    start(process.env.OTELCOL, `--config=yaml:${config.replace('${env:RECEIVER_TOKEN}', token)}`)
    await eventually(() => fetch('http://127.0.0.1:4319'))
    return [{...otlp, OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:4319'}, ...instrumented(python([]))]
  },
}
for (const [bot, prepare] of Object.entries(withBackend)) {
  const skip = bot === 'collector' && !process.env.OTELCOL && 'OTELCOL is not set'
  test(`${bot}: the backend and the receiver both get all spans`, {skip}, async () => {
    await run(bot, ...await prepare())
    await eventually(() => assert.equal(backendSpans[bot], 9, 'spans at the backend'))
    await expectMetrics(bot, toolsAndTokens)
    await expectNoWarning(bot, '3 user messages')
  })
}

test('two services are counted as one bot', async () => {
  const url = 'http://127.0.0.1:4401'
  const env = {
    ...otlp, OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:4318', OTEL_EXPORTER_OTLP_HEADERS: `Authorization=Bearer%20${token}`,
    OTEL_RESOURCE_ATTRIBUTES: snippet('bot.id=').trim().replace('OTEL_RESOURCE_ATTRIBUTES=', ''),
  }
  // The agent service keeps running, so its spans arrive with its next batch, after the gateway's spans.
  daemons.push(spawn(process.execPath, [fill('agent-service.mjs', {url})], {env: environment('agent', env), stdio: 'inherit'}))
  await eventually(() => fetch(`${url}/ready`))
  await run('gateway', env, ...instrumented(['build/python/bin/python', fill('gateway.py', {url})]))
  await expectMetrics('parcels', toolsAndTokens)
  await expectNoWarning('parcels', '3 user messages')
})

for (const bot of withoutBackend) {
  test(`${bot}: the receiver counts traces and scores`, async () => {
    const settings = snippet('LANGFUSE_SECRET_KEY').replace('receiver.example', '127.0.0.1').replace('parcels', bot).replace('TOKEN', token)
    const env = {...Object.fromEntries(settings.trim().split('\n').map(line => line.split('='))), OTEL_RESOURCE_ATTRIBUTES: ''}
    if (bot.endsWith('-3')) env.PYTHONPATH = 'build/langfuse3' // this version sends scores to /api/public/ingestion
    const command = bot.includes('python') ? ['build/python/bin/python', 'langfuse-only.py'] : [process.execPath, 'langfuse-only.mjs']
    const {stderr} = await run('unknown_service', env, ...command)
    assert.doesNotMatch(stderr, /API error|Failed to export|Error ingesting/i)
    await expectMetrics(bot, {'bot_feedback_total rating="positive"': 2, bot_csat_score_sum: 4, bot_evaluations_total: 2})
  })
}

// Each word of a message causes one LLM call.
const messages = [['c-1', 'hello'], ['c-1', 'two calls'], ['c-2', 'fail']].map(([chat, text]) => ({chat, user: 'u-1', text}))

// startWithOpenAI runs the guide's variables and start command in the environments that install-openai has created.
function startWithOpenAI(bot, command) {
  llmCalls.length = 0
  const variables = snippet('export OTEL_SERVICE_NAME').replace('parcels', bot) + snippet('export OTEL_EXPORTER_OTLP_TRACES_HEADERS')
  const env = environment(bot, {PATH: `bin:${process.env.PATH}`, TOKEN: token, OPENAI_BASE_URL: `${backend}/v1`, OPENAI_API_KEY: 'key'})
  daemons.push(spawn('sh', ['-c', `${variables}exec ${command}`], {cwd: 'build/openai', env, stdio: 'ignore'}))
}

async function expectOpenAICalls(bot) {
  await expectMetrics(bot, {'bot_llm_calls_total error=""': 3, bot_llm_input_tokens_total: 306, bot_llm_output_tokens_total: 36})
  await expectNoWarning(bot, '3 user messages')
}

test('openai-fastapi: the setup commands and the streaming route count all turns', async () => {
  const port = 4402
  copyFileSync(fill('openai-fastapi.py', {port}), 'build/openai/agent.py')
  startWithOpenAI('openai-fastapi', snippet('opentelemetry-instrument python'))
  await eventually(() => fetch(`http://127.0.0.1:${port}`))
  const replies = []
  for (const message of messages) {
    const request = {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(message)}
    replies.push(await fetch(`http://127.0.0.1:${port}/chat`, request).then(response => response.text()).catch(() => 'aborted'))
  }
  assert.deepEqual(replies, ['It is sunny.', 'It is sunny.It is sunny.', 'aborted'])
  await expectOpenAICalls('openai-fastapi')
})

for (const extension of ['mjs', 'cjs']) {
  test(`openai-${extension}: the setup commands count all turns`, async () => {
    let program = readFileSync(fill('openai.js', {messages: JSON.stringify(messages)}), 'utf8')
    if (extension === 'cjs') program = program.replace(/^import (.*) from (.*);/gm, 'const $1 = require($2);')
    writeFileSync(`build/openai/agent.${extension}`, program)
    startWithOpenAI(`openai-${extension}`, snippet('node --import').replace('agent.js', `agent.${extension}`))
    await expectOpenAICalls(`openai-${extension}`)
  })
}
