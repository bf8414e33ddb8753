import type { Locator, Page } from '@playwright/test'
import { devToolsOf } from './dev-tools.ts'

type Point = [x: number, y: number]

const steps = 8
/** A touch that follows another one sooner counts as a double tap. */
const pauseMs = 350

/** Moves one finger along each path at the same time, with the browser's own touch events. */
export async function drag(page: Page, ...fingers: [from: Point, to: Point][]): Promise<void> {
  const devTools = await page.context().newCDPSession(page)
  await page.waitForTimeout(pauseMs)
  for (let step = 0; step <= steps; step++)
    await devTools.send('Input.dispatchTouchEvent', {
      type: step === 0 ? 'touchStart' : 'touchMove',
      touchPoints: fingers.map(([[x, y], [toX, toY]], id) => ({
        id,
        x: x + ((toX - x) * step) / steps,
        y: y + ((toY - y) * step) / steps,
      })),
    })
  await devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  await devTools.detach()
}

/** The events are sent together, so that a busy machine cannot turn them into 2 single taps. */
export async function doubleTap(page: Page, [x, y]: Point): Promise<void> {
  const devTools = await page.context().newCDPSession(page)
  const tap = () => [
    devTools.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] }),
    devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] }),
  ]
  await Promise.all([...tap(), ...tap()])
  await devTools.detach()
}

/** Holds a finger on `target` until `result` appears. */
export async function longPress(target: Locator, result: Locator): Promise<void> {
  const devTools = await devToolsOf(target.page())
  const { x = 0, y = 0, width = 0, height = 0 } = (await target.boundingBox()) ?? {}
  const touchPoints = [{ x: x + width / 2, y: y + height / 2 }]
  await devTools.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints })
  await result.waitFor()
  await devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
}
