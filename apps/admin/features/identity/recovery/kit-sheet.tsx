'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Spinner, Title } from '@patternfly/react-core'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { printAlone } from '../../../components/print/print-alone.ts'
import { PrintOrDownload } from '../../../components/print/print-or-download.tsx'
import { formatDateTime } from '../../../lib/format.ts'
import { DiskKeyList } from './disk-key-list.tsx'
import { backupKeyNote, kitText, type RecoveryKit } from './kit-text.ts'
import type { useKitDiskKeys } from './use-disk-keys.ts'

/** The recovery kit as a sheet to print or download; printing a page that shows it prints nothing else. */
export function KitSheet({ kit, disks }: { kit: RecoveryKit; disks: ReturnType<typeof useKitDiskKeys> }) {
  const { diskKeys } = disks
  const hasDisks = diskKeys.keys.length + diskKeys.unreachable.length > 0
  return (
    <>
      <section ref={printAlone} className="hf-kit-sheet" aria-label={t`Recovery kit`}>
        <div className="hf-print-only">
          <Title headingLevel="h2">
            <Trans>Holdfast recovery kit</Trans>
          </Title>
          <p>
            {kit.facility} · {kit.nodeName} · {t`account ${{ name: kit.owner }}`} ·{' '}
            {formatDateTime(kit.madeAt)}
          </p>
          <p>{kit.url}</p>
          <p>
            {t`Keep this kit where only you can access it.`}{' '}
            {t`Anyone who has it can take over the account, with all its permissions.`}
          </p>
        </div>
        <Title headingLevel="h2" size="md">
          <Trans>Single-use recovery codes</Trans>
        </Title>
        <p className="hf-print-only">{t`Recovery codes. Each works once: choose "Use a recovery code" on the sign-in page.`}</p>
        <ol className="hf-codes" aria-label={t`Recovery codes`}>
          {kit.recoveryCodes.map((code) => (
            <li key={code} className="hf-code">
              {code}
            </li>
          ))}
        </ol>
        {kit.secretBackupKey && (
          <>
            <Title headingLevel="h2" size="md">
              <Trans>Backup key</Trans>
            </Title>
            <p className="hf-subtle">{backupKeyNote()}</p>
            <CopyableText text={kit.secretBackupKey} label={t`secret key`} isWrapped />
          </>
        )}
        <Title headingLevel="h2" size="md">
          <Trans>CA fingerprint (SHA-256)</Trans>
        </Title>
        <p className="hf-subtle">
          <Trans>
            Compare this fingerprint before you trust the node’s certificate authority on a new computer.
          </Trans>
        </p>
        <CopyableText text={kit.caFingerprint} label={t`CA fingerprint`} isWrapped />
        {(hasDisks || disks.error) && (
          <Title headingLevel="h2" size="md">
            <Trans>Disk recovery keys</Trans>
          </Title>
        )}
        {hasDisks && <DiskKeyList {...diskKeys} />}
        <FailureAlert error={disks.error} onRetry={disks.retry} />
      </section>

      {disks.isLoading ? (
        <Spinner size="lg" aria-label={t`Loading`} />
      ) : (
        <PrintOrDownload
          download={t`Download as text`}
          file={`holdfast-recovery-kit-${kit.nodeName}.txt`}
          text={() => kitText(kit, diskKeys)}
        />
      )}
    </>
  )
}
