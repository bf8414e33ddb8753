'use client'
import { type AlarmPolicyView, alarmPolicyLimits } from '@holdfast/api/contract/alarm-policy'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button, Checkbox, Spinner } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { type ReactNode, useId, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { ListDialog } from '../../../components/dialogs/list-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { formatDuration, formatList } from '../../../lib/format.ts'
import { ackText } from './ack-text.ts'
import css from './alarm-policy.module.css'
import { FollowThroughDialog } from './follow-through-dialog.tsx'
import { RingFirstDialog } from './ring-first-dialog.tsx'
import { StepDialog } from './step-dialog.tsx'
import { problemTexts, targetTitle } from './target-text.ts'
import { TemplateDialog } from './template-dialog.tsx'
import { savePolicy, usePolicy } from './use-policy.ts'

interface SectionProps {
  policy: AlarmPolicyView
  /** Replaces the list with another dialog, which keeps the policy's version at that moment. */
  open: (render: (back: () => void) => ReactNode) => void
}

export function SettingsDialog(props: { channel: { id: string; title: string }; onClose: () => void }) {
  const { data: policy, error, refetch } = usePolicy(props.channel.id)
  const [editor, setEditor] = useState<ReactNode>(null)
  const open: SectionProps['open'] = (render) => setEditor(render(() => setEditor(null)))
  if (editor !== null) return editor
  return (
    <ListDialog
      title={t`Alarm settings of ${{ channel: props.channel.title }}`}
      variant="medium"
      onClose={props.onClose}
    >
      <FailureAlert error={error} onRetry={() => void refetch()} />
      {policy === undefined && error === null && <Spinner size="lg" aria-label={t`Loading`} />}
      {policy && <RingFirst policy={policy} open={open} />}
      {policy && <Steps policy={policy} open={open} />}
      {policy && <FollowThrough policy={policy} open={open} />}
      {policy && <Shelving policy={policy} />}
      {policy && <Templates policy={policy} open={open} />}
    </ListDialog>
  )
}

function RingFirst({ policy, open }: SectionProps) {
  const roles = formatList(policy.ringFirst.map(({ name }) => name))
  return (
    <section className={css.section}>
      <h2>{t`Ring first`}</h2>
      <p className={css.help}>
        {roles === ''
          ? t`Alarms ring the whole channel.`
          : t`Alarms that need one acknowledgement first ring the holders of ${roles}.`}
      </p>
      <Button
        variant="secondary"
        onClick={() => open((back) => <RingFirstDialog policy={policy} onClose={back} />)}
      >{t`Choose duty roles`}</Button>
    </section>
  )
}

function FollowThrough({ policy, open }: SectionProps) {
  const { repeat, clearWithinMs } = policy
  const delay = formatDuration(repeat?.afterMs ?? 0)
  const times = repeat?.times ?? 0
  return (
    <section className={css.section}>
      <h2>{t`Follow-through`}</h2>
      <p className={css.help}>
        {repeat === null
          ? t`Escalation does not repeat.`
          : plural(times, {
              one: `Escalation repeats # time, ${delay} after the last step.`,
              other: `Escalation repeats # times, ${delay} after the last step.`,
            })}{' '}
        {clearWithinMs === null
          ? t`A taken alarm rings again only if its source reports it again.`
          : t`A taken alarm rings again unless it is cleared within ${{ duration: formatDuration(clearWithinMs) }}.`}
      </p>
      <Button
        variant="secondary"
        onClick={() => open((back) => <FollowThroughDialog policy={policy} onClose={back} />)}
      >{t`Edit follow-through`}</Button>
    </section>
  )
}

function Shelving({ policy }: Pick<SectionProps, 'policy'>) {
  const id = useId()
  const save = useMutation({
    mutationFn: (allowsShelving: boolean) => savePolicy(policy, { allowsShelving }),
  })
  return (
    <section className={css.section}>
      <h2>{t`Shelving`}</h2>
      <Checkbox
        id={id}
        label={t`Members may shelve`}
        description={t`Anyone who may acknowledge can shelve one fault for up to 12 h. Managers can always shelve.`}
        isChecked={save.isPending ? save.variables : policy.allowsShelving}
        onChange={(_event, isChecked) => save.isPending || save.mutate(isChecked)}
      />
      <FailureAlert error={save.error} />
    </section>
  )
}

function Steps({ policy, open }: SectionProps) {
  const { steps } = policy
  const edit = (index: number) => open((back) => <StepDialog policy={policy} index={index} onClose={back} />)
  const remove = (index: number) =>
    open((back) => (
      <ConfirmDialog
        title={t`Remove step ${{ number: index + 1 }}?`}
        confirm={t`Remove`}
        run={() => savePolicy(policy, { steps: steps.toSpliced(index, 1) })}
        onClose={back}
      >
        <p>{t`Later steps move up by one.`}</p>
      </ConfirmDialog>
    ))
  return (
    <section className={css.section}>
      <h2>{t`Escalation`}</h2>
      <p className={css.help}>
        {t`If an alarm is still open at its deadline, these people and channels get a copy of it, step by step.`}
      </p>
      {policy.isSenderDisabled && (
        <Alert
          isInline
          variant="danger"
          title={t`No step is posted, because the program “Holdfast alarms” is suspended or erased. Resume it, or save a step again if it was erased.`}
        />
      )}
      <ol className={css.rows}>
        {steps.map(({ afterMs, targets }, index) => {
          const [number, delay] = [index + 1, formatDuration(afterMs)]
          return (
            <Row
              key={number}
              name={t`Step ${number}`}
              detail={index === 0 ? t`At the deadline` : t`${delay} after the previous step`}
              onEdit={() => edit(index)}
              onRemove={() => remove(index)}
            >
              {targets.map((target) => (
                <div key={target.id}>
                  <bdi>{targetTitle(target)}</bdi> {target.kind === 'role' && <small>{t`Duty role`} </small>}
                  {target.problem && <span className={css.problem}>{problemTexts[target.problem]}</span>}
                  {target.unreachableFrom && (
                    <span className={css.problem}>
                      {t`Unreachable from ${{ sites: target.unreachableFrom.join(', ') }} during an outage.`}
                    </span>
                  )}
                </div>
              ))}
            </Row>
          )
        })}
      </ol>
      {steps.length < alarmPolicyLimits.steps && (
        <Button variant="secondary" onClick={() => edit(steps.length)}>
          {t`Add step`}
        </Button>
      )}
    </section>
  )
}

function Templates({ policy, open }: SectionProps) {
  const { templates } = policy
  const edit = (index: number) =>
    open((back) => <TemplateDialog policy={policy} index={index} onClose={back} />)
  const remove = (index: number, name: string) =>
    open((back) => (
      <ConfirmDialog
        title={t`Remove “${name}”?`}
        confirm={t`Remove`}
        run={() => savePolicy(policy, { templates: templates.toSpliced(index, 1) })}
        onClose={back}
      >
        <p>{t`Alarms that were raised with this template are not affected.`}</p>
      </ConfirmDialog>
    ))
  return (
    <section className={css.section}>
      <h2>{t`Templates`}</h2>
      <p className={css.help}>
        {t`Everyone who may post in this channel can send a template with the “Raise alarm” button.`}
      </p>
      <ul className={css.rows}>
        {templates.map(({ name, text, ack }, index) => (
          <Row
            key={name}
            name={name}
            detail={ackText(ack)}
            onEdit={() => edit(index)}
            onRemove={() => remove(index, name)}
          >
            <div dir="auto">{text}</div>
          </Row>
        ))}
      </ul>
      {templates.length < alarmPolicyLimits.templates && (
        <Button variant="secondary" onClick={() => edit(templates.length)}>
          {t`Add template`}
        </Button>
      )}
    </section>
  )
}

interface RowProps {
  name: string
  detail: string
  onEdit: () => void
  onRemove: () => void
  children: ReactNode
}

function Row({ name, detail, onEdit, onRemove, children }: RowProps) {
  return (
    <li className={css.row}>
      <div>
        <strong dir="auto">{name}</strong> <small>{detail}</small>
        {children}
      </div>
      <span>
        <Button variant="link" aria-label={t`Edit ${name}`} onClick={onEdit}>
          {t`Edit`}
        </Button>
        <Button variant="link" aria-label={t`Remove ${name}`} onClick={onRemove}>
          {t`Remove`}
        </Button>
      </span>
    </li>
  )
}
