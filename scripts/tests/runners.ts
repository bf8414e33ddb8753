/** Starts the test runners. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { pinnedNode, root, toolEnv } from '../lib/prepare.mjs'
import { run } from '../lib/run.mjs'
import type { Queue } from './queue.ts'
import { playwrightSums, type Sums, settle, type VitestReport, vitestSums } from './reports.ts'

/** The tests of one runner, from scripts/lib/selection.mjs. */
export interface Group {
  runner: string
  /** Paths from the root; checks such as `lint` have none. */
  files?: string[]
}

export interface Plan {
  groups: Group[]
  /** Absent for tests that were selected by name. */
  tier?: 'quick' | 'ci' | 'full'
  /** Whether to pause processes at random: stalls.ts. */
  hasStalls?: boolean
}

export const resultsFolder = join(root, 'test-results')
/** The quick and CI tiers try this fraction of the generated cases: apps/node/test/effort.ts. */
const reducedEffort = '0.1'

/** These need the whole machine, and run one after another when the queue is empty. */
export const runsAlone = ({ runner }: Group): boolean =>
  ['drill', 'vm', 'packages', 'release', 'kubernetes'].includes(runner)

export function runGroup({ runner, files = [] }: Group, { tier }: Plan, queue: Queue): Promise<Sums> {
  const isReduced = tier === 'quick' || tier === 'ci'
  const env = { ...(isReduced && { TEST_EFFORT: reducedEffort }), ...toolEnv(), TEST_BUNDLED_ROOT: root }
  const queued = { ...env, TEST_QUEUE: queue.socketPath }
  const shuffleSeed = tier === 'full' ? process.env.TEST_SEED : undefined
  switch (runner) {
    case 'lint':
      return queue.run(runner, () => check(runner, ['biome', 'check', '--error-on-warnings', '.']))
    case 'typecheck':
      return queue.run(runner, () => check(runner, ['npm', 'run', '--silent', 'typecheck']))
    // Whether the migrations and row types match the database schemas.
    case 'drift':
      return queue.run(runner, () =>
        check(runner, [pinnedNode, 'scripts/prisma.mjs', 'drift'], { cwd: join(root, 'packages/db') }),
      )
    case 'short-drill':
      return check(runner, [...drill, '--short'], { env: queued })
    case 'drill':
      return check(runner, drill, { env: queued })
    case 'vm':
    case 'release':
      return vitest(
        runner,
        [pinnedNode, 'scripts/test-appliance.mjs', runner, '--reporter=default'],
        files,
        process.env,
      )
    case 'packages':
      return vitest(runner, [...vitestProject(runner), '--reporter=default'], files, env)
    case 'kubernetes': {
      const inCluster = [pinnedNode, 'appliance/kubernetes/main.ts', 'once']
      return vitest(runner, [...inCluster, ...vitestProject(runner), '--reporter=default'], files, env)
    }
    case 'e2e': {
      const tags = tier === 'quick' ? ['--grep=@quick'] : tier === 'ci' ? ['--grep-invert=@full'] : []
      return playwright([...tags, ...(shuffleSeed ? [`--shuffle=${shuffleSeed}`] : [])], files, queued)
    }
    default: {
      const words = [
        ...vitestProject(runner),
        '--reporter=minimal',
        ...(isReduced ? ['--tagsFilter=!full'] : []),
      ]
      return vitest(runner, words, files, { ...queued, TEST_SHUFFLE: shuffleSeed }, isReduced)
    }
  }
}

const drill = [pinnedNode, '--import=./scripts/lib/test-environment.ts', 'apps/node/test/drill/run-drill.ts']
const vitestProject = (name: string): string[] => ['vitest', 'run', '--allowOnly=false', '--project', name]

/** A check counts as 1 test. */
async function check(
  name: string,
  [command = '', ...args]: string[],
  { cwd = root, env = toolEnv() } = {},
): Promise<Sums> {
  const { status } = await run(command, args, { cwd, env, show: true })
  const failures = status === 0 ? [] : [`${name}: its output is above`]
  return { passed: 1 - failures.length, failed: failures.length, skipped: 0, failures }
}

async function vitest(
  name: string,
  [command = '', ...args]: string[],
  files: string[],
  env: NodeJS.ProcessEnv,
  omitsFull = false,
): Promise<Sums> {
  const file = freshReport(`${name}.json`)
  const report = ['--reporter=json', `--outputFile.json=${file}`]
  const { status } = await run(command, [...args, ...report, ...files], { cwd: root, env, show: true })
  return settle(
    status,
    files,
    readReport(file, (json: VitestReport) => vitestSums(json, omitsFull)),
  )
}

async function playwright(flags: string[], files: string[], env: NodeJS.ProcessEnv): Promise<Sums> {
  const file = freshReport('playwright.json')
  const options = { cwd: root, env: { ...env, PLAYWRIGHT_JSON_OUTPUT_FILE: file }, show: true }
  const { status } = await run('playwright', ['test', '--reporter=json', ...flags, ...files], options)
  return settle(status, files, readReport(file, playwrightSums))
}

function freshReport(name: string): string {
  mkdirSync(resultsFolder, { recursive: true })
  rmSync(join(resultsFolder, name), { force: true })
  return join(resultsFolder, name)
}

function readReport<Report, Result>(file: string, read: (report: Report) => Result): Result | null {
  let report: Report
  try {
    report = JSON.parse(readFileSync(file, 'utf8'))
  } catch {
    return null
  }
  return read(report)
}
