import { Skeleton } from '@patternfly/react-core'
import { FailureAlert } from './failure-alert.tsx'

interface QueryStateProps {
  query: { data: unknown; error: unknown; refetch: () => unknown }
  /** What a screen reader says of the placeholder. */
  loading: string
  /** Of the placeholder; by default that of 1 line. */
  height?: string
}

/** A query's failure with a way to retry, or a placeholder until its first result. After that, nothing. */
export function QueryState({ query, loading, height }: QueryStateProps) {
  if (query.error) return <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
  return query.data === undefined && <Skeleton height={height} screenreaderText={loading} />
}
