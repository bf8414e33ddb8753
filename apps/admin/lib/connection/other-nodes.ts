/**
 * Addresses of the cluster's other nodes. They are kept in this browser, because they are wanted when the node of this
 * page does not answer any more. A page that cannot fail over offers them as links, where the user signs in again.
 */

import { create } from 'zustand'
import { browserItems, readJson } from '../storage/items.ts'

interface OtherNode {
  name: string
  url: string
  /** Whether it gave signs of life to this page's node when that was last asked. */
  isHeard?: boolean
}

const storageKey = 'holdfast-nodes'
/** Members that a cluster can have are five; more is not ours. */
const mostNodes = 16
const longestText = 200

let stored: readonly OtherNode[] | undefined
/** Null until a node sends a list that differs from the stored one. */
export const useSentNodes = create<readonly OtherNode[] | null>(() => null)

/** @param sender the name of the node that sent the list. It does not list itself, so its entry is kept. */
export function rememberNodes(others: readonly OtherNode[], sender: string | null = null): void {
  const kept = otherNodes().filter(({ name }) => name === sender)
  const next = [...kept.map((node) => ({ ...node, isHeard: true })), ...others]
    .filter(isNode)
    .slice(0, mostNodes)
  if (JSON.stringify(next) === JSON.stringify(otherNodes())) return
  browserItems.write(storageKey, JSON.stringify(next))
  useSentNodes.setState(next, true)
}

export function otherNodes(): readonly OtherNode[] {
  stored ??= load()
  return useSentNodes.getState() ?? stored
}

/** The same page at another node. A single sign-on callback is valid only at the address where it began. */
export function pageAt(node: OtherNode, place: { pathname: string; search: string }): string {
  if (place.pathname.startsWith('/sso')) return `${node.url}/login`
  return `${node.url}${place.pathname}${place.search}`
}

function load(): readonly OtherNode[] {
  const value = readJson<unknown>(browserItems, storageKey)
  return Array.isArray(value) ? value.filter(isNode).slice(0, mostNodes) : []
}

function isNode(value: unknown): value is OtherNode {
  if (typeof value !== 'object' || value === null || !('name' in value) || !('url' in value)) return false
  const { name, url } = value
  if (typeof name !== 'string' || typeof url !== 'string') return false
  if (name.length > longestText || url.length > longestText || !URL.canParse(url)) return false
  // Nothing but a node's address may become a link.
  const { protocol, origin } = new URL(url)
  return protocol === 'https:' && origin === url
}
