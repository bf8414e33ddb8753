'use client'

import { createSupportBundle, readNodeLog } from '@holdfast/api/client/node-logs'
import { type LogLineLevel, logLimits, logLineText } from '@holdfast/api/contract/node-logs'
import { t } from '@lingui/core/macro'
import {
  Flex,
  FlexItem,
  FormSelect,
  FormSelectOption,
  SearchInput,
  Stack,
  Switch,
} from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { api } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'
import { LogLines } from './log-lines.tsx'
import { useNodeLog } from './use-node-log.ts'

const shownLines = { first: 200, more: 600, most: 2000 }

const levels: [LogLineLevel, string][] = [
  ['trace', t`All levels`],
  ['info', t`Info and above`],
  ['warn', t`Warnings and errors`],
  ['error', t`Errors`],
]

export function LogsTab({ node }: { node: string }) {
  const [typed, setTyped] = useState('')
  const [level, setLevel] = useState<LogLineLevel>('trace')
  const [isLive, setIsLive] = useState(true)
  const [count, setCount] = useState(shownLines.first)
  const filter = { node, level, search: useSettled(typed) }
  const isFiltered = level !== 'trace' || filter.search !== ''
  const log = useNodeLog(filter, count, isLive)
  const lines = log.data?.lines
  const download = useMutation({
    mutationFn: async () => {
      const all = await readNodeLog(api, filter, Number.POSITIVE_INFINITY)
      downloadText(
        `holdfast-${node}.log`,
        all.lines.map((line) => `${logLineText(line)}\n`),
      )
    },
  })
  const bundle = useMutation({
    mutationFn: async () => {
      const { fileName, text } = await createSupportBundle(api, { node })
      downloadText(fileName, text, 'application/json')
    },
  })
  return (
    <Stack hasGutter>
      <Flex alignItems={{ default: 'alignItemsCenter' }} gap={{ default: 'gapMd' }}>
        <FlexItem grow={{ default: 'grow' }}>
          <SearchInput
            aria-label={t`Search the log`}
            placeholder={t`Search the log`}
            value={typed}
            onChange={(_event, text) => setTyped(text.slice(0, logLimits.searchCharacters))}
            onClear={() => setTyped('')}
          />
        </FlexItem>
        <FlexItem>
          <FormSelect
            aria-label={t`Level`}
            value={level}
            onChange={(_event, to) => setLevel(to as LogLineLevel)}
          >
            {levels.map(([value, label]) => (
              <FormSelectOption key={value} value={value} label={label} />
            ))}
          </FormSelect>
        </FlexItem>
        <Switch id="log-live" label={t`Live`} isChecked={isLive} onChange={(_event, to) => setIsLive(to)} />
        <BusyButton variant="secondary" isBusy={download.isPending} onClick={() => download.mutate()}>
          {isFiltered ? t`Download matching lines` : t`Download log`}
        </BusyButton>
        <BusyButton variant="secondary" isBusy={bundle.isPending} onClick={() => bundle.mutate()}>
          {t`Download support bundle`}
        </BusyButton>
      </Flex>
      <p className="hf-subtle">
        {t`The log and the support bundle contain user names and network addresses, but no secrets or message text.`}
      </p>
      <FailureAlert error={download.error ?? bundle.error} />
      <QueryState query={log} loading={t`Loading the log`} height="16rem" />
      {lines?.length === 0 && <p>{isFiltered ? t`No log lines match.` : t`The log is empty.`}</p>}
      {lines !== undefined && lines.length > 0 && <LogLines lines={lines} />}
      {lines?.length === shownLines.most && <p>{t`To see older lines, search or download the log.`}</p>}
      {lines?.length === count && count < shownLines.most && (
        <div>
          <BusyButton
            variant="link"
            isBusy={log.isPlaceholderData}
            onClick={() => setCount(count + shownLines.more)}
          >
            {t`Show older lines`}
          </BusyButton>
        </div>
      )}
    </Stack>
  )
}
