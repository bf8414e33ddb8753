import { presenceHere, presenceStates } from '../contract/presence.ts'
import { procedure, router } from './trpc.ts'

export const presence = router({
  list: procedure.query(({ ctx }) => ctx.services.presence.list()),
  /** The state of each of these people, in the same order. */
  states: procedure
    .input(presenceStates)
    .query(({ ctx, input }) => input.people.map((id) => ctx.services.presence.of(id))),
  /** First everybody, then what changed, at most once a second. */
  live: procedure.subscription(({ ctx, signal }) =>
    ctx.services.presence.live(signal ?? new AbortController().signal),
  ),
  /** Subscribed to by an open page: the caller is present as long as it lasts. Yields once that is counted. */
  here: procedure
    .input(presenceHere)
    .subscription(({ ctx, input, signal }) =>
      ctx.services.presence.attend(ctx.caller, input, signal ?? new AbortController().signal),
    ),
})
