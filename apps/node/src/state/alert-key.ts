import { alertKey } from '@holdfast/api/contract/alerts'
import type { Directory } from './directory.ts'
import { coreSupports } from './feature-gates.ts'

type Subject = Parameters<typeof alertKey>[0]

const legacyFacilityCodes =
  /^(audit-forwarding|backup-copy-overdue|backup-missing|devices?-offline|directory-sync-(failing|held))(:|$)/

/** `alertKey` of version 0.3, which knows fewer facility-wide alerts. */
export const legacyAlertKey = ({ node, code }: Subject): string =>
  legacyFacilityCodes.test(code) ? code : `${node} ${code}`

/** The key of a mute or notification record. All core nodes must agree on it. */
export function storedAlertKey(directory: Directory, alert: Subject): string {
  const feature = alert.code.startsWith('device-session-ending:') ? 'sessionAlerts' : 'alertAlarms'
  return coreSupports(directory, feature) ? alertKey(alert) : legacyAlertKey(alert)
}
