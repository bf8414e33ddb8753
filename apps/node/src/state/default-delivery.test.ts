import { alertRuleDefaults } from '@holdfast/api/contract/alerts'
import { expect, test } from 'vitest'
import { systemActor } from './commands.ts'
import { defaultLevels, defaultRuleId, defaultRules } from './default-delivery.ts'
import { idOf, ownerId, TestMachine } from './machine-fixture.ts'
import { siteAlertRules } from './site-alert-rules.ts'

const newSender = { id: idOf('p', 9), name: 'holdfast-alerts' }
const done = { value: null }

class Facility extends TestMachine {
  followRoles(): void {
    expect(this.control('alert.followRoles', { newSender }, systemActor)).toEqual(done)
  }

  saveRule(rule: object): void {
    const { settings } = this.machine.directory
    const target = { kind: 'channel', channel: idOf('c', 1) }
    const payload = {
      version: settings.version('alerts.config'),
      rule: { ...alertRuleDefaults, id: 'ar_1', name: 'Ops', target, ...rule },
      isNew: settings.get('alerts.config').rules.length === 0,
      newSender,
    }
    expect(this.control('alert.saveRule', payload)).toEqual(done)
  }
}

test('the recipients follow the roles, and a former one keeps no record', () => {
  using site = new Facility().setUp()
  const { directory } = site.machine
  const ruleIds = () => defaultRules(directory).map(({ id }) => id)
  const [operator, installer] = [idOf('p', 2), idOf('p', 3)]
  for (const [id, role] of [
    [operator, 'operator'],
    [installer, 'installer'],
  ]) {
    const account = { name: role, displayName: role, kind: 'person', passwordHash: 'x', mustChange: false }
    site.control('person.add', { ...account, id, role })
  }
  site.followRoles()
  expect(ruleIds()).toEqual([ownerId, operator].map(defaultRuleId))
  // A script that has not changed anything yet still saves with this version.
  expect(directory.settings.version('alerts.config')).toBe(0)
  const rule = defaultRuleId(operator)
  site.control('alert.notified', { rule, changes: {} }, systemActor)
  expect(directory.settings.has(`alerts.notified.${rule}`)).toBe(true)

  site.control('person.setRole', { ...site.asSeen(operator), role: 'member' })
  site.control('person.setRole', { ...site.asSeen(installer), role: 'operator' })
  expect(ruleIds()).toEqual([defaultRuleId(ownerId)])
  site.followRoles()
  expect(ruleIds()).toEqual([ownerId, installer].map(defaultRuleId))
  expect(directory.settings.has(`alerts.notified.${rule}`)).toBe(false)
})

test('only a rule that rings someone takes levels from the default delivery', () => {
  using site = new Facility().setUp().populate()
  const levels = () => defaultLevels(site.machine.directory)
  expect(levels()).toEqual(['warning', 'alert'])
  site.saveRule({})
  expect(levels()).toEqual(['warning', 'alert'])
  site.saveRule({ ackWithinMs: 60_000, minLevel: 'alert' })
  expect(levels()).toEqual(['warning'])
  site.saveRule({ ackWithinMs: 60_000 })
  expect(levels()).toEqual([])
  expect(site.control('channel.archive', { id: idOf('c', 1), archived: true })).toEqual(done)
  expect(levels()).toEqual(['warning', 'alert'])
  site.control('alert.setDefault', { isOn: false })
  expect(levels()).toEqual([])
})

test('a site rings for the level alert only, and not after the default is switched off', () => {
  using site = new Facility().setUp()
  const edge = { id: idOf('e', 1), name: 'far', hash: 'far', lifeMs: 9e9, channels: null, days: null }
  site.control('edge.invite', edge)
  site.followRoles()
  const rules = () => siteAlertRules(site.machine.directory, edge.id, () => true)?.rules
  expect(rules()).toMatchObject([{ id: defaultRuleId(ownerId), minLevel: 'alert' }])
  site.control('alert.setDefault', { isOn: false })
  expect(rules()).toBeUndefined()
})
