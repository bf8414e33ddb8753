/** Debian's WebKitGTK, through WebDriver. It has no headless mode. */
import { expect } from '@playwright/test'
import { freePort } from '../../../node/test/free-ports.ts'
import { type Driver, inputBy, type LaunchOptions, startProgram } from './driver.ts'

export async function launchWebKit(options: LaunchOptions): Promise<Driver> {
  const port = await freePort()
  await startProgram('xvfb-run', ['-a', 'WebKitWebDriver', `--port=${port}`], options)
  await expect(() => fetch(`http://127.0.0.1:${port}/status`)).toPass()
  const post = async (path: string, body: object) => {
    const reply = await fetch(`http://127.0.0.1:${port}/session${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
    })
    const text = await reply.text()
    if (!reply.ok) throw new Error(`${path}: ${text}`)
    return JSON.parse(text).value
  }
  const { sessionId } = await post('', { capabilities: { alwaysMatch: { acceptInsecureCerts: true } } })
  const call = (path: string, body: object) => post(`/${sessionId}/${path}`, body)
  return {
    ...inputBy((actions) => call('actions', { actions })),
    goto: (url) => call('url', { url }),
    evaluate: (expression) => call('execute/sync', { script: `return ${expression}`, args: [] }),
    attach: async (value, text) => {
      const [element] = Object.values(await call('element', { using: 'css selector', value }))
      await call(`element/${element}/value`, { text })
    },
  }
}
