'use client'

import type { SecurityNode } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { Link } from '../../../components/link.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDate } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { nodeKinds } from '../../../live/nodes/node-kinds.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { PowerDialog } from '../machine/power-tab.tsx'
import { FindingsCard } from './findings-card.tsx'
import { purposeTitles, serviceTitles } from './labels.ts'

const button = (label: string, onClick: () => void) => (
  <Button variant="secondary" size="sm" onClick={onClick}>
    {label}
  </Button>
)

export function NodeCard({ node, onShowKey }: { node: SecurityNode; onShowKey: () => void }) {
  const may = useAllowed()
  const [dialog, setDialog] = useState<'boot-loader' | 'reboot' | null>(null)
  const { id, name, facts } = node
  const loader = facts?.bootLoader
  const site = facts?.siteCertificate
  const close = () => setDialog(null)
  return (
    <>
      <FindingsCard
        title={name}
        subtitle={nodeKinds[node.kind]}
        findings={node.findings}
        details={{
          certificate: facts?.certificateExpiresAt
            ? [[t`Valid until`, formatDate(facts.certificateExpiresAt)]]
            : [],
          'site-certificate': site
            ? [
                [t`Host names`, site.names.join(', ')],
                [t`Issuer`, site.issuer],
                [t`Valid until`, formatDate(site.expiresAt)],
              ]
            : [],
          ports: facts?.ports.map(({ service, port, protocol }) => [
            serviceTitles[service],
            `${port}/${protocol}`,
          ]),
          outgoing: facts?.destinations.map(({ purpose, address }) => [purposeTitles[purpose], address]),
          version: [[t`Installed`, node.version]],
        }}
        actions={{
          'disk-key': may('security.diskKeys') && button(t`Show key…`, onShowKey),
          'boot-loader':
            loader === 'outdated' || loader === 'failed'
              ? may('machine.updateBootLoader') && button(t`Update…`, () => setDialog('boot-loader'))
              : loader === 'pending' && may('machine.power') && button(t`Reboot…`, () => setDialog('reboot')),
          'site-certificate': may('ca.status') && (
            <Link href={paths.settings('certificates')}>{t`Open certificates`}</Link>
          ),
          version: may('updates.status') && <Link href={paths.updates()}>{t`Open updates`}</Link>,
        }}
      />
      {dialog === 'reboot' && <PowerDialog node={name} action="reboot" onClose={close} />}
      {dialog === 'boot-loader' && (
        <ConfirmDialog
          title={t`Update the boot loader of ${name}?`}
          confirm={t`Update boot loader`}
          run={() =>
            api.machine.updateBootLoader
              .mutate({ node: id })
              .finally(() => queryClient.invalidateQueries(trpc.security.pathFilter()))
          }
          onClose={close}
        >
          {facts?.secureBoot === 'bios'
            ? t`The node keeps running, and needs no reboot.`
            : t`The node keeps running. Its next boot tries the new boot loader once, and keeps it if the node comes up healthy.`}
        </ConfirmDialog>
      )}
    </>
  )
}
