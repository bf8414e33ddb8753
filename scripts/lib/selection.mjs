// Selects the groups of tests for a run: a tier, or tests by name. The 3 tiers are fixed, and each includes the previous one:
// quick (`npm test`), ci (`.ci/run`) and full (`npm run test:full`).
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './prepare.mjs'

/** @typedef {import('../tests/runners.ts').Group} Group */

const checks = ['lint', 'typecheck', 'drift']
/** The first suffix that matches decides. */
const suffixes = {
  integration: '.integration.test.ts',
  vm: '.vm.test.ts',
  packages: '.packages.test.ts',
  release: '.release.test.ts',
  kubernetes: '.kubernetes.test.ts',
  e2e: '.spec.ts',
  unit: '.test.ts',
}
const fullRunners = ['unit', 'integration', 'e2e', 'drill', 'vm']
export const runnerNames = [...checks, ...fullRunners, 'short-drill', 'packages', 'release', 'kubernetes']

/**
 * The integration tests of the quick tier. Every other one is in the CI tier by default. A file in this list needs neither root
 * nor a large program, and `npm test` must stay within 5 minutes on two cores.
 */
const quickIntegration = [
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
  'apps/node/test/integration/restarts.integration.test.ts',
  'apps/node/test/integration/restore.integration.test.ts',
  // The data of earlier releases.
  'apps/node/test/compat/old-data.integration.test.ts',
  // A cluster of three that loses a node, and an edge node.
  'apps/node/test/integration/sdk-cluster.integration.test.ts',
  'apps/node/test/integration/edge-basics.integration.test.ts',
  'apps/node/test/integration/operation-paths.integration.test.ts',
  // Who may read, on every read path of a core node and an edge node.
  'apps/node/test/guarantees/access/access-model.integration.test.ts',
]

/** Files that only the full tier runs, besides the VM tests. A single test is moved there by its tag `full`. */
export const fullOnly = [
  // They build the product or an earlier release.
  'apps/node/test/compat/edge-update.integration.test.ts',
  'apps/node/test/compat/relay-gateway-update.integration.test.ts',
  'apps/node/test/integration/npm-install.integration.test.ts',
  // It needs 2 more browsers.
  'apps/admin/e2e/browsers/core-story.spec.ts',
  // Slow variations: chaos/disk-full and chaos/cluster cover a full disk and the network lab in the CI tier.
  'apps/node/test/integration/cluster-nospace.integration.test.ts',
  'apps/node/test/lab/lab-node.integration.test.ts',
  'apps/node/test/lab/lab.integration.test.ts',
  // Whole clusters in a browser: device-policy and the command's cluster test cover these features in the CI tier.
  'apps/admin/e2e/lockout.spec.ts',
  'apps/admin/e2e/replace-node.spec.ts',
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
const withTests = (groups) => groups.filter(({ files }) => files === undefined || files.length > 0)

/** @returns {Group[]} */
export function quick() {
  return [
    ...checks.map((runner) => ({ runner })),
    { runner: 'unit', files: filesOf('unit').filter((path) => !isBenchmark(path)) },
    { runner: 'integration', files: quickIntegration },
    { runner: 'e2e', files: filesOf('e2e').filter((path) => contains(path, '@quick')) },
  ]
}

/** @returns {Group[]} */
export const ci = () =>
  named([...checks, 'unit', 'integration', 'e2e', 'short-drill']).map(({ runner, files }) => ({
    runner,
    files: files?.filter((path) => !fullOnly.includes(path)),
  }))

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
      runner in suffixes ? { runner, files: filesOf(runner).filter(isWanted) } : { runner },
    ),
  )
}
