import { idInput, listQuery } from '../contract/calls.ts'
import { groupCreate, groupUpdate, membersInput } from '../contract/groups.ts'
import { procedure, router } from './trpc.ts'

export const groups = router({
  list: procedure.input(listQuery).query(({ ctx, input }) => ctx.services.groups.list(input, ctx.caller)),
  create: procedure
    .input(groupCreate)
    .mutation(({ ctx, input }) => ctx.services.groups.create(input, ctx.caller)),
  update: procedure
    .input(groupUpdate)
    .mutation(({ ctx, input }) => ctx.services.groups.update(input, ctx.caller)),
  remove: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.groups.remove(input, ctx.caller)),
  addMembers: procedure
    .input(membersInput)
    .mutation(({ ctx, input }) => ctx.services.groups.addMembers(input, ctx.caller)),
  removeMembers: procedure
    .input(membersInput)
    .mutation(({ ctx, input }) => ctx.services.groups.removeMembers(input, ctx.caller)),
})
