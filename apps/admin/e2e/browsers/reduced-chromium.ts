/** Chromium without the JavaScript APIs that any supported browser lacks. It stands in for the minimum versions, except for their CSS. */
import type { BrowserContext } from '@playwright/test'
import type { Contexts } from '../contexts.ts'
import { apis } from './compat-data.ts'
import type { Driver, LaunchOptions } from './driver.ts'

export async function removeNewerApis(context: BrowserContext): Promise<void> {
  await context.addInitScript(
    (missing) => {
      const owners = missing.map(({ owner }) =>
        Reflect.get(globalThis, owner === 'Window' ? 'window' : owner),
      )
      for (const [index, { name, isStatic }] of missing.entries())
        for (const target of [owners[index], !isStatic && owners[index]?.prototype])
          if (target) Reflect.deleteProperty(target, name)
    },
    apis.filter(({ isMissing }) => isMissing),
  )
}

export async function launchReducedChromium(
  { folder, cleanup }: LaunchOptions,
  contexts: Contexts,
): Promise<Driver> {
  const context = cleanup.use(await contexts.launch({ profile: folder, serviceWorkers: 'allow' }))
  await removeNewerApis(context)
  const page = await context.newPage()
  page.on('dialog', (dialog) => dialog.accept())
  return {
    goto: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    attach: (selector, path) => page.locator(selector).first().setInputFiles(path),
  }
}
