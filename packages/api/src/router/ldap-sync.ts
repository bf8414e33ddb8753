import { ldapReconnect, ldapSyncPreview, ldapSyncRun } from '../contract/ldap-sync.ts'
import { procedure, router } from './trpc.ts'

export const ldapSync = router({
  status: procedure.query(({ ctx }) => ctx.services.ldapSync.status()),
  preview: procedure
    .input(ldapSyncPreview)
    .mutation(({ ctx, input }) => ctx.services.ldapSync.preview(input)),
  run: procedure
    .input(ldapSyncRun)
    .mutation(({ ctx, input }) => ctx.services.ldapSync.run(input, ctx.caller)),
  reconnections: procedure.mutation(({ ctx }) => ctx.services.ldapSync.reconnections()),
  reconnect: procedure
    .input(ldapReconnect)
    .mutation(({ ctx, input }) => ctx.services.ldapSync.reconnect(input, ctx.caller)),
})
