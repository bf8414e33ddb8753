import { setTimeout as sleep } from 'node:timers/promises'
import type { Api, Fetch } from '@holdfast/api/client/api'
import type { ProveInput } from '@holdfast/api/contract/auth'
import type { FactorProof } from '@holdfast/api/contract/factors'
import type { TerminalsApi } from '@holdfast/api/contract/terminals'
import { note } from '../output.ts'
import { readPassword } from '../secrets.ts'

const askEveryMs = 1000

interface Asking {
  /** The node that asks. */
  url: string
  fetch: Fetch
  codeFile?: string | undefined
}

/** What the node wants to see besides the password. */
export async function showFactor(
  needed: 'code-needed' | 'passkey-needed',
  { url, fetch, codeFile }: Asking,
): Promise<FactorProof> {
  if (needed === 'passkey-needed' && codeFile === undefined) {
    const { ticket } = await showPasskey(url, fetch)
    return { kind: 'ticket', ticket }
  }
  const typed = await readPassword({
    file: codeFile,
    flag: '--code-file',
    prompt: 'Authenticator app code or recovery code: ',
    what: 'code',
  })
  return { kind: /^[\d\s]+$/.test(typed) ? 'code' : 'recovery-code', code: typed.trim() }
}

/** Shows again who sits here, by the strongest that the person has. */
export async function showAgain(
  api: Api,
  {
    passwordFile,
    passwordFlag = '--password-file',
    ...asking
  }: Asking & { passwordFile?: string | undefined; passwordFlag?: string | undefined },
): Promise<ProveInput> {
  const { factors } = await api.factors.mine.query()
  if (factors.length > 0) {
    note('Re-authenticate with your second factor to continue.')
    const hasPasskey = factors.some(({ kind }) => kind === 'passkey')
    return showFactor(hasPasskey ? 'passkey-needed' : 'code-needed', asking)
  }
  const prompt = 'Enter your password to re-authenticate: '
  return {
    kind: 'password',
    password: await readPassword({ file: passwordFile, flag: passwordFlag, prompt }),
  }
}

/** Lets the person show a passkey in a browser, which a terminal cannot take. Only the node that was asked knows of it. */
export async function showPasskey(
  url: string,
  fetch: Fetch,
): Promise<NonNullable<ReturnType<TerminalsApi['answer']>>> {
  const { createApi } = await import('@holdfast/api/client/api')
  const { terminals } = createApi({ urls: [url], fetch })
  const { code, secret, host } = await terminals.ask.mutate()
  const page = new URL('/terminal', url)
  page.hostname = host
  note(`Open ${page} in a browser, enter the code ${code}, and use your passkey.`)
  for (;;) {
    await sleep(askEveryMs)
    const answer = await terminals.answer.mutate({ secret })
    if (answer !== null) return answer
  }
}
