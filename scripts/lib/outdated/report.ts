/** Runs the checks of `npm run release:outdated`, and formats their results. */

export interface Pin {
  name: string
  pinned: string
  /** Equals `pinned` when nothing newer is available. */
  newest: string
}

export interface Check {
  title: string
  /** How to update an outdated pin. */
  remedy: string
  /** May omit pins that are current. Rejects when its source cannot be read. */
  pins(): Promise<Pin[]>
}

const exitCodes = { current: 0, outdated: 1, unchecked: 2 } as const

export async function report(checks: Check[]): Promise<{ text: string; exitCode: number }> {
  const results = await Promise.allSettled(checks.map(async (check) => check.pins()))
  const lines: string[] = []
  let outdatedCount = 0
  let uncheckedCount = 0
  for (const [index, result] of results.entries()) {
    const { title, remedy } = checks[index] as Check
    if (result.status === 'rejected') {
      uncheckedCount += 1
      lines.push(`${title}: NOT CHECKED`, ...indent((result.reason as Error).message.trim().split('\n')), '')
      continue
    }
    const outdated = result.value.filter(({ pinned, newest }) => pinned !== newest)
    outdatedCount += outdated.length
    if (outdated.length === 0) lines.push(`${title}: current`, '')
    else lines.push(`${title}: ${outdated.length} outdated`, ...indent([...table(outdated), remedy]), '')
  }
  const status = uncheckedCount > 0 ? 'unchecked' : outdatedCount > 0 ? 'outdated' : 'current'
  lines.push(`Outdated pins: ${outdatedCount}. Failed checks: ${uncheckedCount} of ${checks.length}.`)
  return { text: lines.join('\n'), exitCode: exitCodes[status] }
}

const indent = (lines: string[]): string[] => lines.map((line) => `  ${line}`)

function table(pins: Pin[]): string[] {
  const rows = [{ name: 'NAME', pinned: 'IN USE', newest: 'AVAILABLE' }, ...pins]
  const width = (column: keyof Pin): number => Math.max(...rows.map((row) => row[column].length))
  return rows.map(
    ({ name, pinned, newest }) =>
      `${name.padEnd(width('name'))}  ${pinned.padEnd(width('pinned'))}  ${newest}`,
  )
}
