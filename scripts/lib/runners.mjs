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

/** The quick run tries this fraction of the generated cases: apps/node/test/effort.ts. */
const quickEffort = '0.1'

/**
 * Runs a group of scripts/lib/selection.mjs.
 * @param {import('./selection.mjs').Group} group
 */
export function runGroup({ runner, files, part }) {
  const env = { ...(part === 'quick' && { TEST_EFFORT: quickEffort }), ...toolEnv() }
  switch (runner) {
    case 'lint':
      return check('biome', ['check', '--error-on-warnings', '.'])
    case 'typecheck':
      return check('npm', ['run', '--silent', 'typecheck'])
    // Whether the database schemas are what their migrations make.
    case 'drift':
      return check(pinnedNode, ['scripts/prisma.mjs', 'drift'], { cwd: join(root, 'packages/db') })
    case 'e2e':
      return playwright(files, part)
    case 'vm':
      return vitest(
        'vm',
        [process.execPath, join(root, 'scripts/test-appliance.mjs'), 'vm'],
        files,
        process.env,
      )
    default:
      return vitest(runner, ['vitest', 'run', '--allowOnly=false', '--project', runner], files, env)
  }
}

const vitestSums = (report) => ({
  passed: report.numPassedTests,
  // A file that cannot be loaded has no tests to fail, and must not vanish from the sum.
  failed:
    report.numFailedTests +
    report.testResults.filter((each) => each.status === 'failed' && each.assertionResults.length === 0)
      .length,
  skipped: report.numPendingTests + report.numTodoTests,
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
async function vitest(name, [command, ...args], files, env) {
  const file = freshReport(`${name}.json`)
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`]
  const { status } = await run(command, [...args, ...reporters, ...files], { cwd: root, env, show: true })
  return settle(status, readReport(file), vitestSums)
}

/** Stories with the tag @quick belong to the quick run. */
async function playwright(files, part) {
  const file = freshReport('playwright.json')
  const tags =
    { quick: ['--grep=@quick'], rest: ['--grep-invert=@quick', '--pass-with-no-tests'] }[part] ?? []
  const { status } = await run('playwright', ['test', ...tags, ...files], {
    cwd: root,
    env: { ...toolEnv(), PLAYWRIGHT_JSON_OUTPUT_FILE: file },
    show: true,
  })
  return settle(status, readReport(file), ({ config, stats, errors, suites }) => ({
    // A flaky test passed only when it was tried again, which is not good enough.
    passed: stats.expected,
    failed: stats.unexpected + stats.flaky + errors.length,
    skipped: stats.skipped,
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

/** A runner that failed without naming a failed test, or without a report, counts as one failure. */
function settle(status, report, count) {
  const sum = report ? count(report) : { passed: 0, failed: 0, skipped: 0 }
  if ((status !== 0 || !report) && sum.failed === 0) sum.failed = 1
  return sum
}
