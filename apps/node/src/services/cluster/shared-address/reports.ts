/** Each member's report on the shared address, and the conclusions from all of them. */

import { type InputKey, inputKeys, inputKinds } from '@holdfast/api/contract/node-config'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import { handoverTestSchema, type SharedAddressNode } from '@holdfast/api/contract/shared-address'
import { withTexts } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { Finding } from '../../../platform/alerts.ts'
import { conjunction } from '../../../platform/texts.ts'

const port = z.int().min(0).max(65_535)

export const reportSchema = z.object({
  /** The address that the member has acted on. It lags after a change. */
  address: z.string().max(64),
  isHolder: z.boolean(),
  isWritable: z.boolean(),
  /** The reason why it cannot take the address. */
  problem: z.string().max(500).nullable(),
  problemText: optionalNodeText,
  httpsPort: port,
  /** The listening port of each input; 0: off. */
  inputs: z.record(z.string().max(40), port),
  test: handoverTestSchema.nullable(),
})
export type Report = z.infer<typeof reportSchema>

export interface Member {
  id: string
  name: string
  /** Whether its address is in the subnet. */
  isCandidate: boolean
  /** Null: it has not reported lately. */
  report: Report | null
}

export function nodeView({ id: nodeId, name, report }: Member): SharedAddressNode {
  if (report === null) return { nodeId, name, state: 'unreachable', problem: null }
  const { isHolder, isWritable, problem, problemText } = report
  const state = isHolder ? 'holder' : problem !== null ? 'unavailable' : isWritable ? 'standby' : 'read-only'
  return { nodeId, name, state, ...withTexts({ problem: problemText ?? problem }) }
}

export const holdersOf = (members: readonly Member[]): Member[] =>
  members.filter(({ report }) => report?.isHolder)

export function findingsOf(address: string, members: readonly Member[]): Finding[] {
  const holders = holdersOf(members).map(({ name }) => name)
  const findings: Finding[] = []
  if (holders.length !== 1)
    findings.push({
      level: 'alert',
      code: 'shared-address',
      message:
        holders.length === 0
          ? msg`No node holds the shared address ${address}, so its clients and equipment cannot connect. See the Nodes page.`
          : msg`${conjunction(holders)} hold the shared address ${address} at the same time. Allow VRRP (IP protocol 112) between the nodes.`,
    })
  for (const { name, isCandidate, report } of members)
    if (isCandidate && report?.problem)
      findings.push({
        level: 'warning',
        code: `shared-address-node:${name}`,
        message: msg`${name} cannot take over the shared address ${address}. ${report.problemText ?? report.problem}`,
      })
  const differences = portDifferences(members)
  if (differences.length > 0)
    findings.push({
      level: 'alert',
      code: 'shared-address-inputs',
      message: msg`The nodes' ports differ, so alarms sent to ${address} can be lost. ${joinTexts(differences)} Use the same ports on every node.`,
    })
  return findings
}

function portDifferences(members: readonly Member[]): NodeText[] {
  const reports = members.flatMap(({ name, isCandidate, report }) =>
    isCandidate && report !== null ? [{ name, report }] : [],
  )
  const compare = (title: string, portOf: (report: Report) => number): NodeText[] => {
    if (new Set(reports.map(({ report }) => portOf(report))).size < 2) return []
    const ports = reports.map(({ name, report }) =>
      portOf(report) === 0 ? msg`${name} off` : `${name} ${portOf(report)}`,
    )
    return [joinTexts([`${title}: `, joinTexts(ports, ', '), '.'], '')]
  }
  const compareInput = (key: InputKey) => {
    const { protocol } = inputKinds[key]
    return compare(
      protocol === 'syslog' ? 'Syslog' : protocol.toUpperCase(),
      ({ inputs }) => inputs[key] ?? 0,
    )
  }
  return [...compare('HTTPS', ({ httpsPort }) => httpsPort), ...inputKeys.flatMap(compareInput)]
}
