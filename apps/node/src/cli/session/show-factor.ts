import { isIP } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Api, Fetch } from '@holdfast/api/client/api'
import type { ProveInput } from '@holdfast/api/contract/auth'
import type { FactorProof } from '@holdfast/api/contract/factors'
import type { Answer } from '@holdfast/api/contract/terminals'
import { CommandError } from '../errors.ts'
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

/** Asks for the user's strongest credential. @returns null if single sign-on has re-authenticated the session */
export async function showAgain(
  api: Api,
  {
    passwordFile,
    passwordFlag = '--password-file',
    ...asking
  }: Asking & { passwordFile?: string | undefined; passwordFlag?: string | undefined },
): Promise<ProveInput | null> {
  const { factors } = await api.factors.mine.query()
  if (factors.length > 0) {
    note('Re-authenticate with your second factor to continue.')
    const hasPasskey = factors.some(({ kind }) => kind === 'passkey')
    return showFactor(hasPasskey ? 'passkey-needed' : 'code-needed', asking)
  }
  if (await hasOnlySingleSignOn(api)) {
    note('Re-authenticate with single sign-on to continue.')
    const { ticket } = await signInAtProvider(asking.url, asking.fetch)
    await api.oidc.prove.mutate({ ticket })
    return null
  }
  const prompt = 'Enter your password to re-authenticate: '
  return {
    kind: 'password',
    password: await readPassword({ file: passwordFile, flag: passwordFlag, prompt }),
  }
}

/** Whether the account has neither a local nor a directory password. */
export async function hasOnlySingleSignOn(api: Api): Promise<boolean> {
  const { providers } = await api.auth.me.query()
  return providers.includes('oidc') && !providers.includes('ldap')
}

/** A terminal cannot read a passkey, so the user presents it in a browser. */
export const showPasskey = (url: string, fetch: Fetch): Promise<Answer> =>
  askBrowser(url, fetch, ({ code, host }) => {
    const page = new URL('/terminal', url)
    page.hostname = host
    return `Open ${page} in a browser, enter the code ${code}, and use your passkey.`
  })

/** @throws CommandError if single sign-on is off */
export async function signInAtProvider(url: string, fetch: Fetch): Promise<Answer> {
  const { createApi } = await import('@holdfast/api/client/api')
  const offer = await createApi({ urls: [url], fetch }).oidc.offer.query()
  if (offer === null) throw new CommandError('Single sign-on is not set up in this facility.')
  return askBrowser(url, fetch, ({ code, host }) => {
    const page = new URL('/terminal?method=sso', url)
    // Redirect URIs are registered by name, and the facility's shared name may lead to another node.
    const isAddress = isIP(page.hostname) !== 0 || page.hostname.startsWith('[')
    if (host !== 'localhost' && (isAddress || host.endsWith(`.${page.hostname}`))) page.hostname = host
    return `Open ${page} in a browser, enter the code ${code}, and sign in with ${offer.label}.`
  })
}

/** Waits for the browser's answer. Only the node at `url` knows the request. */
async function askBrowser(
  url: string,
  fetch: Fetch,
  instruction: (request: { code: string; host: string }) => string,
): Promise<Answer> {
  const { createApi } = await import('@holdfast/api/client/api')
  const { terminals } = createApi({ urls: [url], fetch })
  const { secret, ...request } = await terminals.ask.mutate()
  note(instruction(request))
  for (;;) {
    await sleep(askEveryMs)
    const answer = await terminals.answer.mutate({ secret })
    if (answer !== null) return answer
  }
}
