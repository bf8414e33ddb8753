'use client'

import { Trans } from '@lingui/react/macro'
import { Button, Flex } from '@patternfly/react-core'
import { useState } from 'react'
import { useAllowed } from '../session/use-session.ts'
import type { NewPassword } from './password-shown.tsx'
import { PersonAdd } from './person-add.tsx'
import { PersonImport } from './person-import.tsx'

export function AddPeopleButtons({ onPassword }: { onPassword: (made: NewPassword) => void }) {
  const may = useAllowed()
  const [dialog, setDialog] = useState<'add' | 'import' | null>(null)
  return (
    <Flex gap={{ default: 'gapMd' }}>
      {may('people.add') && (
        <Button onClick={() => setDialog('add')}>
          <Trans>Add a person</Trans>
        </Button>
      )}
      {may('people.addMany') && (
        <Button variant="secondary" onClick={() => setDialog('import')}>
          <Trans>Import…</Trans>
        </Button>
      )}
      {dialog === 'add' && (
        <PersonAdd
          onClose={() => setDialog(null)}
          onAdded={(added) => {
            setDialog(null)
            onPassword(added)
          }}
        />
      )}
      {dialog === 'import' && <PersonImport onClose={() => setDialog(null)} />}
    </Flex>
  )
}
