/** Debian's Firefox ESR, through WebDriver BiDi. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect } from '@playwright/test'
import { WebSocket } from 'ws'
import { type Driver, inputBy, type LaunchOptions, startProgram } from './driver.ts'

/** Turns off telemetry and background requests. The rest go to a proxy that drops them; localhost bypasses it. */
const preferences = (proxyPort: number) => ({
  'app.normandy.enabled': false,
  'browser.region.network.url': '',
  'datareporting.healthreport.uploadEnabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'dom.push.connection.enabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'network.dns.disablePrefetch': true,
  'network.dns.forceResolve': '127.0.0.1',
  'network.dns.native_https_query': false,
  'network.proxy.allow_bypass': false,
  'network.proxy.failover_direct': false,
  'network.proxy.socks': '127.0.0.1',
  'network.proxy.socks_port': proxyPort,
  'network.proxy.socks5_remote_dns': true,
  'network.proxy.type': 1,
  'network.trr.mode': 5,
  'toolkit.telemetry.enabled': false,
})

async function createProfile({ folder, caFile, cleanup }: LaunchOptions): Promise<void> {
  const proxy = cleanup.use(createServer((socket) => socket.destroy()).listen(0, '127.0.0.1'))
  await once(proxy, 'listening')
  const lines = Object.entries(preferences((proxy.address() as AddressInfo).port)).map(
    ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
  )
  await writeFile(join(folder, 'user.js'), lines)
  execFileSync('certutil', ['-d', `sql:${folder}`, '-N', '--empty-password'])
  execFileSync('certutil', ['-d', `sql:${folder}`, '-A', '-t', 'C,,', '-n', 'holdfast', '-i', caFile])
}

export async function launchFirefox(options: LaunchOptions): Promise<Driver> {
  const { folder, cleanup } = options
  await createProfile(options)
  await startProgram(
    'firefox-esr',
    ['--headless', '--no-remote', '--profile', folder, '--remote-debugging-port=0', 'about:blank'],
    options,
  )
  const port = async () =>
    JSON.parse(await readFile(join(folder, 'WebDriverBiDiServer.json'), 'utf8')).ws_port
  await expect(port).toPass()
  const socket = new WebSocket(`ws://127.0.0.1:${await port()}/session`)
  cleanup.defer(() => socket.terminate())
  await once(socket, 'open')
  socket.on('message', (data) => {
    const reply = JSON.parse(String(data))
    socket.emit(`reply-${reply.id}`, reply)
  })
  let id = 0
  const call = async (method: string, params: object) => {
    socket.send(JSON.stringify({ id: ++id, method, params }))
    const [reply] = await once(socket, `reply-${id}`)
    if (reply.error || reply.result.exceptionDetails) throw new Error(`${method}: ${JSON.stringify(reply)}`)
    return reply.result
  }
  await call('session.new', { capabilities: {} })
  const { context } = await call('browsingContext.create', { type: 'tab' })
  const evaluate = async (expression: string) =>
    (await call('script.evaluate', { expression, target: { context }, awaitPromise: true })).result
  return {
    ...inputBy((actions) => call('input.performActions', { context, actions })),
    goto: (url) => call('browsingContext.navigate', { context, url, wait: 'complete' }),
    evaluate: async (expression) => (await evaluate(expression)).value,
    attach: async (selector, path) => {
      const { sharedId } = await evaluate(`document.querySelector(${JSON.stringify(selector)})`)
      await call('input.setFiles', { context, element: { sharedId }, files: [path] })
    },
  }
}
