// node record.mjs FOLDER [NAME...]
//
// Runs the programs in programs.json against a mock LLM API, and records their traces together with the expected events.
// Each entry in programs.json can have these keys:
//
//   tools, agents  The tools and agents that the program uses.
//   sends          Differences between the spans and the calls that the mock received, by call number or for "all" calls.
//                  null means that the instrumentation omits the field or the whole call. The duration "too short" means
//                  that the spans cover only a part of the call.
//   env            Variables that a Python or Java program needs in addition to the standard SDK variables in
//                  deploy/docs/how-to/send-traces.md.
//   more           Additional packages, which the compatibility table does not list.
//
// Each recording also needs an entry in exporter/receive/testdata/instrumentation_notes.json for the compatibility table.
import {spawn} from 'node:child_process'
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import {tmpdir} from 'node:os'
import {setTimeout as wait} from 'node:timers/promises'
import {answer} from './mock.mjs'
import {traces} from './otlp.mjs'
import {program} from './program.mjs'

const [folder, ...only] = process.argv.slice(2)
const read = path => JSON.parse(readFileSync(new URL(path, import.meta.url)))
const versions = read('package.json').dependencies
const home = `http://127.0.0.1:${process.env.PORT ?? 21400}`
let calls, requests // of the program that runs
// Every call takes at least this many seconds. The mock waits half of the time before the headers, and half before the rest of the response.
const duration = 0.4

