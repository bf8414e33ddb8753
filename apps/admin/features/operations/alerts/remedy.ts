/** The page and the section of the manual that deal with an alert or an approval. */
import { baseCode, type NodeAlert, type PendingApproval } from '@holdfast/api/contract/alerts'
import { allowed, type Role } from '@holdfast/api/contract/policy'
import { plural, t } from '@lingui/core/macro'
import { alertHelp, alertTable } from '../../../lib/help.ts'
import { paths } from '../../../lib/paths.ts'
import { actionOfPage } from '../../../session/navigation.ts'

export interface PageLink {
  label: string
  path: string
}

type Subject = Pick<NodeAlert, 'code' | 'node'>

const clusterCodes =
  /^(address|chain|etcd|former-keys|generation|node-unreachable|peer-key|quorum|raft-log|unfit)$/

function remedyPage({ code, node }: Subject): PageLink {
  const base = baseCode(code)
  if (base.startsWith('backup') || base === 'restore-drill')
    return { label: t`Open backups`, path: paths.backups() }
  if (/^(audit-|checkpoint-|owner-code)/.test(base)) return { label: t`Open audit log`, path: paths.audit() }
  if (/^(token-expiry|input-refused|webhook-(refused|stopped|stuck)):/.test(code))
    return { label: t`Open its settings`, path: paths.equipment(code.slice(base.length + 1), 'settings') }
  if (/^(input-(refused|unknown-sender)$|webhook-|token-|built-in-)/.test(base))
    return { label: t`Open equipment`, path: paths.equipment() }
  if (/^(group-leftovers|program-unassigned|subscriptions-closed)$/.test(base))
    return { label: t`Review channels`, path: paths.channels() }
  if (base.startsWith('site-certificate'))
    return { label: t`Open certificates`, path: paths.settings('certificates') }
  if (base.startsWith('directory-')) return { label: t`Open directory`, path: paths.settings('directory') }
  if (base.startsWith('shared-address'))
    return { label: t`Open nodes`, path: `${paths.nodes()}?view=availability` }
  if (clusterCodes.test(base)) return { label: t`Open nodes`, path: paths.nodes() }
  switch (base) {
    case 'alert-delivery':
      return { label: t`Open rules`, path: paths.alerts('notifications') }
    case 'needs-owner':
      return { label: t`Open ownership`, path: paths.alerts('ownership') }
    case 'bond-link':
    case 'card-replaced':
      return { label: t`Open node`, path: paths.nodes(node, 'network') }
    case 'clock':
      return { label: t`Open clock`, path: paths.nodes(node, 'time') }
    case 'certificate':
    case 'foreign-names':
      return { label: t`Open certificates`, path: paths.settings('certificates') }
    case 'copy':
      return { label: t`Open overview`, path: paths.overview() }
    case 'device-offline':
    case 'device-session-ending':
      return { label: t`Open device`, path: paths.devices(code.split(':')[1]) }
    case 'devices-offline':
      return { label: t`Open user devices`, path: `${paths.devices()}?filter=offline` }
    case 'disk-key-unsaved':
    case 'disk-unlock':
      return { label: t`Open security`, path: paths.security() }
    case 'duty-gap':
    case 'duty-unreachable':
      return { label: t`Open duty role`, path: paths.duty(code.split(':')[1]) }
    case 'input-delayed':
    case 'input-dropped':
    case 'input-port':
    case 'inputs-off':
      return { label: t`Open node`, path: paths.nodes(node, 'inputs') }
    case 'edge-copy':
    case 'link-file-quota':
    case 'link-quota':
    case 'site-disconnected':
      return { label: t`Open nodes`, path: paths.nodes() }
    case 'site-update-failed':
    case 'version-gap':
      return { label: t`Open updates`, path: paths.updates() }
    case 'file-key':
    case 'files':
    case 'scanner':
      return { label: t`Open files`, path: paths.storedFiles() }
    default:
      return { label: t`Open node`, path: paths.nodes(node) }
  }
}

/** Null if the role may not open the page. */
export function remedyOf(alert: Subject, role: Role): PageLink | null {
  if (alert.code === 'node-unreachable' && allowed('cluster.add', role))
    return { label: t`Check or replace node`, path: paths.replaceNode(alert.node) }
  const page = remedyPage(alert)
  const action = actionOfPage(page.path)
  return action === null || allowed(action, role) ? page : null
}

export const manualSectionOf = ({ code }: Pick<NodeAlert, 'code'>): string =>
  alertHelp[baseCode(code)] ?? alertTable

export function approvalLink(approval: PendingApproval): PageLink {
  if ('count' in approval) {
    const { count } = approval
    return approval.kind === 'devices'
      ? {
          label: plural(count, { one: '# device needs approval', other: '# devices need approval' }),
          path: paths.devices(),
        }
      : {
          label: plural(count, {
            one: '# quarantined file needs a decision',
            other: '# quarantined files need a decision',
          }),
          path: paths.storedFiles(),
        }
  }
  const { displayName, personId } = approval
  const label =
    approval.kind === 'factor-reset'
      ? t`The second-factor reset for ${displayName} needs approval`
      : t`The account of ${displayName} needs confirmation after a password reset`
  return { label, path: paths.people(personId) }
}
