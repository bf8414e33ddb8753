import type { Alert } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import type { Tile } from './board.ts'

export interface Verdict {
  look: 'success' | 'warning' | 'danger'
  title: string
  text: string
}

/** The board's headline. It is green only when no alert is open and every tile, the backup included, is known to be fine. */
export function verdictOf(tiles: Tile[], alerts: Pick<Alert, 'level' | 'code'>[], overdue = 0): Verdict {
  const grave = alerts.filter(({ level }) => level === 'alert').length
  const warnings = alerts.filter(({ level }) => level === 'warning')
  const troubled = tiles.filter(({ condition }) => condition !== 'ok')
  const text =
    troubled.length > 0
      ? t`Check: ${{ subjects: troubled.map(({ title }) => title).join(', ') }}.`
      : t`Each alert describes the problem and how to fix it.`
  if (overdue > 0)
    return {
      look: 'danger',
      title: plural(overdue, { one: '# alarm is overdue', other: '# alarms are overdue' }),
      text: t`Acknowledgements are missing after the deadline.`,
    }
  if (grave > 0) {
    const title = plural(grave, {
      one: '# alert needs immediate action',
      other: '# alerts need immediate action',
    })
    return { look: 'danger', title, text }
  }
  if (troubled.some(({ condition }) => condition === 'danger'))
    return { look: 'danger', title: t`Immediate action needed`, text }
  if (troubled.some(({ key, condition }) => key === 'backup' && condition === 'warning'))
    return {
      look: 'warning',
      title: t`Your data is not protected`,
      text: t`There is no recent backup off this machine. A disk failure or fire could destroy all messages.`,
    }
  if (warnings.length > 0)
    return {
      look: 'warning',
      title: plural(warnings.length, { one: '# warning', other: '# warnings' }),
      text,
    }
  if (troubled.length > 0) return { look: 'warning', title: t`Needs attention`, text }
  return {
    look: 'success',
    title: t`Healthy`,
    text: t`All nodes are online, and a recent backup is stored off this machine.`,
  }
}
