/** Shared by the commands for duty roles and maintenance silences. */
import type { Client } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import { findDutyRole } from '@holdfast/api/client/find-duty-role'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import type { NewOperation } from '@holdfast/api/client/outbox'
import type { Command } from 'commander'
import { changeTimeoutMs, demandStore } from '../messages/conversation.ts'
import { remoteCommand } from '../remote.ts'

export const roleCommand = (name: string, description: string): Command =>
  remoteCommand(name).description(description).argument('<role>', 'name, handle or id of the duty role')

export const listRoles = async (api: Api) => (await api.duty.list.query()).roles

export const findRole = async (api: Api, reference: string) => findDutyRole(await listRoles(api), reference)

export const siteOnlyText = 'This applies at this site now, and elsewhere as soon as the link allows.'

/** Resolves when the operation is stored, or queued at this site. */
export async function submit(
  client: Client,
  operation: NewOperation,
): Promise<{ id: string; at: number; pending?: true }> {
  demandStore(client)
  const signal = AbortSignal.timeout(changeTimeoutMs)
  return handOver(client, createMessageIds()(), (id) => client.perform(operation, { id, signal }))
}
