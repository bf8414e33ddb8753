import { readRestoredNote } from '../../../data/install-restored.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Directory } from '../../../state/directory.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'

/** If the facility has other nodes, its equipment may use only those, so the alert ends after this time. */
const reminderMs = 7 * 24 * 3_600_000

interface Options {
  folder: { readonly path: string }
  directory: Pick<Directory, 'settings' | 'nodes' | 'edges' | 'programs'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now'>
}

/** A backup has the facility's equipment, but not the node's input ports. @returns the periodic check */
export function restoredInputsCheck({
  folder,
  directory,
  alerts,
  clock,
}: Options): (ports: number[]) => void {
  const restored = readRestoredNote(folder.path)
  if (restored === null) return () => {}
  const needsInputs = () =>
    !isRestoreDrill(directory) &&
    (directory.nodes.size + directory.edges.size === 1 || clock.now() - restored.at < reminderMs) &&
    directory.programs().some(({ can, status }) => status === 'active' && can?.includes('device'))
  return (ports) => {
    if (ports.some((port) => port !== 0) || !needsInputs()) alerts.clear('inputs-off')
    else
      alerts.raise(
        'alert',
        'inputs-off',
        'This restored node receives no alarms from equipment, because a backup contains no input ports. Turn on every input that the previous node had.',
      )
  }
}
