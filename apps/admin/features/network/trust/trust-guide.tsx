'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useEffect, useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { commandFor, type Guide, guides, type System, systemOf, systems } from './guides.ts'

/** The steps for one system; first that of the browser. */
export function TrustGuide({ fingerprint }: { fingerprint: string }) {
  const [system, setSystem] = useState<System>('windows')
  useEffect(() => setSystem(systemOf(navigator.userAgent, navigator.maxTouchPoints)), [])
  const { file, check, steps, many }: Guide = guides[system]
  const expected = fingerprint.replaceAll(':', '').toLowerCase()
  return (
    <>
      <FormSelect
        value={system}
        onChange={(_event, chosen) => setSystem(systems.find((each) => each === chosen) ?? system)}
        aria-label={t`System`}
        className="hf-gap-below"
      >
        {systems.map((each) => (
          <FormSelectOption key={each} value={each} label={guides[each].title} />
        ))}
      </FormSelect>
      <Content component="ol">
        <li>
          <Button
            component="a"
            href={file.path}
            download={file.name}
            variant="secondary"
            size="sm"
            icon={<DownloadIcon />}
          >
            {t`Download ${{ fileName: file.name }}`}
          </Button>
        </li>
        {check !== undefined && (
          <li>
            <Trans>Run this command and compare the file’s fingerprint:</Trans>
            <Command text={check} />
          </li>
        )}
        {steps.map((step) => (
          <li key={step.text}>
            {step.text}
            {'command' in step && step.command !== undefined && (
              <Command text={commandFor(step.command, fingerprint)} />
            )}
          </li>
        ))}
      </Content>
      {many !== undefined && (
        <Content component="p">
          {many.text}
          {many.command !== undefined && <Command text={many.command} />}
        </Content>
      )}
      <Content component="p">
        <Trans>
          The fingerprint must be <span className="hf-code hf-code-wrap">{expected}</span>. Colons and letter
          case do not matter.
        </Trans>
      </Content>
    </>
  )
}

const Command = ({ text }: { text: string }) => (
  <div>
    <CopyableText text={text} label={t`command`} isWrapped />
  </div>
)
