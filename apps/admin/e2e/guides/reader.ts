/**
 * Follows a guide in docs/guides. A step of the test must use exactly the bold labels and the pictures of the guide's step with
 * the same number, in the same order. A change to the UI, the guide or the test therefore fails until all 3 agree.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator, Page } from '@playwright/test'
import { expect } from '../expect.ts'
import { capture, type Screen, savePicture } from '../pictures.ts'

/** The steps of a guide, by the title of their section. */
export type Walkthrough = Record<string, (() => Promise<unknown>)[]>

const controlRoles = ['button', 'link', 'menuitem', 'menuitemradio', 'tab', 'radio', 'checkbox'] as const
const labelOrPicture = /\*\*(.+?)\*\*|!\[[^\]]+\]\(\.\.\/images\/(.+?)\)/g

const escaped = (label: string) => label.replace(/[.?+()]/g, '\\$&')

const usesOf = (text: string): string[] => [
  ...new Set([...text.matchAll(labelOrPicture)].map(([, label, picture]) => label ?? picture ?? '')),
]

/** The labels and pictures of each step, by section. A step lasts until the next step or heading. */
function readGuide(name: string): Record<string, string[][]> {
  const text = readFileSync(join(import.meta.dirname, `../../../../docs/guides/${name}.md`), 'utf8')
  const sections: Record<string, string[][]> = {}
  for (const section of text.split(/^## /m)) {
    const [introduction = '', ...steps] = section.split(/^\d+\. /m)
    const [title = ''] = introduction.split('\n')
    expect(usesOf(introduction), `labels and pictures outside the steps of "${title}"`).toEqual([])
    if (steps.length > 0) sections[title] = steps.map(usesOf)
  }
  return sections
}

/** A person at a browser, who finds everything by its visible label. */
export class Reader {
  readonly page: Page
  readonly #used = new Set<string>()

  constructor(page: Page) {
    this.page = page
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog').last()
  }

  async follow(guide: string, walkthrough: Walkthrough): Promise<void> {
    const expected = readGuide(guide)
    const outline = (sections: Record<string, unknown[]>) =>
      Object.entries(sections).map(([title, steps]) => `${title}: ${steps.length} steps`)
    expect(outline(walkthrough), `the sections of ${guide}.md`).toEqual(outline(expected))
    for (const [title, steps] of Object.entries(walkthrough))
      for (const [index, step] of steps.entries()) {
        const place = `${guide}.md, "${title}", step ${index + 1}`
        expect.soft(await this.record(step), place).toEqual(expected[title]?.[index])
      }
  }

  /** Returns the labels and pictures that `step` used. */
  async record(step: () => Promise<unknown>): Promise<string[]> {
    this.#used.clear()
    await step()
    return [...this.#used]
  }

  /** The button, link, menu item or option with this label. A count, a person or a description may follow it. */
  control(label: string, within: Page | Locator = this.page): Locator {
    this.#used.add(label)
    const name = new RegExp(`^${escaped(label)}($|[:,]| [^a-z])`)
    return controlRoles
      .map((role) => within.getByRole(role, { name }))
      .reduce((all, some) => all.or(some))
      .first()
  }

  async select(label: string, within?: Locator): Promise<void> {
    await this.control(label, within).click()
  }

  /** The field with this label. A required field's label ends with an asterisk. */
  field(label: string): Locator {
    this.#used.add(label)
    const name = new RegExp(`^${escaped(label)}\\W*$`)
    return this.page.getByLabel(name).and(this.page.locator('input, textarea, select')).visible().last()
  }

  async fill(values: Record<string, string>): Promise<void> {
    for (const [label, value] of Object.entries(values)) await this.field(label).fill(value)
  }

  async choose(list: Locator, option: string): Promise<void> {
    this.#used.add(option)
    await list.selectOption({ label: option })
  }

  /** Waits for a text, such as the result of a step. */
  async see(text: string, within: Page | Locator = this.page): Promise<void> {
    this.#used.add(text)
    await expect(within.getByText(text).visible().first()).toBeVisible()
  }

  /** A picture of `parts`, or of the whole window. */
  async picture(name: string, ...parts: Locator[]): Promise<void> {
    await this.phonePicture(name, await capture(this.page, ...parts))
  }

  /** A picture of screens that were captured earlier. */
  async phonePicture(name: string, ...screens: Screen[]): Promise<void> {
    this.#used.add(`${name}.png`)
    await savePicture(this.page, name, screens)
  }
}
