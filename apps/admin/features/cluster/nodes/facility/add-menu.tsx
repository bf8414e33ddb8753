'use client'

import { t } from '@lingui/core/macro'
import { Dropdown, DropdownItem, DropdownList, MenuToggle } from '@patternfly/react-core'
import { useState } from 'react'
import { useAllowed } from '../../../../session/use-session.ts'
import type { TaskProps } from './task-dialog.tsx'

const items = [
  {
    kind: 'create',
    action: 'cluster.create',
    mode: 'single',
    title: t`Create cluster`,
    description: t`The first step to failover with 3 or 5 nodes.`,
  },
  {
    kind: 'add',
    action: 'cluster.add',
    mode: 'cluster',
    title: t`Add node`,
    description: t`Enter the set-up code of a new cluster node.`,
  },
  {
    kind: 'invite',
    action: 'cluster.invite',
    mode: 'cluster',
    title: t`Invite by code`,
    description: t`Create a join code to enter on a new cluster node.`,
  },
  {
    kind: 'invite-edge',
    action: 'edges.invite',
    mode: null,
    title: t`Invite an edge node`,
    description: t`Connect a remote site that keeps working while its link is down, or a relay.`,
  },
] as const

export function AddMenu({ cluster, onTask }: TaskProps) {
  const may = useAllowed()
  const [isOpen, setOpen] = useState(false)
  const offered = items.filter(({ action, mode }) => may(action) && (mode === null || mode === cluster.mode))
  if (offered.length === 0 || !cluster.writable) return null
  return (
    <Dropdown
      isOpen={isOpen}
      onOpenChange={setOpen}
      onSelect={() => setOpen(false)}
      shouldFocusToggleOnSelect
      popperProps={{ position: 'end', preventOverflow: true, width: '20rem' }}
      toggle={(ref) => (
        <MenuToggle ref={ref} variant="primary" isExpanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {t`Add node or site`}
        </MenuToggle>
      )}
    >
      <DropdownList>
        {offered.map(({ kind, title, description }) => (
          <DropdownItem key={kind} description={description} onClick={() => onTask({ kind })}>
            {title}
          </DropdownItem>
        ))}
      </DropdownList>
    </Dropdown>
  )
}
