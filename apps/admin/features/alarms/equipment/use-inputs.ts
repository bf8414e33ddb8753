'use client'

import type { InputsView } from '@holdfast/api/contract/node-config'
import { useQueries } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { type NodeRow, useNodes } from '../../../live/nodes/use-nodes.ts'

/** A site's link may be slow or metered, so it is polled often only during a test. */
const refreshMs = { usual: 2000, idleSite: 60_000 } as const

export interface Inputs {
  views: InputsView[]
  /** Names of the nodes that did not respond. */
  missing: string[]
  isLoading: boolean
  error: unknown
}

const isCore = ({ kind }: NodeRow): boolean => kind === 'single' || kind === 'member'

/** @param site an edge node's name; empty: the core nodes; absent: all nodes */
export function useInputs(site?: string): Inputs {
  const { rows, error } = useNodes()
  const nodes = (rows ?? []).filter((node) =>
    isCore(node) ? !site : node.kind === 'edge' && (site ?? node.name) === node.name,
  )
  const asked = nodes.filter(({ state }) => state !== 'unreachable')
  const queries = useQueries({
    queries: asked.map((node) =>
      trpc.nodeConfig.inputs.queryOptions(
        { node: node.name },
        polling(isCore(node) || site ? refreshMs.usual : refreshMs.idleSite),
      ),
    ),
  })
  const results = queries.map(({ data, isError, isFetched }) => ({
    view: isError ? undefined : data,
    isFetched,
  }))
  const responding = asked.filter((_, index) => results[index]?.view || !results[index]?.isFetched)
  return {
    views: results.flatMap(({ view }) => view ?? []),
    missing: nodes.filter((node) => !responding.includes(node)).map(({ name }) => name),
    isLoading: rows === undefined || results.some(({ isFetched }) => !isFetched),
    error,
  }
}
