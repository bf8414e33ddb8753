import { identitiesQuery, identityLink, identityUnlink } from '../contract/identities.ts'
import { procedure, router } from './trpc.ts'

export const identities = router({
  list: procedure.input(identitiesQuery).query(({ ctx, input }) => ctx.services.identities.list(input)),
  link: procedure
    .input(identityLink)
    .mutation(({ ctx, input }) => ctx.services.identities.link(input, ctx.caller)),
  unlink: procedure
    .input(identityUnlink)
    .mutation(({ ctx, input }) => ctx.services.identities.unlink(input, ctx.caller)),
})
