// The test runners: each returns how many of its tests passed, failed and were skipped, read from its own report.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { pinnedNode, root, toolEnv } from './prepare.mjs'
import { run } from './run.mjs'

const reports = join(root, 'test-results')

/** A check that knows only good and bad counts as one test. */
async function check(command, args, options = {}) {
  const { status } = await run(command, args, { cwd: root, env: toolEnv(), show: true, ...options })
  return status === 0 ? { passed: 1, failed: 0, skipped: 0 } : { passed: 0, failed: 1, skipped: 0 }
}

export const runDrill = (args = []) =>
  check(pinnedNode, [
    '--import=./scripts/lib/test-environment.ts',
    'apps/node/test/drill/run-drill.ts',
    ...args,
  ])

/** The quick tier tries this fraction of the generated cases: apps/node/test/effort.ts. */
const quickEffort = '0.1'

/**
 * Runs a group of scripts/lib/selection.mjs.
 * @param {import('./selection.mjs').Group} group
 */
export function runGroup({ runner, files, tier }) {
  const env = { ...(tier === 'quick' && { TEST_EFFORT: quickEffort }), TEST_BUNDLED_ROOT: root, ...toolEnv() }
  switch (runner) {
    case 'lint':
      return check('biome', ['check', '--error-on-warnings', '.'])
    case 'typecheck':
      return check('npm', ['run', '--silent', 'typecheck'])
    // Whether the migrations and row types match the database schemas.
    case 'drift':
      return check(pinnedNode, ['scripts/prisma.mjs', 'drift'], { cwd: join(root, 'packages/db') })
    case 'drill':
      return runDrill()
    case 'e2e':
      return playwright(files, tier)
    case 'vm':
    case 'release':
      return vitest(
        runner,
        [process.execPath, join(root, 'scripts/test-appliance.mjs'), runner],
        files,
        process.env,
      )
    default:
      return vitest(runner, ['vitest', 'run', '--allowOnly=false', '--project', runner], files, env, tier)
  }
}

export const vitestSums = (report, tier) => ({
  passed: report.numPassedTests,
  // A file that cannot be loaded has no tests to fail, and must not vanish from the sum.
  failed:
    report.numFailedTests +
    report.testResults.filter((each) => each.status === 'failed' && each.assertionResults.length === 0)
      .length,
  notRun: report.testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status !== 'passed' && status !== 'failed')
      // Vitest reports the tests of a later tier as skipped.
      .filter(({ tags }) => tier === undefined || !tags.includes('full'))
      .map(({ fullName }) => `${relative(root, name)}: ${fullName}`),
  ),
  files: report.testResults.map(({ name, startTime, endTime }) => ({
    name: relative(root, name),
    tookMs: endTime - startTime,
  })),
  failures: report.testResults.flatMap(({ name, message, assertionResults }) => {
    const failed = assertionResults.filter(({ status }) => status === 'failed')
    const tests = failed.map(({ fullName, failureMessages }) => [fullName, failureMessages.join('\n')])
    return (tests.length > 0 || !message ? tests : [['', message]]).map(([title, why]) =>
      failure(relative(root, name), title, why),
    )
  }),
})

/** Enough to know what went wrong where, when only the end of what was printed is at hand. */
const shownLines = 12
const shownPageLines = 40
const failure = (file, title, why) => {
  const lines = stripVTControlCharacters(why)
    .split('\n')
    .filter((each) => !each.includes('/node_modules/') && each.trim() !== '')
  return [`${file}: ${title}`, ...lines.slice(0, shownLines).map((each) => `    ${each}`)].join('\n')
}