const server = createServer(async (req, res) => {
  const body = Buffer.concat(await req.toArray()), text = body.toString(), path = req.url.split('?')[0]
  if (path.startsWith(elsewhere)) {
    console.log(`sent to the vendor: ${path}`)
    return res.writeHead(404).end()
  }
  if (path.endsWith('/v1/traces')) {
    requests.push(JSON.parse(JSON.stringify(traces(body, req.headers['content-encoding'])), withoutStack))
    const type = req.headers['content-type'] ?? 'application/json'
    return res.setHeader('Content-Type', type).end(type.endsWith('json') ? '{}' : '')
  }
  const {status = 200, headers, json, events, stalls} = answer(path, /^{/.test(text) ? JSON.parse(text) : {}, calls)
  await wait(duration * 500)
  res.writeHead(status, {'Content-Type': json ? 'application/json' : 'text/event-stream', ...headers}).flushHeaders()
  const parts = json ? [JSON.stringify(json)] : events.map(e => `${e.type ? `event: ${e.type}\n` : ''}data: ${e === '[DONE]' ? e : JSON.stringify(e)}\n\n`)
  if (parts.length > 1) res.write(parts.shift())
  await wait(duration * 500)
  res.write(parts.join(''))
  if (!stalls) res.end()
})

// Every address is that of the mock, and detectors of clouds and the vendors' own telemetry are off.
const env = {
  PATH: process.env.PATH, HOME: '/nonexistent', MOCK: home,
  OTEL_SERVICE_NAME: 'shop', OTEL_EXPORTER_OTLP_ENDPOINT: home, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${home}/v1/traces`, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
  OTEL_NODE_RESOURCE_DETECTORS: 'env', OTEL_METRICS_EXPORTER: 'none', OTEL_LOGS_EXPORTER: 'none',
  OPENAI_BASE_URL: `${home}/v1`, OPENAI_API_KEY: 'none', ANTHROPIC_BASE_URL: home, ANTHROPIC_API_KEY: 'none',
  GOOGLE_GEMINI_BASE_URL: home, GOOGLE_API_KEY: 'none',
  AWS_ENDPOINT_URL: home, AWS_REGION: 'us-east-1', AWS_ACCESS_KEY_ID: 'none', AWS_SECRET_ACCESS_KEY: 'none', AWS_EC2_METADATA_DISABLED: 'true',
  LANGSMITH_TRACING_MODE: 'otel', LANGSMITH_ENDPOINT: home, LANGSMITH_API_KEY: 'none',
  TRACELOOP_BASE_URL: home, TRACELOOP_TELEMETRY: 'false', MASTRA_TELEMETRY_DISABLED: '1', DO_NOT_TRACK: '1',
}

// Programs for Python and Java get the variables that the page begins with, and the addresses of vendors lead elsewhere.
const elsewhere = '/elsewhere'
const page = {
  ...env, PYTHONPATH: 'shared', PYTHONDONTWRITEBYTECODE: '1', OTEL_RESOURCE_PROVIDERS_AWS_ENABLED: 'false', OTEL_RESOURCE_PROVIDERS_AZURE_ENABLED: 'false', OTEL_RESOURCE_PROVIDERS_GCP_ENABLED: 'false',
  OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/protobuf', OTEL_TRACES_SAMPLER: 'always_on', OTEL_EXPORTER_OTLP_PROTOCOL: undefined,
  OTEL_EXPORTER_OTLP_ENDPOINT: home + elsewhere, LANGSMITH_ENDPOINT: home + elsewhere, LANGSMITH_TRACING_MODE: undefined, TRACELOOP_BASE_URL: home + elsewhere,
  OPENAI_API_BASE: env.OPENAI_BASE_URL, LITELLM_LOCAL_MODEL_COST_MAP: 'True', CREWAI_DISABLE_TELEMETRY: 'true', CREWAI_TRACING_ENABLED: 'false', LANGFUSE_PUBLIC_KEY: 'none', LANGFUSE_SECRET_KEY: 'none',
}

async function run(row) {
  calls = []
  requests = []
  const file = `programs/${program(row)}`, folder = `build/${row.name}`
  const [given, command, ...options] = {
    go: () => [env, `node_modules/${row.name}`],
    java: () => [page, 'java', ...java(`${readFileSync(`${folder}/classpath`)}`), file],
    mjs: () => [env, process.execPath, file],
    py: () => [page, `${folder}/bin/python`, '-P', file],
  }[file.split('.').pop()]()
  const home = mkdtempSync(`${tmpdir()}/home`)
  const own = Object.fromEntries(Object.entries(row.env ?? {}).map(([name, value]) => [name, value.replace('MOCK', env.MOCK)]))
  const child = spawn(command, options, {env: {...given, HOME: home, ...own}, stdio: 'inherit'})
  const code = await new Promise(done => child.on('exit', done))
  rmSync(home, {recursive: true})
  if (code || !requests.length) throw new Error(`${row.name} ended with ${code} and sent ${requests.length} requests`)
}

function java(classpath) {
  const agent = classpath.split(':').find(path => path.includes('opentelemetry-javaagent'))
  return [...agent ? [`-javaagent:${agent}`, '-Dotel.javaagent.enabled=true'] : [], '-cp', classpath] // else it leaves out what runs from source
}

// truth is what happened, as far as the instrumentation sends it.
function truth({tools = [], agents = {}, sends = {}, prices}) {
  const told = calls.flatMap((call, i) => {
    const own = sends[i + 1]
    if (own === null) return []
    if (prices?.[call.model] && !call.error) call.cost = cost(call, prices[call.model])
    return [Object.fromEntries(Object.entries({...call, duration, ...sends.all, ...own}).filter(([, value]) => value !== null))]
  })
  return [...told, ...tools.map(tool => ({type: 'tool.called', tool})), ...Object.entries(agents).flatMap(([agent, results]) => [results].flat().map(result => ({type: 'agent.finished', agent, result})))]
}

// cost is in USD, by prices for a million tokens of the input, the cache and the output.
function cost({input_tokens, cache_read_tokens = 0, output_tokens = 0}, [input, cache = 0, output = 0]) {
  return +(((input_tokens - cache_read_tokens) * input + cache_read_tokens * cache + output_tokens * output) / 1e6).toFixed(12)
}

// Recordings leave out what names the machine, and long texts. The start of the first stack frame stays, because the receiver looks for it.
const withoutStack = (_, v) => typeof v === 'string' ? v.replace(/((?:\\n|\n)\s+at ).*|Traceback \(most recent .*/s, '$1') : v
const short = a => !/^(input|output)\.value$|stack_?trace/.test(a.key) && JSON.stringify(a).length < 3000 && !['{}', '{"stringValue":""}'].includes(JSON.stringify(a.value))
function tidy(request) {
  for (const {resource, scopeSpans} of request.resourceSpans) {
    resource.attributes = resource.attributes.filter(a => /^(service\.name|telemetry\.sdk\.)/.test(a.key))
    for (const s of scopeSpans.flatMap(scope => scope.spans)) for (const x of [s, ...s.events ?? []]) x.attributes = (x.attributes ?? []).filter(short)
  }
  return request
}

await new Promise(done => server.listen(new URL(home).port, '127.0.0.1', done))
for (const row of read('programs.json')) {
  if (only.length && !only.includes(row.name)) continue
  await run(row)
  const lines = all => all.map(x => JSON.stringify(x)).join(',\n')
  const packages = row.packages.map(p => versions[p] ? `${p} ${versions[p]}`.replace(/^.* npm:(.*)@/, '$1 ') : p.replace(/\[.*\]/, ''))
  const language = {py: ' for Python', java: ' for Java'}[program(row).split('.').pop()]
  if (language) packages.push(packages.pop().replace(/^\S+ \S+/, `$&${language}`))
  writeFileSync(`${folder}/${row.name}.json`, `{"packages": ${JSON.stringify(packages)},\n"events": [\n${lines(truth(row))}\n],\n"requests": [\n${lines(requests.map(tidy))}\n]}\n`)
  console.log(`${row.name}: ${calls.length} calls, ${requests.length} requests`)
}
server.close()
