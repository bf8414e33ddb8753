import {
  type SnmpUser,
  snmpAuthProtocols,
  snmpPassword,
  snmpPrivProtocols,
  snmpUserName,
} from '@holdfast/api/contract/snmp-users'
import * as z from 'zod'

/** The level `none` removes the user. Fields that the level hides are not checked. */
export const snmpUserForm = z
  .object({
    level: z.enum(['authPriv', 'authNoPriv', 'none']),
    name: z.string(),
    auth: z.enum(snmpAuthProtocols),
    authPassword: z.string(),
    priv: z.enum(snmpPrivProtocols),
    privPassword: z.string(),
  })
  .transform((form, context): { user: SnmpUser | null } => {
    if (form.level === 'none') return { user: null }
    const checked = (field: 'name' | 'authPassword' | 'privPassword', schema: z.ZodType): string => {
      const message = schema.safeParse(form[field]).error?.issues[0]?.message
      if (message !== undefined) context.addIssue({ code: 'custom', path: [field], message })
      return form[field]
    }
    const user = {
      name: checked('name', snmpUserName),
      auth: { protocol: form.auth, password: checked('authPassword', snmpPassword) },
    }
    if (form.level === 'authNoPriv') return { user }
    return {
      user: { ...user, priv: { protocol: form.priv, password: checked('privPassword', snmpPassword) } },
    }
  })