/** Runs a command that starts vitest, with these files. */
async function vitest(name, [command, ...args], files, env, tier) {
  const file = freshReport(`${name}.json`)
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`]
  const tags = tier === undefined ? [] : ['--tagsFilter=!full']
  const { status } = await run(command, [...args, ...tags, ...reporters, ...files], {
    cwd: root,
    env,
    show: true,
  })
  return settle(status, readReport(file), files, (report) => vitestSums(report, tier))
}

/** Stories with the tag @quick or @full belong to that tier. */
async function playwright(files, tier) {
  const file = freshReport('playwright.json')
  const tags = { quick: ['--grep=@quick'], ci: ['--grep-invert=@quick|@full'] }[tier] ?? []
  const { status } = await run('playwright', ['test', ...tags, ...files], {
    cwd: root,
    env: { ...toolEnv(), PLAYWRIGHT_JSON_OUTPUT_FILE: file },
    show: true,
  })
  return settle(status, readReport(file), files, ({ config, stats, errors, suites }) => ({
    // A flaky test passed only when it was tried again, which is not good enough.
    passed: stats.expected,
    failed: stats.unexpected + stats.flaky + errors.length,
    notRun: suites
      .flatMap(specsOf)
      .filter(({ tests }) => tests.some(({ status }) => status === 'skipped'))
      .map(({ file: name, title }) => `${name}: ${title}`),
    files: suites.map((suite) => ({
      name: relative(root, join(config.rootDir, suite.file)),
      tookMs: durationOf(suite),
    })),
    failures: suites.flatMap((suite) =>
      specsOf(suite)
        .filter(({ ok }) => !ok)
        .map(({ title, tests }) => {
          const results = tests.flatMap((each) => each.results)
          const errors = results.flatMap((result) => result.errors)
          const why = failure(suite.file, title, errors.map(({ message }) => message).join('\n'))
          return [why, ...results.flatMap(pageOf), ...results.flatMap(printedBy)].join('\n')
        }),
    ),
  }))
}

/** What the page showed when the test failed, as a screen reader has it: who reads a log has no screenshot. */
function pageOf({ attachments }) {
  const context = attachments.find(({ name }) => name === 'error-context')?.path
  if (context === undefined || !existsSync(context)) return []
  const [, page] = /^ *- main\b[^\n]*\n(.*?)^```$/ms.exec(readFileSync(context, 'utf8')) ?? []
  const lines = (page ?? '').split('\n').filter((each) => each.trim() !== '' && !each.includes('/url:'))
  return lines.slice(0, shownPageLines).map((each) => `    | ${each.replace(/ \[(ref|cursor)=\w+\]/g, '')}`)
}

/** What the test wrote to standard error, which has the logs of its nodes (apps/admin/e2e/node-logs.ts). */
const printedBy = ({ stderr }) =>
  stderr.flatMap(({ text }) => text?.trimEnd().replaceAll(/^/gm, '    ') ?? [])

const sum = (numbers) => numbers.reduce((all, each) => all + each, 0)
/** Of all tests in a suite of Playwright's report, ms. */
const durationOf = (suite) =>
  sum(
    specsOf(suite).flatMap(({ tests }) =>
      tests.flatMap(({ results }) => results.map(({ duration }) => duration)),
    ),
  )
const specsOf = ({ specs, suites = [] }) => [...specs, ...suites.flatMap(specsOf)]

function freshReport(name) {
  mkdirSync(reports, { recursive: true })
  rmSync(join(reports, name), { force: true })
  return join(reports, name)
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'))
  } catch {
    return null
  }
}

const notRunAdvice =
  'Did not run. Repair the failure before it, or remove its skip condition and list the program that it needs in scripts/lib/debian.mjs or conda.mjs.'

/**
 * A runner that failed without naming a failed test, or without a report, counts as one failure. A selected file that the
 * report lacks counts as one skipped test.
 */
export function settle(status, report, selected, count) {
  const { notRun, ...sum } = report
    ? count(report)
    : { passed: 0, failed: 0, notRun: [], files: [], failures: [] }
  if ((status !== 0 || !report) && sum.failed === 0) sum.failed = 1
  const missing = [...notRun, ...selected.filter((path) => !sum.files.some(({ name }) => name === path))]
  if (missing.length > 0) sum.failures.push(`${missing.join('\nFAILED ')}\n    ${notRunAdvice}`)
  return { ...sum, skipped: missing.length }
}
