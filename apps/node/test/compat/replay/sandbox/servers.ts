/**
 * The site's servers that the manual names: a webhook receiver, which writes pushed.jsonl, and a log server, which writes
 * forwarded.log. With the argument `identity`, a directory and an OpenID provider instead. When they listen, their CAs are in
 * site-ca.pem and their addresses in servers.env.
 */
import { appendFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import * as https from 'node:https'
import { json } from 'node:stream/consumers'
import * as tls from 'node:tls'
import { siteCertificate } from '../../../identity/site-ca.ts'

function certificateFor(host: string) {
  const { ca, certFile, keyFile } = siteCertificate(mkdtempSync('server-'), host)
  appendFileSync('site-ca.pem', ca)
  return { cert: readFileSync(certFile), key: readFileSync(keyFile) }
}

function startReceivers(): string {
  https
    .createServer(certificateFor('pager.internal'), async (request, response) => {
      const { method, url, headers } = request
      appendFileSync(
        'pushed.jsonl',
        `${JSON.stringify({ method, url, headers, body: await json(request) })}\n`,
      )
      response.end()
    })
    .listen(443)
  tls
    .createServer(certificateFor('logs.example.internal'), (socket) => {
      socket.on('data', (chunk) => appendFileSync('forwarded.log', chunk)).on('error', () => {})
    })
    .listen(6514)
  return 'RECEIVER=https://pager.internal'
}

async function startIdentityProviders(): Promise<string> {
  const { startSlapd } = await import('../../../identity/slapd.ts')
  const { startOidcProvider } = await import('../../../identity/oidc-provider.ts')
  const directory = await startSlapd()
  for (const name of ['sigrid', 'luis', 'a.berg', 'haakon'])
    await directory.addUser({ name, displayName: name, password: `Fjord-2026-${name}` })
  await directory.setGroup('Bridge officers', ['kari', 'luis'].map(directory.userDn))
  const provider = await startOidcProvider({ redirectUris: ['https://localhost:7443/sso'] })
  writeFileSync('site-ca.pem', readFileSync(directory.caFile, 'utf8') + provider.ca)
  writeFileSync('bind-password', directory.bindPassword)
  writeFileSync('secret.txt', provider.clientSecret)
  return `LDAP=${directory.config.urls[0]} ISSUER=${provider.issuer}`
}

writeFileSync(
  'servers.env',
  process.argv[2] === 'identity' ? await startIdentityProviders() : startReceivers(),
)
