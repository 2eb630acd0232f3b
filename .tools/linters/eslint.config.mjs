// What code in JavaScript and TypeScript must pass: the recommended rules.
import js from '@eslint/js'
import globals from 'globals'
import typescript from 'typescript-eslint'

export default [
  js.configs.recommended,
  ...typescript.configs.strict.map((c) => ({ ...c, files: ['**/*.ts'] })),
  {
    languageOptions: { globals: globals.node }, linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: { 'no-empty': ['error', { allowEmptyCatch: true }], 'no-unused-vars': ['error', { varsIgnorePattern: '^_$' }] },
  },
  {
    files: ['deploy/bridges/bot-framework/*.js'],
    languageOptions: { sourceType: 'commonjs', globals: { adapter: 'readonly' } }, // of the bot
  },
  {
    files: ['deploy/bridges/botpress/*.js'], // what Botpress gives its hooks and cards
    languageOptions: { globals: { axios: 'readonly', client: 'readonly', env: 'readonly', event: 'readonly', metadata: 'readonly', outgoingEvent: 'readonly' } },
  },
]
