'use client'

import type { RecoveryPlan } from '@holdfast/api/contract/cluster'
import { textOf } from '@holdfast/api/contract/text-fields'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content, Form, Label, ModalBody, ModalFooter } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { TypedText } from '../../../components/dialogs/confirm-dialog.tsx'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatNumber } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import css from './cluster.module.css'
import { restarting } from './refresh.ts'
import { Steps } from './steps.tsx'

/** A node that is started meanwhile changes the plan within this. */
const refreshMs = 3_000
const steps = [{ title: t`Compare nodes` }, { title: t`Review data loss` }, { title: t`Confirm` }]

interface RecoveryWizardProps {
  onRestart: () => void
  onClose: () => void
}

/** After the quorum is lost for good: compares what is left, says what is lost, and asks for the facility's name. */
export function RecoveryWizard({ onRestart, onClose }: RecoveryWizardProps) {
  const may = useAllowed()
  const [step, setStep] = useState(0)
  const [typed, setTyped] = useState('')
  const place = useQuery(trpc.setup.state.queryOptions())
  const plan = useQuery(trpc.cluster.recoveryPlan.queryOptions(undefined, polling(refreshMs)))
  const recover = useMutation({
    mutationFn: (plan: { confirm: string; index: number }) => restarting(api.cluster.recover.mutate(plan)),
    onSuccess: onRestart,
  })
  const facility = place.data?.facility ?? null
  const isPossible = plan.data?.possible === true
  const mayGoOn = isPossible && may('cluster.recover')
  const close = recover.isPending ? () => undefined : onClose
  const isTyped = facility !== null && typed.trim() === facility
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (isTyped && isPossible && plan.data !== undefined && !recover.isPending)
      recover.mutate({ confirm: typed.trim(), index: plan.data.index })
  }
  return (
    <Dialog title={t`Recover from loss of quorum`} titleIconVariant="danger" variant="medium" onClose={close}>
      <ModalBody>
        <Steps aria-label={t`Recovery steps`} className="hf-gap-below" steps={steps} at={step} />
        {plan.data === undefined ? (
          <QueryState query={plan} loading={t`Querying the remaining nodes`} height="10rem" />
        ) : step === 0 ? (
          <Compare plan={plan.data} />
        ) : step === 1 ? (
          <Loss plan={plan.data} />
        ) : (
          <Form id="recovery" onSubmit={submit}>
            <Content component="p">
              <Trans>
                This node restarts as the only member, at log entry{' '}
                {ph({ index: formatNumber(plan.data.index) })}. The audit log records who ran the recovery and
                what was lost. Never start the other nodes as members again with their old data: join them to
                the cluster again instead.
              </Trans>
            </Content>
            <TypedText wanted={facility ?? ''} text={typed} onChange={setTyped} />
            {!isPossible && (
              <Alert
                variant="warning"
                isInline
                className="hf-gap-above"
                title={<RenderedText text={textOf(plan.data, 'reason')} />}
              />
            )}
            <FailureAlert error={recover.error} />
          </Form>
        )}
      </ModalBody>
      <ModalFooter>
        {step < 2 ? (
          <Button isDisabled={!mayGoOn} onClick={() => setStep(step + 1)}>
            {step === 0 ? t`Confirm the nodes are permanently lost` : t`Accept data loss`}
          </Button>
        ) : (
          <BusyButton
            variant="danger"
            isBusy={recover.isPending}
            type="submit"
            form="recovery"
            isDisabled={!isTyped || !isPossible}
          >
            <Trans>Recover as the only member</Trans>
          </BusyButton>
        )}
        {step > 0 && (
          <Button variant="secondary" onClick={() => setStep(step - 1)} isDisabled={recover.isPending}>
            <Trans>Back</Trans>
          </Button>
        )}
        <Button variant="link" onClick={close} isDisabled={recover.isPending}>
          <Trans>Cancel</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}

const columns: Column<RecoveryPlan['survivors'][number]>[] = [
  {
    key: 'name',
    title: t`Node`,
    cell: (row) => (
      <div className={css.tags}>
        <Ellipsis text={row.name} isShort />
        {row.self && (
          <Label isCompact color="blue">
            <Trans>this node</Trans>
          </Label>
        )}
      </div>
    ),
    sort: (row) => row.name,
  },
  {
    key: 'reachable',
    title: t`Reachable`,
    cell: (row) =>
      row.reachable ? (
        <StatusLabel status="ok">{t`Yes`}</StatusLabel>
      ) : (
        <StatusLabel status="unreachable">{t`No`}</StatusLabel>
      ),
  },
  {
    key: 'index',
    title: t`Newest entry`,
    cell: (row) => <span className={css.number}>{formatNumber(row.index)}</span>,
    sort: (row) => row.index,
  },
  {
    key: 'written',
    title: t`Written`,
    cell: (row) => <RelativeTime at={row.newestAt} />,
  },
  {
    key: 'seen',
    title: t`Last seen`,
    cell: (row) => (row.self ? t`now` : <RelativeTime at={row.lastSeenAt} />),
  },
]

function Compare({ plan }: { plan: RecoveryPlan }) {
  const may = useAllowed()
  return (
    <div className={css.options}>
      <Content component="p">
        <Trans>
          If you can start any of the missing nodes, start it and close this dialog. The cluster resumes
          automatically once it has a quorum, and no data is lost.
        </Trans>
      </Content>
      <DataTable
        label={t`Cluster members`}
        columns={columns}
        rows={plan.survivors}
        rowKey={(row) => row.nodeId}
        initialSort={{ key: 'index', direction: 'desc' }}
        empty={{ title: t`No known members`, body: t`This node has no record of any other member.` }}
      />
      {plan.survivors.map(
        ({ nodeId, name, loss }) =>
          loss !== null && (
            <Alert
              key={nodeId}
              variant="warning"
              isInline
              component="h2"
              title={t`${name} does not vote, because ${loss}.`}
            />
          ),
      )}
      <Alert
        variant={plan.possible ? 'info' : 'warning'}
        isInline
        component="h2"
        title={<RenderedText text={textOf(plan, 'reason')} />}
      />
      {plan.possible && !may('cluster.recover') && (
        <Alert variant="info" isInline component="h2" title={t`Only an owner can run the recovery.`} />
      )}
    </div>
  )
}

function Loss({ plan }: { plan: RecoveryPlan }) {
  return (
    <div className={css.options}>
      {plan.knownLoss > 0 ? (
        <Alert
          variant="danger"
          isInline
          component="h2"
          title={plural(
            { count: plan.knownLoss },
            { one: '# log entry will be lost', other: '# log entries will be lost' },
          )}
        >
          <Trans>
            Other members had entries that this node does not have. They can include messages, changes to
            people and devices, and audit events.
          </Trans>
        </Alert>
      ) : (
        <Alert variant="success" isInline component="h2" title={t`No known data loss`}>
          <Trans>This node has stored every entry that the other members reported.</Trans>
        </Alert>
      )}
      <Content component="p">
        <RenderedText text={textOf(plan, 'warning')} />
      </Content>
    </div>
  )
}
