import {createRequire} from 'node:module'
import {registerInstrumentations} from '@opentelemetry/instrumentation'
import {OpenAIInstrumentation} from '@opentelemetry/instrumentation-openai'
import {provider} from '../shared/otel.mjs'
import {useOpenAI} from '../shared/openai.mjs'

registerInstrumentations({instrumentations: [new OpenAIInstrumentation()]})
const require = createRequire(import.meta.url)
const {OpenAI} = createRequire(require.resolve('langchain-with-openai6'))('openai') // version 6: it does not see 7 yet
await useOpenAI(new OpenAI())
await provider.shutdown()
