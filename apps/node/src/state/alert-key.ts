import type { alertKey } from '@holdfast/api/contract/alerts'

type Subject = Parameters<typeof alertKey>[0]

const legacyFacilityCodes =
  /^(audit-forwarding|backup-copy-overdue|backup-missing|devices?-offline|directory-sync-(failing|held))(:|$)/

/** `alertKey` of version 0.3, which knows fewer facility-wide alerts. */
export const legacyAlertKey = ({ node, code }: Subject): string =>
  legacyFacilityCodes.test(code) ? code : `${node} ${code}`
