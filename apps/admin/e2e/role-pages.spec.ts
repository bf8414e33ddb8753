/** Each role opens every page and tab that it is offered. */
import { roles } from '@holdfast/api/contract/policy'
import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, test } from './fixtures.ts'
import { owner } from './node.ts'

/** The addresses of the page's links into the UI, without the ID of a single record. */
async function linkedPages(page: Page): Promise<string[]> {
  const urls = await page
    .locator('a[href^="/"]:not([download], [target])')
    .evaluateAll((links) => links.map((link) => (link as HTMLAnchorElement).href))
  return urls.flatMap((each) => {
    const { pathname, search } = new URL(each)
    if (!/^\/[a-z]*$/.test(pathname) || ['/manual', '/trust'].includes(pathname)) return []
    return pathname === '/nodes' || !/[?&](id|person)=/.test(search) ? pathname + search : pathname
  })
}

async function expectUsable(page: Page): Promise<void> {
  await expect(page.getByRole('main')).toBeVisible()
  await expect(
    page.locator('main :is([role=progressbar][aria-label=Loading], .pf-v6-c-skeleton)'),
  ).toHaveCount(0)
  await expect(page.getByText(/You do not have access|Your role does not/), page.url()).toHaveCount(0)
}

for (const role of roles) {
  // Only these roles lack the chat, on whose queries many components rely.
  const isQuick = role === 'auditor' || role === 'installer'
  test(`the pages of the role ${role} write no audit event and offer no forbidden page${isQuick ? '' : ' @full'}`, async ({
    page,
    context,
    node,
  }) => {
    test.slow()
    const { id, name, password } = await addPerson(node, { role })
    await signIn(context, node, { name, password })
    // It grows while it is iterated.
    const addresses = new Set(['/', '/account'])
    const openedTabs = new Set<string>()
    for (const address of addresses) {
      await page.goto(node.url + address)
      await expectUsable(page)
      for (const each of await linkedPages(page)) addresses.add(each)
      for (const title of await page.getByRole('main').getByRole('tab').allInnerTexts()) {
        const key = `${new URL(page.url()).pathname} ${title}`
        if (openedTabs.has(key)) continue
        openedTabs.add(key)
        await page.getByRole('main').getByRole('tab', { name: title }).first().click()
        await expectUsable(page)
        for (const each of await linkedPages(page)) addresses.add(each)
      }
    }
    expect([...addresses]).toContain(role === 'member' ? '/account' : '/nodes')

    if (role !== 'member') {
      // An open page subscribes again after a change of role.
      await page.goto(`${node.url}/nodes`)
      await expectUsable(page)
      await asOwner(node, (call) => call('people.setRole', { id, role: 'member' }))
      await expect(page.getByText('You do not have access to this page')).toBeVisible()
    }

    await page.goto('about:blank')
    await signIn(context, node, owner)
    const input = encodeURIComponent(JSON.stringify({ actor: name }))
    const answer = await context.request.get(`${node.url}/trpc/audit.search?input=${input}`)
    const { rows }: { rows: { action: string }[] } = (await answer.json()).result.data
    expect(rows).toMatchObject([{ action: 'auth.login' }])
  })
}
