/** Reads from the runners' own reports how many tests passed, failed and did not run. */
import { existsSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type {
  JSONReport,
  JSONReportSpec,
  JSONReportSuite,
  JSONReportTestResult,
} from '@playwright/test/reporter'
import type { JsonTestResults } from 'vitest/node'
import { root } from '../lib/prepare.mjs'

export type VitestReport = JsonTestResults

export interface Sums {
  passed: number
  failed: number
  skipped: number
  /** One text for each failure, with its cause. */
  failures: string[]
}

interface Reported extends Omit<Sums, 'skipped'> {
  /** The names of tests that were selected and did not run. */
  notRun: string[]
  files: string[]
}

/** Enough to locate a failure in a log of which only the end was kept. */
const shownLines = 12
const shownPageLines = 40
const notRunAdvice =
  'Did not run. Repair the failure before it, or remove its skip condition and list the program that it needs in scripts/lib/debian.mjs or conda.mjs.'

/**
 * A runner that failed without naming a failed test, or without a report, counts as one failure. A selected file that the
 * report lacks counts as one skipped test.
 */
export function settle(status: number, selected: readonly string[], reported: Reported | null): Sums {
  const { notRun, files, ...sums } = reported ?? { passed: 0, failed: 0, notRun: [], files: [], failures: [] }
  if ((status !== 0 || reported === null) && sums.failed === 0) sums.failed = 1
  const missing = [...notRun, ...selected.filter((path) => !files.includes(path))]
  const failures = missing.length === 0 ? [] : [`${missing.join('\nFAILED ')}\n    ${notRunAdvice}`]
  return { ...sums, skipped: missing.length, failures: [...sums.failures, ...failures] }
}

/** @param omitsFull the run excluded the tag `full`, whose tests Vitest reports as skipped */
export const vitestSums = (
  { numPassedTests, numFailedTests, testResults }: VitestReport,
  omitsFull: boolean,
): Reported => ({
  passed: numPassedTests,
  // A file that cannot be loaded has no tests to fail, and must not vanish from the sum.
  failed:
    numFailedTests +
    testResults.filter((each) => each.status === 'failed' && each.assertionResults.length === 0).length,
  notRun: testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status !== 'passed' && status !== 'failed')
      .filter(({ tags }) => !omitsFull || !tags.includes('full'))
      .map(({ fullName }) => `${relative(root, name)}: ${fullName}`),
  ),
  files: testResults.map(({ name }) => relative(root, name)),
  failures: testResults.flatMap(({ name, message, assertionResults }) => {
    const file = relative(root, name)
    const failed = assertionResults.filter(({ status }) => status === 'failed')
    if (failed.length === 0 && message) return failure(file, '', message)
    return failed.map(({ fullName, failureMessages }) =>
      failure(file, fullName, failureMessages?.join('\n') ?? ''),
    )
  }),
})

export const playwrightSums = ({ config, stats, errors, suites }: JSONReport): Reported => ({
  passed: stats.expected,
  // A flaky test passed only when it was tried again, which is not good enough.
  failed: stats.unexpected + stats.flaky + errors.length,
  notRun: suites
    .flatMap(specsOf)
    .filter(({ tests }) => tests.some(({ status }) => status === 'skipped'))
    .map(({ file, title }) => `${file}: ${title}`),
  files: suites.map(({ file }) => relative(root, join(config.rootDir, file))),
  failures: [
    ...errors.map(({ message = '' }) => failure('Playwright', '', message)),
    ...suites
      .flatMap(specsOf)
      .filter(({ ok }) => !ok)
      .map(({ file, title, tests }) => {
        const results = tests.flatMap((each) => each.results)
        const messages = results.flatMap((result) => result.errors).map(({ message }) => message)
        return [
          failure(file, title, messages.join('\n')),
          ...results.flatMap(pageOf),
          ...results.flatMap(printedBy),
        ].join('\n')
      }),
  ],
})

const specsOf = ({ specs, suites = [] }: JSONReportSuite): JSONReportSpec[] => [
  ...specs,
  ...suites.flatMap(specsOf),
]

function failure(file: string, title: string, why: string): string {
  const lines = stripVTControlCharacters(why)
    .split('\n')
    .filter((each) => !each.includes('/node_modules/') && each.trim() !== '')
  return [`${file}: ${title}`, ...lines.slice(0, shownLines).map((each) => `    ${each}`)].join('\n')
}

/** The page of a failed test as a screen reader presents it, because a log has no screenshot. */
function pageOf({ attachments }: JSONReportTestResult): string[] {
  const context = attachments.find(({ name }) => name === 'error-context')?.path
  if (context === undefined || !existsSync(context)) return []
  const [, page] = /^ *- main\b[^\n]*\n(.*?)^```$/ms.exec(readFileSync(context, 'utf8')) ?? []
  const lines = (page ?? '').split('\n').filter((each) => each.trim() !== '' && !each.includes('/url:'))
  return lines.slice(0, shownPageLines).map((each) => `    | ${each.replace(/ \[(ref|cursor)=\w+\]/g, '')}`)
}

/** The test's standard error, which has the logs of its nodes (apps/node/test/node-logs.ts). */
const printedBy = ({ stderr }: JSONReportTestResult): string[] =>
  stderr.flatMap((entry) => ('text' in entry ? entry.text.trimEnd().replaceAll(/^/gm, '    ') : []))
