import type { Action } from '@holdfast/api/contract/policy'
import type { ComponentType } from 'react'

export interface NodeTab {
  /** The value of `tab` in the address. */
  key: string
  title: string
  /** The tab is shown to roles that may do this. */
  action: Action
  /** Section of the manual. */
  help: string
  Content: ComponentType<{ node: string }>
}

/** The tabs of a node's page, in order. */
export const nodeTabs: NodeTab[] = [
  // status
  // settings, inputs
  // network, time
  // logs
  // power
]
