'use client'

import { t } from '@lingui/core/macro'
import { FormGroup, Radio } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { chunkErrorText } from '../../lib/chunk-error.ts'
import { canReload } from '../../lib/navigation/can-reload.ts'
import { storeChoice, storedChoice } from '../../lib/text/language-choice.ts'
import { type Language, languages, translations } from '../../lib/text/languages.ts'
import { ActionDialog } from '../dialogs/action-dialog.tsx'
import { confirmLeave } from '../dialogs/unsaved-changes.ts'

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

/** Stores the language in this browser and reloads the page. `useAccountLanguage` then saves it in the account. */
export default function LanguageDialog({ onClose }: { onClose: () => void }) {
  const id = useId()
  const [chosen, setChosen] = useState(() => storedChoice()?.language ?? null)
  const [error, setError] = useState<Error | null>(null)
  const [isPending, setPending] = useState(false)
  const apply = async () => {
    setPending(true)
    if (!(await canReload().finally(() => setPending(false)))) {
      setError(new Error(`${t`This page’s node cannot be reached.`} ${chunkErrorText.text}`))
      return
    }
    if (!storeChoice({ session: storedChoice()?.session ?? null, language: chosen, isUnsaved: true })) {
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
      isPending={isPending}
      error={error}
      onSubmit={(event) => {
        event.preventDefault()
        void apply()
      }}
      onClose={onClose}
    >
      <p>{t`Your choice is saved in your account, for all your browsers and pagers.`}</p>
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
