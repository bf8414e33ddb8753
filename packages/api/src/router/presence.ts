import { presenceStates } from '../contract/presence.ts'
import { procedure, router } from './trpc.ts'

export const presence = router({
  list: procedure.query(({ ctx }) => ctx.services.presence.list()),
  /** The state of each of these people, in the same order. */
  states: procedure
    .input(presenceStates)
    .query(({ ctx, input }) => input.people.map((id) => ctx.services.presence.of(id))),
})
