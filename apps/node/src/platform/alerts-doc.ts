/** Generates the table of codes in docs/reference/alerts.md. */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { alertCodes } from './alert-codes.ts'

export const alertsDocPath = fileURLToPath(new URL('../../../../docs/reference/alerts.md', import.meta.url))

/** Replaces the table between the page's markers. */
export function withAlertsTable(page: string): string {
  const rows = alertCodes.map(
    ({ codes, cause, action }) => `| \`${codes.join('`, `')}\` | ${cause} | ${action} |\n`,
  )
  const table = `| Code | Cause | Action |\n|---|---|---|\n${rows.join('')}`
  return page.replace(/(?<=<!-- alerts -->\n).*?(?=<!-- end -->)/s, () => table)
}

if (import.meta.main) {
  writeFileSync(alertsDocPath, withAlertsTable(readFileSync(alertsDocPath, 'utf8')))
  console.log(`Wrote ${alertsDocPath}`)
}
