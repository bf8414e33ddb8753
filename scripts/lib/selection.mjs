// Selects the groups of tests for a run: the quick run, the full run, the slow tests of a change, or tests by name.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { affected } from './areas.mjs'
import { root } from './prepare.mjs'
import { StepError } from './run.mjs'

/**
 * Tests that run together. Groups run one after another.
 * @typedef {object} Group
 * @property {string} runner one of `runnerNames`
 * @property {string[]} [files] paths from the root; checks such as `lint` have none
 * @property {'quick' | 'rest'} [part] the part that the quick run covers, or the part that it leaves; by default both
 */

const checks = ['lint', 'typecheck', 'drift']
/** The first suffix that matches decides. Release tests have a command of their own. */
const suffixes = {
  integration: '.integration.test.ts',
  vm: '.vm.test.ts',
  packages: '.packages.test.ts',
  release: '.release.test.ts',
  e2e: '.spec.ts',
  unit: '.test.ts',
}
const fullRunners = ['unit', 'integration', 'e2e', 'vm']
export const runnerNames = [...checks, ...fullRunners, 'packages']

/**
 * The integration tests of the quick run. Every other one belongs to the full run. A file in this list needs neither root
 * nor a large program, and `npm test` must stay within 8 minutes on two cores.
 */
export const quickIntegration = [
  // One node.
  'apps/node/src/http/server/cross-site.integration.test.ts',
  'apps/node/src/http/server/endpoints.integration.test.ts',
  'apps/node/test/integration/api.integration.test.ts',
  'apps/node/test/integration/files.integration.test.ts',
  'apps/node/test/integration/hooks.integration.test.ts',
  'apps/node/test/integration/messaging.integration.test.ts',
  'apps/node/test/integration/policy.integration.test.ts',
  'apps/node/test/integration/sdk.integration.test.ts',
  // A crash and a restore.
  'apps/node/test/chaos/kill.integration.test.ts',
  'apps/node/test/integration/restore.integration.test.ts',
  // The data of earlier releases.
  'apps/node/test/compat/old-data.integration.test.ts',
  // A cluster of three that loses a node, and an edge node.
  'apps/node/test/integration/sdk-cluster.integration.test.ts',
  'apps/node/test/integration/edge-basics.integration.test.ts',
]

const resultFolders = /^(node_modules|\.next|out|dist(-.*)?|generated)$/
const filesBelow = (folder) =>
  readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return [`${folder}/${entry.name}`]
    return resultFolders.test(entry.name) ? [] : filesBelow(`${folder}/${entry.name}`)
  })
const runnerOf = (path) => Object.keys(suffixes).find((runner) => path.endsWith(suffixes[runner]))
const allFiles = ['packages', 'apps', 'bench', 'appliance'].flatMap(filesBelow)
const filesOf = (runner) => allFiles.filter((path) => runnerOf(path) === runner)
const contains = (path, text) => readFileSync(join(root, path), 'utf8').includes(text)
const isBenchmark = (path) => path.startsWith('bench/')
/** The quick run gives such a file fewer generated cases. */
const scalesWithEffort = (path) => contains(path, "/effort.ts'")
const withTests = (groups) => groups.filter(({ files }) => files === undefined || files.length > 0)

/** @returns {Group[]} */
export function quick() {
  return [
    ...checks.map((runner) => ({ runner })),
    { runner: 'unit', part: 'quick', files: filesOf('unit').filter((path) => !isBenchmark(path)) },
    { runner: 'integration', part: 'quick', files: quickIntegration },
    { runner: 'e2e', part: 'quick', files: filesOf('e2e').filter((path) => contains(path, '@quick')) },
  ]
}

/** @returns {Group[]} the full run without the tests that the quick run has covered in full */
export function rest() {
  const isLeft = {
    unit: (path) => isBenchmark(path) || scalesWithEffort(path),
    integration: (path) => !quickIntegration.includes(path) || scalesWithEffort(path),
    e2e: () => true,
    vm: () => true,
  }
  return fullRunners.map((runner) => ({
    runner,
    part: 'rest',
    files: filesOf(runner).filter(isLeft[runner]),
  }))
}

/** @returns {Group[]} */
export const full = () => named([...checks, ...fullRunners])

/**
 * @param {string[]} words names of runners and parts of paths
 * @returns {Group[]}
 */
export function named(words) {
  const runners = runnerNames.filter((name) => words.includes(name))
  const parts = words.filter((word) => !runnerNames.includes(word))
  const isWanted = (path) => parts.length === 0 || parts.some((part) => path.includes(part))
  return withTests(
    (runners.length > 0 ? runners : ['unit', 'integration', 'e2e']).map((runner) =>
      checks.includes(runner) ? { runner } : { runner, files: filesOf(runner).filter(isWanted) },
    ),
  )
}

/**
 * The part of `rest` that covers the areas of these files.
 * @returns {{ groups: Group[], areaNames: string[] }}
 */
export function slowTestsOf(changedFiles) {
  const slow = rest()
  const { areaNames, tests } = affected(
    changedFiles,
    slow.flatMap(({ files }) => files),
  )
  const groups = slow.map((group) => ({
    ...group,
    files: group.files.filter((path) => tests.includes(path)),
  }))
  return { groups: withTests(groups), areaNames }
}

/**
 * Files that differ from a commit, including uncommitted, new and deleted ones.
 * @param {string} [since] by default the upstream of this branch, or else main
 */
export function changedFiles(since) {
  const candidates = since === undefined ? ['@{upstream}', 'main', 'origin/main'] : [since]
  const known = candidates.find((name) => git('rev-parse', '--verify', '-q', `${name}^{commit}`))
  const [base] = (known && git('merge-base', 'HEAD', known)) ?? []
  if (!base) throw new StepError(`git cannot compare with ${candidates.join(' or ')}: run npm run test:full`)
  const differ = git('diff', '--name-only', '--no-renames', base) ?? []
  const untracked = git('ls-files', '--others', '--exclude-standard') ?? []
  return { base, files: [...differ, ...untracked] }
}

/** The lines of its output; null when it fails. */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.split('\n').filter(Boolean) : null
}
