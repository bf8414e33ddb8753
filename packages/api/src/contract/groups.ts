/** Groups: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import { type Caller, type ListQuery, type Page, references } from './calls.ts'
import { limits } from './limits.ts'
import { idSchema, lineSchema, nameSchema } from './names.ts'

export const groupCreate = z.object({
  name: nameSchema,
  description: lineSchema(limits.topicLength).default(''),
  members: references.default([]),
})
export type GroupCreate = z.infer<typeof groupCreate>

export const groupUpdate = z.object({
  id: idSchema,
  name: nameSchema.optional(),
  description: lineSchema(limits.topicLength).optional(),
})
export type GroupUpdate = z.infer<typeof groupUpdate>

export const membersInput = z.object({
  id: idSchema,
  members: references.min(1),
  /** Returns an empty `members`, whose cost would grow with their number. */
  omitMembers: z.boolean().optional(),
})
export type MembersInput = z.infer<typeof membersInput>

export interface GroupView {
  id: string
  name: string
  description: string
  createdAt: number
  /** In a list for staff: the changes of its members that the caller may not make. Deleting the group counts as `remove`. */
  refusedChanges?: ('add' | 'remove')[]
  members: { id: string; name: string; displayName: string }[]
}

export interface GroupsApi {
  list(query: ListQuery, caller?: Caller): Promise<Page<GroupView>>
  create(value: GroupCreate, caller: Caller): Promise<GroupView>
  update(value: GroupUpdate, caller: Caller): Promise<GroupView>
  remove(value: { id: string }, caller: Caller): Promise<void>
  addMembers(value: MembersInput, caller: Caller): Promise<GroupView>
  removeMembers(value: MembersInput, caller: Caller): Promise<GroupView>
}
