import type { Page } from '@playwright/test'

/** In the page. */
declare const sound: { tones: number }

/** An init script that counts the tones which the page starts. */
export function countTones() {
  const counts = { tones: 0 }
  Object.assign(window, { sound: counts })
  OscillatorNode.prototype.start = new Proxy(OscillatorNode.prototype.start, {
    apply: (start, tone, when) => {
      counts.tones += 1
      Reflect.apply(start, tone, when)
    },
  })
}

export const playedTones = (page: Page) => page.evaluate(() => sound.tones)
