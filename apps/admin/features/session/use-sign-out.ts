'use client'

import { useRouter } from 'next/navigation'
import { useToasts } from '../../components/toasts.tsx'
import { confirmLeave } from '../../components/unsaved-changes.ts'
import { api, queryClient } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { paths } from '../../lib/paths.ts'
import { forgetUploads } from '../files/upload-shelf.ts'
import { forgetUnsent } from '../messages/unsent.ts'

export function useSignOut(): () => void {
  const router = useRouter()
  const toasts = useToasts()
  const signOut = async () => {
    try {
      await api.auth.logout.mutate()
      forgetUnsent()
      await forgetUploads()
      queryClient.clear()
      router.replace(paths.login())
    } catch (error) {
      toasts.failure(failureOf(error))
    }
  }
  return () => confirmLeave(() => void signOut())
}
