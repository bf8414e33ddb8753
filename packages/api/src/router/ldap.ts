import { ldapGroupSearch, ldapRemove, ldapSet, ldapTest } from '../contract/ldap.ts'
import { procedure, router } from './trpc.ts'

export const ldap = router({
  get: procedure.query(({ ctx }) => ctx.services.ldap.get()),
  set: procedure.input(ldapSet).mutation(({ ctx, input }) => ctx.services.ldap.set(input, ctx.caller)),
  remove: procedure
    .input(ldapRemove)
    .mutation(({ ctx, input }) => ctx.services.ldap.remove(input, ctx.caller)),
  test: procedure.input(ldapTest).mutation(({ ctx, input }) => ctx.services.ldap.test(input)),
  // A mutation, because the input of a query would put the bind password into a URL.
  groups: procedure.input(ldapGroupSearch).mutation(({ ctx, input }) => ctx.services.ldap.groups(input)),
})
