'use client'

import { t } from '@lingui/core/macro'
import { FormGroup, Radio } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { type Language, languages, storedLanguage, storeLanguage, translations } from '../../lib/languages.ts'
import { ActionDialog } from '../action-dialog.tsx'
import { confirmLeave } from '../unsaved-changes.ts'

const choices: Language[] = ['en', ...translations]

function Notes({ code }: { code: Language }) {
  const isMachineMade = code !== 'en' && !globalThis.holdfastLanguages?.index[code].isReviewed
  return (
    <>
      {isMachineMade && <bdi lang={code}>{languages[code].machineNote}</bdi>}
      {isMachineMade && languages[code].scope === 'chat' && ' · '}
      {languages[code].scope === 'chat' && t`Sign-in and chat only`}
    </>
  )
}

/** Stores the language in this browser and reloads the page. */
export default function LanguageDialog({ onClose }: { onClose: () => void }) {
  const id = useId()
  const [chosen, setChosen] = useState(storedLanguage)
  const [error, setError] = useState<Error | null>(null)
  const apply = () => {
    try {
      storeLanguage(chosen)
    } catch {
      setError(new Error(t`The browser does not allow this page to store settings.`))
      return
    }
    onClose()
    confirmLeave(() => window.location.reload())
  }
  return (
    <ActionDialog
      title={t`Language`}
      confirm={t`Save`}
      isPending={false}
      error={error}
      onSubmit={(event) => {
        event.preventDefault()
        apply()
      }}
      onClose={onClose}
    >
      <FormGroup role="radiogroup" aria-label={t`Language`} isStack>
        <Radio
          id={`${id}-browser`}
          name={id}
          label={t`Use the browser’s language`}
          isChecked={chosen === null}
          onChange={() => setChosen(null)}
        />
        {choices.map((code) => (
          <Radio
            key={code}
            id={`${id}-${code}`}
            name={id}
            label={<bdi lang={code}>{languages[code].name}</bdi>}
            description={code !== 'en' && <Notes code={code} />}
            isChecked={chosen === code}
            onChange={() => setChosen(code)}
          />
        ))}
      </FormGroup>
    </ActionDialog>
  )
}
