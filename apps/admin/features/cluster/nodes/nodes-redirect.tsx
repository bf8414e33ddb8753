'use client'

import { useEffect } from 'react'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { paths } from '../../../lib/paths.ts'

/** Keeps bookmarks of /cluster and /topology working. */
export function NodesRedirect() {
  const router = useRouter()
  useEffect(() => router.replace(paths.nodes() + window.location.search + window.location.hash), [router])
  return null
}
