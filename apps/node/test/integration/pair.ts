/** People and a channel for a test. A new person costs 2 password hashes, so the tests of a node reuse 3 people. */
import { onTestFinished } from 'vitest'
import type { Person, TestNode } from '../harness.ts'

const reused = new WeakMap<TestNode, Record<'anna' | 'ben' | 'eve', Person>>()

/** A test changes nothing about these accounts, and adds `eve` to no channel. */
export async function reusedPeople(node: TestNode) {
  const people = reused.get(node) ?? {
    anna: await node.newPerson(),
    ben: await node.newPerson(),
    eve: await node.newPerson(),
  }
  reused.set(node, people)
  return people
}

/**
 * Two connected people in a new channel of the owner.
 * @param options.areNew for a test that changes an account, or asserts on frames of all its channels
 */
export async function pair(
  node: TestNode,
  { kind, areNew }: { kind?: 'open' | 'announcement'; areNew?: boolean } = {},
) {
  const { anna, ben } = areNew
    ? { anna: await node.newPerson(), ben: await node.newPerson() }
    : await reusedPeople(node)
  const channel = await node.newChannel([anna, ben], kind)
  onTestFinished(() => node.closeClients())
  return { node, anna, ben, channel, a: await node.connect(anna), b: await node.connect(ben) }
}
