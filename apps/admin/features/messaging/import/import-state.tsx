'use client'

import type { ImportState, ImportView } from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { StatusLabel } from '../../../components/status-label.tsx'
import { queryClient, trpc } from '../../../lib/api.ts'

const stateTitles: Record<ImportState, string> = {
  uploading: t`Upload incomplete`,
  uploaded: t`Uploaded`,
  reading: t`Reading the export`,
  planning: t`Checking`,
  planned: t`Dry run finished`,
  importing: t`Importing`,
  done: t`Imported`,
  failed: t`Failed`,
  cancelled: t`Cancelled`,
}

export function ImportStateLabel({ state }: { state: ImportState }) {
  const status = state === 'failed' ? 'refused' : state === 'cancelled' ? 'archived' : 'active'
  return <StatusLabel status={status}>{stateTitles[state]}</StatusLabel>
}

/** Shows the answer of a call without waiting for the next poll. */
export function storeImport(view: ImportView): void {
  const status = trpc.imports.status.queryKey({ id: view.id })
  // A poll in flight would put the previous state back.
  void queryClient.cancelQueries({ queryKey: status })
  queryClient.setQueryData(status, view)
  void queryClient.invalidateQueries(trpc.imports.list.pathFilter())
}
