// node install.mjs [NAME...]
//
// Gives each program for Python and Java an environment of its own, as their packages disagree about versions.
import {execFileSync} from 'node:child_process'
import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {program} from './program.mjs'

const uv = 'uv==0.13.15', day = '2026-12-24' // no package for Python is newer
const needed = ['opentelemetry-distro>=0.60b0', 'opentelemetry-exporter-otlp-proto-http']

const only = process.argv.slice(2)
const run = (command, ...options) => execFileSync(command, options, {stdio: 'inherit'})

function python(folder, {packages, more = []}) {
  if (!existsSync('build/uv')) {
    run('python3', '-m', 'venv', 'build/uv')
    run('build/uv/bin/pip', 'install', '--quiet', uv)
  }
  run('build/uv/bin/uv', 'venv', '--quiet', '--clear', folder)
  run('build/uv/bin/uv', 'pip', 'install', '--quiet', '--python', folder, '--exclude-newer', day, ...packages.map(p => p.split(' ', 2).join('==')), ...more, ...needed)
}

// Java's packages are GROUP:NAME[:VERSION], of which boms say the versions of others.
function java(folder, {boms = [], more}) {
  const dependencies = (names, more = '') => `<dependencies>${names.map(name => {
    const [group, artifact, version] = name.split(':')
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId>${version ? `<version>${version}</version>` : ''}${more}</dependency>`
  }).join('')}</dependencies>`
  mkdirSync(folder, {recursive: true})
  writeFileSync(`${folder}/pom.xml`, `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
<dependencyManagement>${dependencies(boms, '<type>pom</type><scope>import</scope>')}</dependencyManagement>
${dependencies(more)}</project>`)
  run('mvn', '--quiet', '--batch-mode', '--file', `${folder}/pom.xml`, 'dependency:build-classpath', '-Dmdep.outputFile=classpath')
}

for (const row of ['programs.json', 'voice.json'].flatMap(file => JSON.parse(readFileSync(file)))) {
  const install = {py: python, java}[program(row).split('.').pop()]
  if (!install || only.length && !only.includes(row.name)) continue
  console.log(`${row.name}: installing`)
  install(`build/${row.name}`, row)
}
