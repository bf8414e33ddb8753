'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { type Preset, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Button, FormGroup, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { useId, useState } from 'react'
import css from '../source/source.module.css'
import { ChangeDialog } from './change-dialog.tsx'
import { RuleSentence } from './rule-list.tsx'

interface PresetListProps {
  view: SourceRulesView
  presets: readonly Preset[]
  /** Those whose protocols the source can use. */
  offered: readonly Preset[]
  mayChange: boolean
}

export function PresetList({ view, presets, offered, mayChange }: PresetListProps) {
  const [isAdding, setIsAdding] = useState(false)
  const [removing, setRemoving] = useState<Preset | null>(null)
  const chosen = view.presets.map(
    (name): Preset =>
      presets.find((each) => each.name === name) ?? { name, title: name, protocols: [], rules: [] },
  )
  const available = offered.filter(({ name }) => !view.presets.includes(name))
  return (
    <>
      {chosen.length === 0 && (
        <p className="hf-subtle">{t`A preset is a ready-made list of rules for a monitor or a kind of equipment.`}</p>
      )}
      {chosen.map((preset) => (
        <div key={preset.name} className={css.preset}>
          <details>
            <summary>{preset.title}</summary>
            <PresetRules preset={preset} />
          </details>
          {mayChange && (
            <Button
              variant="link"
              isInline
              aria-label={t`Remove ${{ name: preset.title }}`}
              onClick={() => setRemoving(preset)}
            >{t`Remove`}</Button>
          )}
        </div>
      ))}
      {mayChange && available.length > 0 && chosen.length < sourceRuleLimits.presets && (
        <div>
          <Button variant="secondary" size="sm" onClick={() => setIsAdding(true)}>{t`Add preset`}</Button>
        </div>
      )}
      {isAdding && <AddPresetDialog view={view} available={available} onClose={() => setIsAdding(false)} />}
      {removing && (
        <ChangeDialog
          title={t`Remove “${{ name: removing.title }}”?`}
          confirm={t`Remove`}
          view={view}
          change={{ presets: view.presets.filter((name) => name !== removing.name) }}
          onClose={() => setRemoving(null)}
        >
          <p>{t`Open alarms are not affected.`}</p>
        </ChangeDialog>
      )}
    </>
  )
}

const PresetRules = ({ preset }: { preset: Preset }) => (
  <ol className={css.rules}>
    {preset.rules.map((rule, index) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: a rule is identified by its position
      <li key={index}>
        <RuleSentence rule={rule} />
      </li>
    ))}
  </ol>
)

interface AddPresetDialogProps {
  view: SourceRulesView
  available: readonly Preset[]
  onClose: () => void
}

function AddPresetDialog({ view, available, onClose }: AddPresetDialogProps) {
  const id = useId()
  const [name, setName] = useState('')
  const preset = available.find((each) => each.name === name)
  return (
    <ChangeDialog
      title={t`Add preset`}
      confirm={t`Add`}
      view={view}
      change={preset ? { presets: [...view.presets, name] } : null}
      onClose={onClose}
    >
      <FormGroup label={t`Preset`} fieldId={id}>
        <FormSelect id={id} value={name} onChange={(_event, value) => setName(value)}>
          <FormSelectOption value="" label={t`Choose a preset`} />
          {available.map((each) => (
            <FormSelectOption key={each.name} value={each.name} label={each.title} />
          ))}
        </FormSelect>
      </FormGroup>
      {preset && <PresetRules preset={preset} />}
    </ChangeDialog>
  )
}
