import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repoRoot } from '../source-files.ts'
import { latestRelease } from './release-build.ts'

const minQuotationLength = 20
const plain = (text: string): string => text.replaceAll('**', '').replaceAll(/\s+/g, ' ')

/** Whether the changes since the latest release contain these words. A deliberate break must quote its upgrade step. */
export function isInChangelog(quotation: string): boolean {
  const changelog = readFileSync(join(repoRoot, 'CHANGELOG.md'), 'utf8')
  const [unreleased = ''] = changelog.split(`\n## ${latestRelease.version}`)
  return quotation.length >= minQuotationLength && plain(unreleased).includes(plain(quotation))
}
