import { idInput } from '../contract/calls.ts'
import {
  addManyInput,
  checkManyInput,
  importCsvInput,
  namesQuery,
  peopleQuery,
  personAdd,
  personConfirm,
  personUpdate,
  setPassword,
  setRoleInput,
} from '../contract/people.ts'
import { procedure, router } from './trpc.ts'

export const people = router({
  list: procedure.input(peopleQuery).query(({ ctx, input }) => ctx.services.people.list(input, ctx.caller)),
  /** The names of everybody in `presence.list`, or of those in `ids`, unsorted. */
  names: procedure.input(namesQuery).query(({ ctx, input }) => ctx.services.people.names(input)),
  get: procedure.input(idInput).query(({ ctx, input }) => ctx.services.people.get(input, ctx.caller)),
  add: procedure.input(personAdd).mutation(({ ctx, input }) => ctx.services.people.add(input, ctx.caller)),
  update: procedure
    .input(personUpdate)
    .mutation(({ ctx, input }) => ctx.services.people.update(input, ctx.caller)),
  setRole: procedure
    .input(setRoleInput)
    .mutation(({ ctx, input }) => ctx.services.people.setRole(input, ctx.caller)),
  setPassword: procedure
    .input(setPassword)
    .mutation(({ ctx, input }) => ctx.services.people.setPassword(input, ctx.caller)),
  resetFactors: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.people.resetFactors(input, ctx.caller)),
  confirm: procedure
    .input(personConfirm)
    .mutation(({ ctx, input }) => ctx.services.people.confirm(input, ctx.caller)),
  suspend: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.people.suspend(input, ctx.caller)),
  resume: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.people.resume(input, ctx.caller)),
  unlock: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.people.unlock(input, ctx.caller)),
  erase: procedure.input(idInput).mutation(({ ctx, input }) => ctx.services.people.erase(input, ctx.caller)),
  endSessions: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.people.endSessions(input, ctx.caller)),
  addMany: procedure
    .input(addManyInput)
    .mutation(({ ctx, input }) => ctx.services.people.addMany(input, ctx.caller)),
  checkMany: procedure
    .input(checkManyInput)
    .mutation(({ ctx, input }) => ctx.services.people.checkMany(input, ctx.caller)),
  importCsv: procedure
    .input(importCsvInput)
    .mutation(({ ctx, input }) => ctx.services.people.importCsv(input, ctx.caller)),
})
