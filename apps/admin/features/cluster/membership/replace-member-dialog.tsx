'use client'

import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { replacementFollowUp, replacementPreparations } from '@holdfast/api/contract/replace-node'
import { t } from '@lingui/core/macro'
import { Alert, Button, Content, ModalBody, ModalFooter } from '@patternfly/react-core'
import { useState } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { RenderedText } from '../../../live/use-node-text.ts'
import { AddNodeDialog } from './join/add-node-dialog.tsx'
import type { FoundNode } from './join/waiting-nodes.ts'
import { RemoveMemberDialog } from './remove-member-dialog.tsx'
import { Steps } from './steps.tsx'

const steps = [{ title: t`Prepare` }, { title: t`Remove` }, { title: t`Add` }]

interface ReplaceMemberDialogProps {
  view: ClusterView
  /** As it was when the dialog opened. After the removal, `view` no longer has it. */
  member: ClusterMember
  found: FoundNode[]
  onInvite: () => void
  onReplace: (member: ClusterMember) => void
  onClose: () => void
}

/** Leads through the replacement of a failed member, in the only order that the cluster accepts. */
export function ReplaceMemberDialog({ view, member, found, onClose, ...actions }: ReplaceMemberDialogProps) {
  const [step, setStep] = useState(0)
  const current = view.members.find(({ nodeId }) => nodeId === member.nodeId)
  const progress = <Steps aria-label={t`Replacement steps`} steps={steps} at={step} />
  if (step === 2)
    return (
      <AddNodeDialog
        {...actions}
        view={view}
        nodes={found}
        initial={null}
        replacing={{ name: member.name, progress, followUp: <RenderedText text={replacementFollowUp} /> }}
        onClose={onClose}
      />
    )
  if (step === 1)
    return (
      <RemoveMemberDialog
        view={view}
        member={current ?? member}
        progress={progress}
        onRemoved={() => setStep(2)}
        onClose={onClose}
      />
    )
  const isBack = current?.state === 'online'
  return (
    <Dialog title={t`Replace “${{ name: member.name }}”`} variant="medium" onClose={onClose}>
      <ModalBody>
        <div className="hf-gap-below">{progress}</div>
        {!view.writable ? (
          <Alert variant="danger" isInline component="h2" title={t`The cluster has no quorum`}>
            {t`No node can be removed or added. Start the failed nodes. If they are permanently lost, close this dialog and recover from the loss of quorum.`}
          </Alert>
        ) : isBack ? (
          <Alert variant="success" isInline component="h2" title={t`${{ name: member.name }} is online`}>
            {t`It does not need to be replaced.`}
          </Alert>
        ) : (
          <Content component="ol">
            {replacementPreparations(view, member).map((text) => (
              <Content component="li" key={JSON.stringify(text)}>
                <RenderedText text={text} />
              </Content>
            ))}
          </Content>
        )}
      </ModalBody>
      <ModalFooter>
        <Button isDisabled={!view.writable || isBack} onClick={() => setStep(current ? 1 : 2)}>
          {t`Continue`}
        </Button>
        <Button variant="link" onClick={onClose}>{t`Cancel`}</Button>
      </ModalFooter>
    </Dialog>
  )
}
