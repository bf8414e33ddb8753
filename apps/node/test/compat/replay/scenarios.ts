/** Reads the scenarios in cases/, and runs each in namespaces of its own. */
import { execFile } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { faketimeLibrary } from '../../lab/clock.ts'
import { jsonLines } from '../json-lines.ts'
import { latestRelease } from '../release-build.ts'
import { normalise } from './normalise.ts'
import { type Json, type Results, readExamples } from './recordings.ts'

export interface Scenario {
  name: string
  cases: { name: string; steps: string[] }[]
}

export interface Run {
  results: Results
  /** By case name: the commands with their standard error. */
  transcripts: Record<string, string>
}

const startMs = Date.parse('2027-01-12T12:00:00Z')
export const scenarioGuardMs = 15 * 60_000
const maxOutputBytes = 64 * 1024 ** 2
/** The end of the PID namespace ends every process that the scenario started. */
const namespaces = ['--map-root-user', '--net', '--uts', '--mount', '--pid', '--mount-proc', '--kill-child']
/** A session of its own keeps other tests from starving the node's low-priority threads: see spawn-apart.ts. */
const shell = ['--pdeathsig', 'KILL', 'unshare', ...namespaces, 'setsid', 'bash', '--norc']

function readScenario(path: string): Scenario {
  const sections = readFileSync(path, 'utf8').split(/^## /m).slice(1)
  const cases = sections.map((section) => {
    const [name = '', ...lines] = section.split('\n')
    return { name, steps: lines.filter((line) => line !== '' && !line.startsWith('#')) }
  })
  return { name: basename(path, '.sh'), cases }
}

export const scenarios = globSync(join(import.meta.dirname, 'cases/*.sh'))
  .toSorted()
  .map(readScenario)

const quoted = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`

function scriptOf({ cases }: Scenario): string {
  return [
    'source "$REPLAY/sandbox/shell.sh"',
    ...readExamples().flatMap(({ file, text }) => (file ? `printf %s ${quoted(text)} > ${file}` : [])),
    ...cases.flatMap(({ steps }) => steps.map((step) => `step ${quoted(step)}`)),
  ].join('\n')
}

function outputOf(stdout: string): { output?: Json[] } {
  try {
    return { output: jsonLines(stdout) as Json[] }
  } catch {
    return {}
  }
}

/** @param root the built checkout whose `holdfast` runs */
export async function runScenario(scenario: Scenario, root: string): Promise<Run> {
  const offsetSeconds = Math.round((startMs - Date.now()) / 1000)
  const env = {
    PATH: `${root}/bin:${dirname(process.execPath)}:/usr/bin:/usr/sbin:${process.env.PATH}`,
    CHECKOUT: root,
    // It spares each command of this checkout a search for sources that are newer than the bundle.
    TEST_BUNDLED_ROOT: process.env.TEST_BUNDLED_ROOT,
    REPLAY: import.meta.dirname,
    VERSION: latestRelease.version,
    FAKETIME: `${offsetSeconds < 0 ? '' : '+'}${offsetSeconds}`,
    FAKETIME_LIBRARY: faketimeLibrary(),
  }
  const limits = { maxBuffer: maxOutputBytes, timeout: scenarioGuardMs, killSignal: 'SIGKILL' } as const
  const running = promisify(execFile)('setpriv', shell, { env, ...limits })
  // If the shell ends early, its own error is the one to report.
  running.child.stdin?.on('error', () => {}).end(scriptOf(scenario))
  const fields = (await running).stdout.split('\0')

  const { results, transcripts }: Run = { results: {}, transcripts: {} }
  for (const { name, steps } of scenario.cases) {
    transcripts[name] = ''
    results[name] = steps.map((run, index) => {
      const [exit, stdout = '', stderr] = fields.splice(0, 3)
      transcripts[name] += `Step ${index} exited with ${exit}: ${run}\n${stderr}`
      // Silence is a result only where JSON was requested.
      return {
        run,
        exit: Number(exit),
        ...((stdout !== '' || /--json|^(messages|accounts)\b/.test(run)) && outputOf(stdout)),
      }
    })
  }
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  return { results: normalise(results, { startMs, version }), transcripts }
}
