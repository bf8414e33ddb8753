import './scripts/lib/test-environment.ts'
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { expandMacros } from './apps/admin/locales/macros.ts'

// Hang guards, not expectations: a loaded two-core machine may be slow, but a test that takes so long is stuck.
const unitTimeoutMs = 180_000
const integrationTimeoutMs = 180_000
const packagesTimeoutMs = 900_000
const kubernetesTimeoutMs = 1_800_000
/** Of `expect.poll`, which by itself gives up after a second. */
const expect = { poll: { timeout: 30_000 } }
const cores = availableParallelism()
/** Unit tests end a run. The additional worker keeps the processor busy while another waits for a timer or a thread. */
const unitWorkers = cores + 1
/** Integration tests spend much of their time waiting for elections, leases and timeouts. */
const integrationWorkers = Math.ceil(1.5 * cores)

/**
 * Threads strip the types of what they load by WebAssembly, and V8 may free a wrapper of it that another thread is about to
 * replace (WasmImportWrapperCache), which ends the process. With this budget none is ever replaced. The bundle of
 * the product has no types to strip.
 */
const execArgv = ['--wasm-wrapper-tiering-budget=1000000000']
/**
 * X509Certificate.toLegacyObject(), by which vitest shows a certificate, breaks node:tls for the rest of the process when
 * it comes first (Node 26.15).
 */
const tlsFirst = '--import=node:tls'
/** Most test code runs too briefly to repay the optimizing compiler, and early or parallel collections cost processor time. */
const thriftyV8 = [
  '--invocation-count-for-turbofan=30000',
  '--single-threaded-gc',
  '--initial-old-space-size=512',
]
/**
 * Node loads these sources itself. Vite's transform would cost processor time, and turn every use of an import into the call of a
 * getter. Test files and the UI's own code, with its JSX and macros, still need Vite.
 */
const nativeSources =
  /\/(apps\/(node|admin\/locales)|packages\/(api|db))\/.*(?<!\.test|seed|buffer-equality)\.ts$/
/** The files of a worker share its process, and so its loaded modules and its facility. */
const sharedWorkers = {
  pool: 'forks',
  isolate: false,
  unstubGlobals: true,
  unstubEnvs: true,
  restoreMocks: true,
  execArgv: [...execArgv, tlsFirst, ...thriftyV8],
}
const setupFiles = [
  'apps/node/test/queue/vitest-setup.ts',
  'apps/node/test/property-seed.ts',
  'apps/node/test/buffer-equality.ts',
]
const tags = [{ name: 'full', description: 'A slow variation, which only the full tier runs' }]
const folders = ['packages', 'apps/node', 'apps/admin', 'bench', 'appliance']
const files = (suffix: string) => folders.map((folder) => `${folder}/**/*.${suffix}`)
const ignored = ['**/node_modules/**', '**/out/**', '**/e2e/**', '**/.next/**']
const integration = ['integration.test.ts']
/** They build packages and start machines: run only by name. */
const packages = ['packages.test.ts']
/** They run inside the cluster of appliance/kubernetes: npm run test:kubernetes. */
const kubernetes = ['kubernetes.test.ts']
/** They start virtual machines: npm run test:vm and npm run test:release, see appliance/test/vitest.config.ts. */
const machines = ['vm.test.ts', 'release.test.ts']

/**
 * The longest begin first, so that none is left to run alone at the end: clusters, what else waits long, other nodes, then
 * what is tried with thousands of cases. The files that share a facility follow each other, so that it starts once per worker.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const ranks = [
      /alarm-table\.test/,
      /cluster\S*\.integration/,
      /\/test\/(lab|chaos|integration\/(edge|backup|copies|relay|topology))\S*\.integration/,
      /(replay|oci-contents|site-updates)\.integration/,
      /\.integration/,
      /simulation|property/,
    ]
    const rank = ({ moduleId }: TestSpecification) => {
      const found = ranks.findIndex((each) => each.test(moduleId))
      if (readFileSync(moduleId, 'utf8').includes('sharedFacility(')) return ranks.length
      return found === -1 ? ranks.length : found
    }
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b))
  }
}

const expandUiMacros = (source: string, path: string): string | null =>
  /\/apps\/admin\/.*\.tsx?$/.test(path) ? expandMacros(source, path) : null

/** The full tier shuffles the files, to find tests that depend on their order. */
const shuffleSeed = process.env.TEST_SHUFFLE

export default defineConfig({
  test: {
    sequence: shuffleSeed
      ? { shuffle: { files: true }, seed: Number(shuffleSeed) }
      : { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: 'integration',
          tags,
          setupFiles: [...setupFiles, 'apps/node/test/integration-setup.ts'],
          include: integration.flatMap(files),
          exclude: ignored,
          ...sharedWorkers,
          maxWorkers: integrationWorkers,
          testTimeout: integrationTimeoutMs,
          hookTimeout: integrationTimeoutMs,
          expect,
        },
      },
      {
        plugins: [{ name: 'lingui-macros', enforce: 'pre', transform: expandUiMacros }],
        oxc: { jsx: { runtime: 'automatic' } },
        test: {
          name: 'unit',
          tags,
          setupFiles,
          include: files('test.ts'),
          exclude: [...ignored, ...[...integration, ...packages, ...kubernetes, ...machines].flatMap(files)],
          ...sharedWorkers,
          server: { deps: { external: [nativeSources] } },
          maxWorkers: unitWorkers,
          sequence: { groupOrder: 1 },
          testTimeout: unitTimeoutMs,
          hookTimeout: unitTimeoutMs,
          expect,
        },
      },
      {
        test: {
          name: 'packages',
          include: packages.flatMap(files),
          exclude: ignored,
          pool: 'forks',
          execArgv,
          fileParallelism: false,
          testTimeout: packagesTimeoutMs,
          hookTimeout: packagesTimeoutMs,
          expect,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          name: 'kubernetes',
          include: kubernetes.flatMap(files),
          exclude: ignored,
          pool: 'forks',
          execArgv: [...execArgv, tlsFirst],
          fileParallelism: false,
          disableConsoleIntercept: true,
          testTimeout: kubernetesTimeoutMs,
          hookTimeout: kubernetesTimeoutMs,
          expect,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
})
