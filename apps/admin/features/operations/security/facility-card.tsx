'use client'

import type { SecurityReport } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { Link } from '../../../components/link.tsx'
import { formatDate, formatDateTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { FindingsCard } from './findings-card.tsx'
import { purposeTitles } from './labels.ts'

export function FacilityCard({ report: { facts, findings } }: { report: SecurityReport }) {
  const may = useAllowed()
  const { ca, staff, auditForwarding, destinations } = facts
  const certificates = may('ca.status') && (
    <Link href={paths.settings('certificates')}>{t`Open certificates`}</Link>
  )
  return (
    <FindingsCard
      title={t`Facility`}
      findings={findings}
      details={{
        ca: [
          [t`Valid until`, formatDate(ca.expiresAt)],
          [t`Fingerprint`, ca.fingerprint],
        ],
        'second-factors': staff
          .filter(({ hasFactor }) => !hasFactor)
          .map(({ name, role }) => [roleTitles[role], name]),
        'audit-forwarding': auditForwarding
          ? [
              [t`Log server`, auditForwarding.address],
              [
                t`Last delivery`,
                auditForwarding.deliveredAt === null ? t`Never` : formatDateTime(auditForwarding.deliveredAt),
              ],
            ]
          : [],
        outgoing: destinations.map(({ purpose, name, address, isEncrypted }) => [
          purposeTitles[purpose],
          [name, address, !isEncrypted && t`not encrypted`].filter(Boolean).join(' · '),
        ]),
      }}
      actions={{
        ca: certificates,
        'second-factors': may('settings.update') && (
          <Link href={paths.settings('second-factor')}>{t`Open settings`}</Link>
        ),
        'audit-forwarding': <Link href={paths.audit()}>{t`Open audit log`}</Link>,
      }}
    />
  )
}
