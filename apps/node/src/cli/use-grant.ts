/** Calls with the code of a grant instead of a session. */
import type { GrantRequestInput } from '@holdfast/api/contract/grant-scopes'
import { readPassword } from './secrets.ts'

export interface GrantFileFlag {
  grantFile?: string
}

export const grantOption = [
  '--grant-file <file>',
  'file with a grant code, used instead of signing in; - reads standard input',
] as const

/**
 * @param file with the code; asked for on the terminal without it
 * @param request for a scoped grant
 * @returns the answer of the granted call
 */
export async function useGrant<Answer>(
  file: string | undefined,
  request?: GrantRequestInput,
): Promise<Answer> {
  const text = await readPassword({ file, flag: '--code-file', prompt: 'Grant code: ', what: 'code' })
  const [{ decodeGrantCode }, { askFacility }] = await Promise.all([
    import('../cluster/join/join-code.ts'),
    import('../cluster/join/ask-facility.ts'),
  ])
  const code = decodeGrantCode(text)
  const answer = await askFacility(code, ({ grants }) =>
    grants.use.mutate({ secret: code.secret, ...(request && { request }) }),
  )
  return answer as Answer
}
