import { joinTexts, msg, type NodeText, personValue, type TextValue } from '@holdfast/api/contract/node-text'
import { wording } from '../../../platform/texts.ts'
import { type LostChangeDetail, reappliedAction } from '../../../state/apply/lost-changes.ts'
import { channelValue } from '../../../state/concealed-names.ts'
import type { Directory } from '../../../state/directory.ts'
import { withinLimits } from '../alerts/alert-texts.ts'

/** An audit event `state.change-reapplied` or `state.change-lost`. */
export interface RecordedChange {
  action: string
  target: string
  detail: LostChangeDetail
}

type Names = Pick<Directory, 'people' | 'groups' | 'channels' | 'devices'>

/** How much of each list is shown. The first that fits into an alert is used; the audit log has the whole list. */
const sizes = [
  { listedActions: 8, namesPerAction: 3 },
  { listedActions: 8, namesPerAction: 1 },
  { listedActions: 4, namesPerAction: 1 },
  { listedActions: 4, namesPerAction: 0 },
  { listedActions: 2, namesPerAction: 0 },
  { listedActions: 1, namesPerAction: 0 },
]
type Size = (typeof sizes)[number]

/** Their subject is lost with them. A lost channel stays unnamed, because nothing records any more who may see it. */
const creations: ReadonlySet<string> = new Set(['person.added', 'group.created', 'token.created'])

/** The name of a change's subject; null if it has none that may be shown. */
function nameOf(
  { target, detail }: RecordedChange,
  { people, groups, channels, devices }: Names,
): TextValue | null {
  const person = people.get(devices.get(target)?.personId ?? target)
  if (person !== undefined) return person.status === 'erased' ? null : personValue(person)
  const channel = channels.get(target)
  if (channel !== undefined) return channelValue(channel)
  const recorded = creations.has(detail.action) ? detail.detail.name : undefined
  return groups.get(target)?.name ?? (typeof recorded === 'string' ? recorded : null)
}

/** Groups the changes by their audit action, under which the Audit page lists them too. */
function listOf(changes: readonly RecordedChange[], directory: Names, size: Size): NodeText {
  const { listedActions, namesPerAction } = size
  const byAction = [...Map.groupBy(changes, ({ detail }) => detail.action)]
  const items = byAction.slice(0, listedActions).map(([action, all]): TextValue => {
    const subjects = [...new Map(all.map((each) => [each.target, each])).values()]
    const names = subjects.flatMap((each) => nameOf(each, directory) ?? [])
    const shown = [...names.slice(0, namesPerAction), ...(names.length > namesPerAction ? ['…'] : [])]
    const counted = all.length === 1 ? action : `${all.length} × ${action}`
    return namesPerAction === 0 || names.length === 0
      ? counted
      : { id: '{0} ({1})', values: [counted, joinTexts(shown, ', ')] }
  })
  return joinTexts([...items, ...(byAction.length > listedActions ? ['…'] : [])], '; ')
}

function textOf(changes: readonly RecordedChange[], directory: Names, size: Size): NodeText {
  const reapplied = changes.filter(({ action }) => action === reappliedAction)
  const refused = changes.filter(({ detail }) => detail.refusal !== undefined)
  const lost = changes.filter(({ action, detail }) => action !== reappliedAction && !detail.refusal)
  const list = (some: readonly RecordedChange[]) => listOf(some, directory, size)
  return joinTexts([
    msg`A rollback, recovery or restore has undone administrative changes.`,
    ...(refused.length > 0
      ? [msg`These withdrawals of access could not be applied again, so repeat them now: ${list(refused)}.`]
      : []),
    ...(reapplied.length > 0
      ? [msg`These withdrawals of access were applied again: ${list(reapplied)}.`]
      : []),
    ...(lost.length > 0 ? [msg`These changes are lost, so repeat those that you need: ${list(lost)}.`] : []),
    msg`For the details, search the audit log for "state.change".`,
  ])
}

export function lostChangesText(changes: readonly RecordedChange[], directory: Names): NodeText {
  const texts = sizes.map((size) => textOf(changes, directory, size))
  return texts.find((text) => withinLimits(wording(text)).text !== undefined) ?? (texts.at(-1) as NodeText)
}
