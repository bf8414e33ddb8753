'use client'

import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { useCallback } from 'react'
import { EdgeInviteDialog } from '../../../network/edges/edge-invite-dialog.tsx'
import { LineDialog } from '../../../network/edges/line-dialog.tsx'
import { RemoveDialog } from '../../../network/edges/remove-dialogs.tsx'
import { RestartDialog } from '../../../operations/restart/restart-button.tsx'
import { AddressDialog } from '../../membership/address-dialog.tsx'
import { AddNodeDialog } from '../../membership/join/add-node-dialog.tsx'
import { CreateClusterDialog } from '../../membership/join/create-cluster-dialog.tsx'
import { InviteDialog } from '../../membership/join/invite-dialog.tsx'
import type { FoundNode } from '../../membership/join/waiting-nodes.ts'
import { RecoveryWizard } from '../../membership/recovery-wizard.tsx'
import { RemoveMemberDialog } from '../../membership/remove-member-dialog.tsx'
import { ReplaceMemberDialog } from '../../membership/replace-member-dialog.tsx'
import type { Restart } from './cluster-restart.tsx'

export type Task =
  | { kind: 'create' | 'invite' | 'invite-edge' | 'recover' }
  | { kind: 'add'; node?: FoundNode }
  | { kind: 'restart'; name: string }
  | { kind: 'address' | 'remove' | 'replace'; member: ClusterMember }
  | { kind: 'link' | 'remove-edge'; edge: EdgeView }

export interface TaskProps {
  cluster: ClusterView
  onTask: (task: Task | null) => void
}

interface TaskDialogProps extends TaskProps {
  task: Task
  found: FoundNode[]
  onRestart: (restart: Restart) => void
}

export function TaskDialog({ task, cluster, found, onTask, onRestart }: TaskDialogProps) {
  const close = useCallback(() => onTask(null), [onTask])
  const restart = (kind: Restart['kind']) => () => {
    close()
    onRestart({ kind, generation: cluster.generation })
  }
  const invite = () => onTask({ kind: 'invite' })
  const replace = (member: ClusterMember) => onTask({ kind: 'replace', member })
  switch (task.kind) {
    case 'create':
      return (
        <CreateClusterDialog
          configured={cluster.members[0]?.address ?? null}
          onRestart={restart('create')}
          onClose={close}
        />
      )
    case 'recover':
      return <RecoveryWizard onRestart={restart('recover')} onClose={close} />
    case 'add':
      return (
        <AddNodeDialog
          view={cluster}
          nodes={found}
          initial={task.node ?? null}
          onInvite={invite}
          onReplace={replace}
          onClose={close}
        />
      )
    case 'invite':
      return <InviteDialog view={cluster} onReplace={replace} onClose={close} />
    case 'invite-edge':
      return <EdgeInviteDialog onClose={close} />
    case 'restart':
      return <RestartDialog node={task.name} onClose={close} />
    case 'address':
      return <AddressDialog member={task.member} onClose={close} />
    case 'remove':
      return <RemoveMemberDialog view={cluster} member={task.member} onClose={close} />
    case 'replace':
      return (
        <ReplaceMemberDialog
          key={task.member.nodeId}
          view={cluster}
          member={task.member}
          found={found}
          onInvite={invite}
          onReplace={replace}
          onClose={close}
        />
      )
    case 'link':
      return <LineDialog edge={task.edge} onClose={close} />
    case 'remove-edge':
      return <RemoveDialog edge={task.edge} onClose={close} />
  }
}
