'use client'

import { Trans } from '@lingui/react/macro'
import { Button, Flex } from '@patternfly/react-core'
import { useState } from 'react'
import { useAllowed } from '../../../session/use-session.ts'
import { useLinkableProviders } from '../identities/providers.ts'
import { LinkAllDialog } from './identities/link-all-dialog.tsx'
import { PersonImport } from './import/person-import.tsx'
import type { NewPassword } from './password-shown.tsx'
import { PersonAdd } from './person-add.tsx'

export function AddPeopleButtons({ onPassword }: { onPassword: (made: NewPassword) => void }) {
  const may = useAllowed()
  const [dialog, setDialog] = useState<'add' | 'import' | 'link' | null>(null)
  const linkable = useLinkableProviders()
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
      {linkable.length > 0 && (
        <Button variant="secondary" onClick={() => setDialog('link')}>
          <Trans>Link accounts…</Trans>
        </Button>
      )}
      {dialog === 'link' && <LinkAllDialog providers={linkable} onClose={() => setDialog(null)} />}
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
