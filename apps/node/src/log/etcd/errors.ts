/** There is no etcd that a node of a cluster could run; the message is the line an operator sees. */
export class EtcdBinaryError extends Error {
  override name = 'EtcdBinaryError'
}

/** Status codes of gRPC (grpc.io, statuscodes); here, so that a single node need not load gRPC to know them. */
const grpcStatus = { deadlineExceeded: 4, notFound: 5, unavailable: 14 } as const

/** etcd has no code of its own for it (api/v3rpc/rpctypes, ErrGRPCNotLeader). */
const notLeaderText = 'etcdserver: not leader'
/** The same, ErrGRPCUnhealthy. */
const learnerBehindText = 'etcdserver: can only promote a learner member which is in sync with leader'
const unhealthyText = 'etcdserver: unhealthy cluster'

/** The same, ErrGRPCCompacted. */
const compactedText = 'etcdserver: mvcc: required revision has been compacted'

/**
 * gRPC sends a call's deadline to etcd, so either side may notice first that it has passed. etcd starts all of its own
 * timeout errors with this text, but has no status code for some, such as ErrTimeoutLeaderTransfer.
 */
const timedOutPrefix = 'etcdserver: request timed out'

/** An error of etcd or of the way to it. */
export class EtcdError extends Error {
  /** gRPC status code. */
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.name = 'EtcdError'
    this.code = code
  }

  /** Whether what it is about is not there. */
  get notFound(): boolean {
    return this.code === grpcStatus.notFound
  }

  /** Whether only the leader can do it, and another member leads. */
  get notLeader(): boolean {
    return this.message === notLeaderText
  }

  /** Whether it changes no members, because it takes voters for away. */
  get unhealthy(): boolean {
    return this.message === unhealthyText
  }

  get learnerBehind(): boolean {
    return this.message === learnerBehindText
  }

  /** Whether the log no longer contains the requested revision. */
  get compacted(): boolean {
    return this.message === compactedText
  }

  /** Whether etcd could not be reached or did not answer in time, so that nobody knows whether it was done. */
  get unanswered(): boolean {
    if (this.message.startsWith(timedOutPrefix)) return true
    return this.code === grpcStatus.unavailable || this.code === grpcStatus.deadlineExceeded
  }
}
