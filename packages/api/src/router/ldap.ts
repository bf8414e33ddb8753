import { router } from './trpc.ts'

export const ldap = router({})
