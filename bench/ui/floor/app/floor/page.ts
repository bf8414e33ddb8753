'use client'
import { createElement, type ReactNode, useEffect, useState } from 'react'

interface Entry {
  seq: number
  from: string
  body: string
}

declare const location: URL

async function loadEntries(): Promise<Entry[]> {
  const input = JSON.stringify({ channel: new URLSearchParams(location.search).get('id'), limit: 60 })
  const response = await fetch(`/trpc/messages.page?${new URLSearchParams({ input })}`)
  return ((await response.json()) as { result: { data: { entries: Entry[] } } }).result.data.entries
}

/** A channel's newest messages, with 1 request and no styles. */
export default function Floor(): ReactNode {
  const [entries, setEntries] = useState<Entry[]>([])
  useEffect(() => void loadEntries().then(setEntries), [])
  return entries.map(({ seq, from, body }) => createElement('article', { key: seq }, `${from}: ${body}`))
}
