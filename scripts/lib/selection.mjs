// Which tests `npm test` runs: all, those that were named, or those that the changes of the checkout can affect.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './prepare.mjs'
import { StepError } from './run.mjs'
import { specFiles } from './runners.mjs'

const ordinary = ['lint', 'typecheck', 'drift', 'unit', 'integration', 'e2e', 'vm']
export const runnerNames = [...ordinary, 'packages']
const vitestProjects = ['unit', 'integration', 'packages']

/**
 * @typedef {object} Selection
 * @property {Set<string>} runners
 * @property {{ projects: string[], filters?: string[], related?: string[] }[]} vitest its calls: see `runners.vitest`
 * @property {string[]} playwright its arguments
 */

/** @param {string[]} words names of runners and parts of file names; none: every test but the packages */
export function named(words) {
  const runners = new Set(words.length === 0 ? ordinary : words.filter((word) => runnerNames.includes(word)))
  const filters = words.filter((word) => !runnerNames.includes(word))
  if (runners.size === 0) {
    // Only parts of names: every runner that has such a file.
    runners.add('unit').add('integration')
    const specs = specFiles()
    if (filters.some((word) => specs.some((spec) => spec.includes(word)))) runners.add('e2e')
  }
  const projects = vitestProjects.filter((name) => runners.has(name))
  return { runners, vitest: projects.length > 0 ? [{ projects, filters }] : [], playwright: filters }
}

/**
 * Runners whose every test a changed file may affect, although none imports it: tests start the daemon as a process, open
 * the built browser UI and boot the image. The first rule that fits a file counts.
 */
const rules = [
  {
    what: 'what all tests run on',
    files: /^(package(-lock)?|tsconfig.*)\.json$|^(vitest|playwright)\.config\.ts$|^(scripts|\.ci)\//,
    runners: ['drift', 'unit', 'integration', 'e2e', 'vm'],
  },
  { what: 'tests', files: /\.(test|spec)\.ts$|-fixture\.ts$|^apps\/admin\/e2e\//, runners: [] },
  { what: 'documents', files: /\.(md|png)$/, runners: [] },
  // Some are programs that tests start, or are imported by one.
  { what: 'the laboratory', files: /^apps\/node\/test\/(lab|chaos)\//, runners: ['integration'] },
  { what: 'tools of tests', files: /^apps\/node\/test\//, runners: ['integration', 'e2e'] },
  { what: 'the databases', files: /^packages\/db\//, runners: ['drift', 'unit', 'integration', 'e2e'] },
  {
    what: 'the image',
    files: /^(appliance|apps\/node\/src\/machine)\//,
    runners: ['unit', 'integration', 'vm'],
  },
  { what: 'the daemon', files: /^(apps\/node|packages|bin)\//, runners: ['integration', 'e2e'] },
  { what: 'the examples', files: /^examples\//, runners: ['integration'] },
  { what: 'the browser UI', files: /^apps\/admin\//, runners: ['e2e'] },
]

/** @returns {Map<string, Set<string>>} those runners, and what has changed for each */
function affectedWhole(files) {
  const causes = new Map()
  for (const file of files) {
    const { what, runners = [] } = rules.find((rule) => rule.files.test(file)) ?? {}
    for (const runner of runners) causes.set(runner, (causes.get(runner) ?? new Set()).add(what))
  }
  return causes
}

/** @returns {Selection & { why: string }} */
export function changed({ base, files } = changedFiles()) {
  const present = files.filter((path) => existsSync(join(root, path)))
  const whole = affectedWhole(files)
  const specs = files.some((file) => file.startsWith('apps/admin/e2e/'))
  const all = ['unit', 'integration'].filter((name) => whole.has(name))
  const some = ['unit', 'integration'].filter((name) => !whole.has(name))
  const causes = [...whole].map(([runner, what]) => `${runner} (${[...what].join(', ')})`)
  return {
    runners: new Set([
      'lint',
      'typecheck',
      'unit',
      'integration',
      ...whole.keys(),
      ...(specs ? ['e2e'] : []),
    ]),
    vitest: [
      ...(some.length > 0 ? [{ projects: some, related: [...present, ...readers()] }] : []),
      ...(all.length > 0 ? [{ projects: all }] : []),
    ],
    playwright: whole.has('e2e') ? [] : [`--only-changed=${base}`],
    why: `${files.length} files differ from ${base.slice(0, 9)}: lint, types, what imports them${causes.map((each) => `, all of ${each}`).join('')}`,
  }
}

/**
 * Files that differ from the branch that this one goes to, its upstream or else main: what is not committed, new and deleted files, and
 * what the commits since then changed.
 */
function changedFiles() {
  const branch = ['@{upstream}', 'main', 'origin/main'].find((name) =>
    git('rev-parse', '--verify', '-q', name),
  )
  const [base] = (branch && git('merge-base', 'HEAD', branch)) ?? []
  if (!base) throw new StepError('git knows no upstream and no branch main to compare with: run npm test')
  const differ = git('diff', '--name-only', '--no-renames', base) ?? []
  const untracked = git('ls-files', '--others', '--exclude-standard') ?? []
  return { base, files: [...differ, ...untracked] }
}

/** Unit tests that read files of the repository, which they do not import. */
function readers() {
  const paths = git('grep', '-lE', 'import\\.meta\\.(dirname|url)|repoRoot', '--', '*.test.ts') ?? []
  return paths.filter((path) => !/\.[a-z]+\.test\.ts$/.test(path))
}

/** Lines of its answer; null when it refuses. */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.split('\n').filter(Boolean) : null
}
