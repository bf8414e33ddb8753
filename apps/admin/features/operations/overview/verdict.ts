import { plural, t } from '@lingui/core/macro'
import type { Tile } from './board.ts'
import type { Problem } from './problems.ts'

export interface Verdict {
  look: 'success' | 'warning' | 'danger'
  title: string
  text?: string
}

/**
 * The board's headline. It counts the problems below it, and is green only if there is none and everything is known.
 * @param silentNodes the nodes that have not reported their alerts; null: the list of alerts is not available
 */
export function verdictOf(
  tiles: Tile[],
  problems: Pick<Problem, 'level'>[],
  overdue = 0,
  silentNodes: readonly string[] | null = [],
): Verdict {
  const count = (level: Problem['level']) => problems.filter((each) => each.level === level).length
  const [grave, warnings] = [count('alert'), count('warning')]
  const unknown = [
    ...tiles.filter(({ findings }) => findings === null).map(({ title }) => title),
    ...(silentNodes?.map((node) => t`Alerts of ${node}`) ?? [t`Alerts`]),
  ]
  if (overdue > 0)
    return {
      look: 'danger',
      title: plural(overdue, { one: '# alarm is overdue', other: '# alarms are overdue' }),
      text: t`Acknowledgements are missing after the deadline.`,
    }
  if (grave > 0)
    return {
      look: 'danger',
      title: plural(grave, {
        one: '# problem needs immediate action',
        other: '# problems need immediate action',
      }),
    }
  if (warnings > 0)
    return {
      look: 'warning',
      title: plural(warnings, { one: '# problem needs attention', other: '# problems need attention' }),
    }
  if (unknown.length > 0)
    return {
      look: 'warning',
      title: t`The status is incomplete`,
      text: t`Not available: ${{ subjects: unknown.join(', ') }}.`,
    }
  return {
    look: 'success',
    title: t`Healthy`,
    text: t`All nodes are online, and a recent backup is stored off this machine.`,
  }
}
